import type { Decrypter } from 'age-encryption';
import { createHmac, hash, hkdfSync } from 'node:crypto';
import { inspect } from 'node:util';
import type { LocalizedText } from '../../base/localized-text.ts';
import { plainValue } from '../../base/plain-value.ts';
import { findIdentities } from './find-identities.ts';
import { identitiesOfCommand, type KeyText } from './identity-command.ts';
import { invalidKeys, readKeyFile } from './key-file.ts';
import { fingerprintOf, isHybrid } from './recipients.ts';

const IDENTITIES_MAX = 100;
/**
 * The maximum number of decrypted file keys to cache, one for each encrypted object. The limit exceeds the number of deltas that follow a
 * full snapshot once small deltas have been merged.
 */
const FILE_KEYS_MAX = 256;
/** The prefix of the line in which a key file lists its confirmed recipients. */
export const CONFIRMED_COMMENT = '# confirmed recipients:';
const CONFIRMED_LINE = new RegExp(`${CONFIRMED_COMMENT}(?:\\s+age1\\w+)+`, 'g');

/** The result of decrypting an age header. It holds the file key, or reports that no private key matches. */
export type Unwrapped = { fileKey: Uint8Array } | 'no-identity';

/**
 * The private keys that decrypt backups. They are held in private fields, and are neither printed nor serialised. Several keys may be
 * given, so that old backups stay readable after a key rotation.
 */
export class Identities {
  /** The public keys that belong to the private keys, in the same order. */
  readonly recipients: readonly string[];
  readonly fingerprints: readonly string[];
  /**
   * The recipients that new backups may be encrypted to. A key file can list them in a `# confirmed recipients:` comment. Without that
   * comment, they are the public keys that belong to the file's private keys.
   */
  readonly confirmed: readonly string[];
  readonly #secrets: readonly string[];
  /** The decrypter is cached, because creating one derives all public keys again. */
  #decrypter: Promise<Decrypter> | undefined;
  /**
   * A cache of decrypted file keys, by the hash of their age headers. A command opens each delta several times, and decrypting a file key
   * costs more than decrypting a small delta.
   */
  readonly #fileKeys = new Map<string, Uint8Array>();

  private constructor(secrets: readonly string[], recipients: readonly string[], confirmed = recipients) {
    this.confirmed = confirmed;
    this.#secrets = secrets;
    this.recipients = recipients;
    this.fingerprints = recipients.map(fingerprintOf);
  }

  /** Generates a new private key. If the recipients in `beside` are post-quantum, the new key is post-quantum too. */
  static async generate({ beside = [] }: { beside?: readonly string[] } = {}): Promise<Identities> {
    const age = await import('age-encryption');
    const secret = await (beside.some(isHybrid) ? age.generateHybridIdentity() : age.generateX25519Identity());
    return new Identities([secret], [await age.identityToRecipient(secret)]);
  }

  /** Reads files of `age-keygen`, or any text that contains their keys. An error names the file and line, and never quotes a secret. */
  static async fromFiles(paths: readonly string[]): Promise<Identities> {
    return await Identities.from({ files: paths });
  }

  /**
   * Reads identity files, and the output of a command. The command MUST come from this host's flags, environment variables or files.
   * Otherwise anyone who can change a cluster's configuration in NATS or in the store could run programs on this host.
   * @throws EtcdOpsError CONFIG_INVALID, IDENTITY_COMMAND_FAILED.
   */
  static async from({
    files = [],
    texts = [],
    command,
  }: {
    texts?: readonly KeyText[];
    files?: readonly string[];
    command?: string | undefined;
  }): Promise<Identities> {
    const sources: KeyText[] = [...texts];
    for (const path of files) {
      sources.push({ name: path, text: await readKeyFile(path, { en: 'identity file', zh: '密钥（identity）文件' }) });
    }
    if (command !== undefined) sources.push(await identitiesOfCommand(command));
    const secrets: string[] = [];
    const recipients: string[] = [];
    const confirmed: string[] = [];
    for (const { name, text } of sources) {
      const found = findIdentities(text);
      if (found.length === 0) refuseKeyless(name, text);
      for (const { secret, line } of found) {
        recipients.push(await recipientOfSecret(secret, describeLine(name, line)));
        secrets.push(secret);
      }
      // A source without a `CONFIRMED_LINE` confirms the public keys of its own private keys.
      confirmed.push(
        ...(text
          .match(CONFIRMED_LINE)
          ?.join()
          .match(/age1\w+/g) ?? recipients.slice(-found.length)),
      );
    }
    if (secrets.length > IDENTITIES_MAX) {
      throw invalidKeys({
        en: `${secrets.length} private keys were given, and the limit is ${IDENTITIES_MAX}`,
        zh: `有 ${secrets.length} 个密钥，超过了上限 ${IDENTITIES_MAX}`,
      });
    }
    return new Identities(secrets, recipients, confirmed);
  }

