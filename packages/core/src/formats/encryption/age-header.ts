import type { Stanza as AgeStanza } from 'age-encryption';
import { EtcdOpsError } from '../../base/errors.ts';
import { damagedAge } from './age-payload.ts';
import { decodeClearFacts, encodeClearFacts, type ClearDeltaFacts, type ClearFacts } from './clear-facts.ts';
import type { Identities } from './identities.ts';
import type { Recipients } from './recipients.ts';

/** First bytes of every age file. */
export const AGE_MAGIC = Buffer.from('age-encryption.org/v1\n', 'latin1');
export const AGE_ARMOR_MAGIC = Buffer.from('-----BEGIN AGE ENCRYPTED FILE-----', 'latin1');
/** The maximum size of an age header. It is enough for 20 post-quantum recipients. */
export const AGE_HEADER_BYTES_MAX = 64 * 1024;
/** The name of our own header stanza. It holds the clear facts, such as the recipients. age ignores unknown stanzas. */
const FACTS_STANZA = 'etcd-ops/clear-facts-1';
const MAC_LINE = Buffer.from('\n--- ', 'latin1');
/** Size of an empty payload after its header: a nonce and the tag of an empty chunk. */
const EMPTY_PAYLOAD_BYTES = 32;

export interface NewAgeHeader {
  header: Buffer;
  fileKey: Uint8Array;
}

/** Creates a header for the recipients, and the random file key that it wraps for each of them. */
export async function makeAgeHeader(recipients: Recipients, delta?: ClearDeltaFacts): Promise<NewAgeHeader> {
  const { Encrypter, Stanza } = await import('age-encryption');
  const facts = encodeClearFacts({
    version: 1,
    recipients: [...recipients.fingerprints],
    ...(delta === undefined ? {} : { delta }),
  });
  const encrypter = new Encrypter();
  let fileKey: Uint8Array | undefined;
  for (const text of recipients.texts) encrypter.addRecipient(text);
  // Add a dummy recipient, which receives the file key from the library and adds our metadata stanza. Encrypting an empty payload then
  // produces just the header.
  encrypter.addRecipient({
    wrapFileKey: (key: Uint8Array) => {
      fileKey = key.slice();
      return [new Stanza([FACTS_STANZA], facts)];
    },
  });
  const file = Buffer.from(await encrypter.encrypt(new Uint8Array(0)));
  const header = file.subarray(0, file.length - EMPTY_PAYLOAD_BYTES);
  if (fileKey === undefined || ageHeaderBytes(header) !== header.length) {
    throw new EtcdOpsError('LIMIT_EXCEEDED', {
      message: `The header of an encrypted object would have ${header.length} bytes, which exceeds the limit`,
      remedy: { en: 'Use fewer recipients.', zh: '请减少接收者（recipient）的数量。' },
    });
  }
  return { header, fileKey };
}

/** Returns the length of the age header at the start of `bytes`, or undefined if it is incomplete. A missing or oversized one throws. */
export function ageHeaderBytes(bytes: Buffer): number | undefined {
  const prefix = bytes.subarray(0, AGE_MAGIC.length);
  if (!AGE_MAGIC.subarray(0, prefix.length).equals(prefix)) {
    const armored = AGE_ARMOR_MAGIC.subarray(0, prefix.length).equals(prefix)
      ? ' but is armored: `age --decrypt` reads it'
      : '';
    throw damagedAge(`it is not a binary age file${armored}`);
  }
  // The header ends with a line that starts with `--- ` and holds the MAC.
  const macLine = bytes.indexOf(MAC_LINE);
  const end = macLine === -1 ? -1 : bytes.indexOf('\n', macLine + MAC_LINE.length);
  if (end !== -1 && end < AGE_HEADER_BYTES_MAX) return end + 1;
  if (end === -1 && bytes.length < AGE_HEADER_BYTES_MAX) return undefined;
  throw damagedAge(`its header has more than ${AGE_HEADER_BYTES_MAX} bytes`);
}

/** Reads the unencrypted metadata in a header. Returns undefined for a file that another program encrypted. */
export async function readClearFacts(header: Buffer): Promise<ClearFacts | undefined> {
  const { Decrypter } = await import('age-encryption');
  const decrypter = new Decrypter();
  let body: Uint8Array | undefined;
  let parsed = false;
  // This dummy identity only receives the parsed stanzas. It matches none, so `decryptHeader` always fails.
  decrypter.addIdentity({
    unwrapFileKey: (stanzas: AgeStanza[]) => {
      parsed = true;
      body = stanzas.find(({ args }) => args[0] === FACTS_STANZA)?.body;
      return null;
    },
  });
  await decrypter.decryptHeader(header).catch((cause: unknown) => {
    if (!parsed) throw damagedAge('its header cannot be read', cause);
  });
  return body === undefined ? undefined : decodeClearFacts(body);
}

export interface OpenedHeader {
  fileKey: Uint8Array;
  facts: ClearFacts | undefined;
}

/**
 * Decrypts the file key in an age header.
 * @throws EtcdOpsError IDENTITY_MISSING if no available private key matches. That error names the object and its recipients. OBJECT_DAMAGED
 * if the header is damaged.
 */
export async function openAgeHeader(
  name: string,
  header: Buffer,
  identities: Identities | undefined,
): Promise<OpenedHeader> {
  const facts = await readClearFacts(header);
  if (identities === undefined) throw identityMissing(name, facts, undefined);
  const unwrapped = await identities.unwrap(header).catch((cause: unknown) => {
    throw damagedAge('its header fails its authentication', cause);
  });
  if (unwrapped !== 'no-identity') return { ...unwrapped, facts };
  // No key matched. If one of the keys is a listed recipient, the header must be damaged.
  const recipient = facts?.recipients.find((fingerprint) => identities.fingerprints.includes(fingerprint));
  if (recipient !== undefined) {
    throw damagedAge(`the private key for its recipient ${recipient} cannot decrypt its header`);
  }
  throw identityMissing(name, facts, identities);
}

function identityMissing(
  name: string,
  facts: ClearFacts | undefined,
  identities: Identities | undefined,
): EtcdOpsError {
  const recipients = facts === undefined ? 'unknown recipients' : facts.recipients.join(' or ');
  const given =
    identities === undefined
      ? 'no private key (identity) was given'
      : `the given private keys belong to the public keys ${identities.fingerprints.join(', ')}`;
  const keyFileHint =
    facts === undefined
      ? { en: '', zh: '' }
      : {
          en: ` The right key file has ${recipients} in its "# public key" line.`,
          zh: `该密钥文件的 "# public key" 一行中写有 ${facts.recipients.join(' 或 ')}。`,
        };
  return new EtcdOpsError('IDENTITY_MISSING', {
    message: `${name} is encrypted to ${recipients}, but ${given}`,
    facts: { encryptedTo: recipients },
    remedy: (say) => ({
      en: `Specify the private key with ${say.option('identity-file')}, or ETCD_OPS_IDENTITY_FILE for services.${keyFileHint.en}`,
      zh: `请用 --identity-file 指定密钥（identity）文件；服务请用 ETCD_OPS_IDENTITY_FILE。${keyFileHint.zh}`,
    }),
  });
}
