import { plainValue } from '../../base/plain-value.ts';
import { invalidKeys, readKeyFile } from './key-file.ts';

/** The recipients of encrypted objects. They are public keys, so they are not secret. */
export interface Recipients {
  /** `age1...`, as accepted by the library and the `age` tool. */
  readonly texts: readonly string[];
  readonly fingerprints: readonly string[];
}

/** Recipients in a configuration: listed directly, or in a file that is read at each use. */
export interface RecipientsSpec {
  recipients?: readonly string[] | undefined;
  recipientsFile?: string | undefined;
}

export const RECIPIENTS_MAX = 20;
const FINGERPRINT_LETTERS = 20;
/**
 * Matches a fingerprint, which is the first 20 characters of a recipient. That is enough to distinguish keys. It is also enough to find the
 * right key file, because a key file has its public key in a comment.
 */
export const FINGERPRINT = /^age1[0-9a-z]{16}$/;

export function fingerprintOf(recipient: string): string {
  return recipient.slice(0, FINGERPRINT_LETTERS);
}

/**
 * Returns the checked recipients of a configuration. Never returns an empty list, because a configuration with encryption must not produce
 * plain backups.
 * @throws EtcdOpsError CONFIG_INVALID naming the line or recipient and what is wrong with it.
 */
export async function readRecipients({ recipients = [], recipientsFile }: RecipientsSpec): Promise<Recipients> {
  const listed = recipientsFile === undefined ? [] : await readRecipientsFile(recipientsFile);
  return await checkRecipients([...recipients, ...listed]);
}

/** Validates age recipients, and removes duplicates. An invalid one throws CONFIG_INVALID. */
export async function checkRecipients(given: readonly string[]): Promise<Recipients> {
  const texts = [...new Set(given.map(plainValue))];
  if (texts.length === 0) {
    throw invalidKeys({
      en: 'Encryption is enabled, but no recipient (public key) is configured',
      zh: '已启用加密，但没有配置接收者（公钥）',
    });
  }
  if (texts.length > RECIPIENTS_MAX) {
    throw invalidKeys({
      en: `${texts.length} recipients were given, and the limit is ${RECIPIENTS_MAX}`,
      zh: `有 ${texts.length} 个接收者，超过了上限 ${RECIPIENTS_MAX}`,
    });
  }
  for (const text of texts) await checkRecipient(text);
  const hybrids = texts.filter(isHybrid).length;
  if (hybrids > 0 && hybrids < texts.length) {
    throw invalidKeys({
      en: 'Post-quantum recipients (age1pq1...) cannot be mixed with classic recipients, because mixing them would defeat the post-quantum protection',
      zh: '后量子接收者（age1pq1...）不能与传统接收者混用，否则后量子保护会失效',
    });
  }
  return { texts, fingerprints: texts.map(fingerprintOf) };
}

async function checkRecipient(text: string): Promise<void> {
  const shown = JSON.stringify(text.length > 40 ? `${text.slice(0, 36)}...` : text);
  if (/^AGE-SECRET-KEY-/i.test(text)) {
    throw invalidKeys(
      { en: 'A recipient is a secret key, but recipients must be public keys', zh: '有一个接收者其实是私钥' },
      {
        en: 'Remove the secret key from the configuration, and treat it as exposed. Use its public key as the recipient instead: see the line "# public key: age1..." of its key file.',
        zh: '请将它从配置中删除，并视为已泄露；接收者是密钥文件中的 "# public key: age1..." 一行。',
      },
    );
  }
  if (/^(?:ssh-|ecdsa-)/.test(text)) {
    throw invalidKeys(
      {
        en: `${shown} is an SSH key, which etcd-ops cannot use for encryption`,
        zh: `${shown} 是 SSH 密钥，etcd-ops 不用它加密`,
      },
      {
        en: 'Create a separate age key for the backups: `age-keygen -o key.txt`.',
        zh: '请另建一个密钥：`age-keygen -o key.txt`。',
      },
    );
  }
  // A plugin's recipient begins with `age1<plugin>1`. A classic recipient, which has 62 characters, does not count as one.
  if (/^age1(?:tag|tagpq)1/.test(text) || (/^age1[a-z0-9-]+1/.test(text) && !isHybrid(text) && text.length !== 62)) {
    throw invalidKeys(
      {
        en: `${shown} needs an age plugin to be decrypted, and etcd-ops does not support plugins`,
        zh: `${shown} 解密时需要 age 插件，而 etcd-ops 不支持插件`,
      },
      {
        en: 'Create a separate age key for the backups: `age-keygen -o key.txt`.',
        zh: '请另建一个密钥：`age-keygen -o key.txt`。',
      },
    );
  }
  const { Encrypter } = await import('age-encryption');
  try {
    new Encrypter().addRecipient(text);
  } catch (cause) {
    throw invalidKeys(
      { en: `${shown} is not an age recipient`, zh: `${shown} 不是 age 接收者` },
      {
        en: 'A recipient (public key) looks like age1ql3z7h... and ends in a checksum. Make sure that you copy the whole key.',
        zh: '接收者形如 age1ql3z7h...，末尾是校验和：请完整复制。',
      },
      cause,
    );
  }
}

/** Returns whether a recipient is a post-quantum key, which age calls hybrid. */
export function isHybrid(text: string): boolean {
  return text.startsWith('age1pq1');
}

async function readRecipientsFile(path: string): Promise<string[]> {
  const text = await readKeyFile(path, { en: 'recipients file', zh: '接收者文件' });
  return text
    .split('\n')
    .map(plainValue)
    .filter((line) => line !== '' && !line.startsWith('#'));
}