  /** Returns only the private keys that match the given recipients. */
  only(recipients: readonly string[]): Identities {
    const isKept = (_: string, index: number): boolean => recipients.includes(this.recipients[index]!);
    return new Identities(this.#secrets.filter(isKept), this.recipients.filter(isKept));
  }

  /** Returns a copy with the same private keys, but with a different list of the recipients that new backups may be encrypted to. */
  confirming(recipients: readonly string[]): Identities {
    return new Identities(this.#secrets, this.recipients, recipients);
  }

  /**
   * Returns one HMAC-SHA-256 (RFC 2104) of the text per private key. The HMAC key is derived from the private key and `purpose` with HKDF
   * (RFC 5869).
   */
  macs(purpose: string, text: string): string[] {
    return this.#secrets.map((secret) =>
      createHmac('sha256', Buffer.from(hkdfSync('sha256', secret, '', purpose, 32)))
        .update(text)
        .digest('hex'),
    );
  }

  /** Tries all identities on an age header. If the header is damaged, the library's error about a stanza or the MAC is thrown. */
  async unwrap(header: Uint8Array): Promise<Unwrapped> {
    this.#decrypter ??= this.#newDecrypter();
    const headerHash = hash('sha256', header, 'base64');
    const fileKey =
      this.#fileKeys.get(headerHash) ?? (await (await this.#decrypter).decryptHeader(header).catch(() => undefined));
    if (fileKey === undefined) return await this.#explainFailure(header);
    if (this.#fileKeys.size >= FILE_KEYS_MAX) this.#fileKeys.clear();
    this.#fileKeys.set(headerHash, fileKey);
    return { fileKey };
  }

  /**
   * Finds out why decryption failed: either no private key matches, or the header is damaged. The library distinguishes these cases only in
   * its message text, so this method repeats the decryption to tell them apart.
   */
  async #explainFailure(header: Uint8Array): Promise<Unwrapped> {
    const decrypter = await this.#newDecrypter();
    let hasNoMatch = false;
    // The library calls this dummy identity last, and only if no real identity matches.
    decrypter.addIdentity({
      unwrapFileKey: () => {
        hasNoMatch = true;
        return null;
      },
    });
    try {
      return { fileKey: await decrypter.decryptHeader(header) };
    } catch (error) {
      if (hasNoMatch) return 'no-identity';
      throw error;
    }
  }

  async #newDecrypter(): Promise<Decrypter> {
    const age = await import('age-encryption');
    const decrypter = new age.Decrypter();
    for (const secret of this.#secrets) decrypter.addIdentity(secret);
    return decrypter;
  }

  /**
   * Derives a new identity from the first private key in this set. The original key cannot be computed from the result. Classic and
   * post-quantum keys are both 32 bytes in Bech32 (https://c2sp.org/age).
   */
  async derive(purpose: string): Promise<Identities> {
    const { bech32 } = await import('@scure/base');
    const { prefix, bytes } = bech32.decodeToBytes(this.#secrets[0]!);
    const text = bech32
      .encodeFromBytes(prefix, new Uint8Array(hkdfSync('sha256', bytes, '', purpose, 32)))
      .toUpperCase();
    return await Identities.from({ texts: [{ name: purpose, text }] });
  }

  /** Returns the private keys in the format of `age-keygen`. The text must be written only to a private file. */
  keyFileText(): string {
    return this.#secrets.map((secret, index) => `# public key: ${this.recipients[index]}\n${secret}\n`).join('');
  }

  toJSON(): unknown {
    return { fingerprints: this.fingerprints };
  }

  [inspect.custom](): string {
    return `Identities(${this.fingerprints.join(', ')})`;
  }
}

function describeLine(name: string, line: number): LocalizedText {
  return { en: `${name}, line ${line}`, zh: `${name} 第 ${line} 行` };
}

/** Throws the error for a key file without a private key. It says what the file is instead, judging by its first non-comment line. */
function refuseKeyless(name: string, fileText: string): never {
  const lines = fileText.split('\n').map(plainValue);
  const index = lines.findIndex((line) => line !== '' && !line.startsWith('#'));
  if (index < 0) {
    throw invalidKeys({ en: `${name} contains no private key (age identity)`, zh: `${name} 中没有密钥（identity）` });
  }
  const [text, where] = [lines[index]!, describeLine(name, index + 1)];
  if (text.startsWith('-----BEGIN AGE ENCRYPTED FILE') || text.startsWith('age-encryption.org/')) {
    throw invalidKeys(
      { en: `${where.en}: the identity file is itself encrypted`, zh: `${where.zh}：密钥文件本身已加密` },
      {
        en: 'Decrypt the identity file to a memory-backed file first: `age --decrypt key.age > /dev/shm/key.txt`.',
        zh: '请先把它解密到内存中：`age --decrypt key.age > /dev/shm/key.txt`。',
      },
    );
  }
  if (/^-----BEGIN|^ssh-/.test(text)) {
    throw invalidKeys(
      {
        en: `${where.en} is an SSH key, which etcd-ops cannot use for decryption`,
        zh: `${where.zh}是 SSH 密钥，etcd-ops 不用它解密`,
      },
      { en: 'Use a key created by `age-keygen`.', zh: '请使用 `age-keygen` 生成的密钥。' },
    );
  }
  if (text.startsWith('AGE-PLUGIN-')) {
    throw invalidKeys({
      en: `${where.en} needs an age plugin, and etcd-ops does not support plugins`,
      zh: `${where.zh}需要 age 插件，而 etcd-ops 不支持插件`,
    });
  }
  throw invalidKeys(
    { en: `${where.en} is not an age identity`, zh: `${where.zh}不是 age 密钥` },
    { en: 'A line of a key file looks like AGE-SECRET-KEY-1...', zh: '密钥文件中的一行形如 AGE-SECRET-KEY-1...' },
  );
}

/** Validates a private key, and returns its public key. */
async function recipientOfSecret(secret: string, where: LocalizedText): Promise<string> {
  const { Decrypter, identityToRecipient } = await import('age-encryption');
  try {
    new Decrypter().addIdentity(secret);
    return await identityToRecipient(secret);
  } catch {
    // The library's message is dropped, because it might quote the key.
    throw invalidKeys(
      {
        en: `${where.en} is not an age identity: its checksum does not match`,
        zh: `${where.zh}不是 age 密钥：校验和不匹配`,
      },
      {
        en: 'A character is wrong or missing. Compare the 58 characters after AGE-SECRET-KEY-1 with the original key.',
        zh: '有字符错误或缺失。请将前缀之后的 58 个字符与原件核对。',
      },
    );
  }
}
