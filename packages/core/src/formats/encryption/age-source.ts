import { ageHeaderBytes, AGE_HEADER_BYTES_MAX, openAgeHeader, readClearFacts } from './age-header.ts';
import {
  AGE_CHUNK_BYTES,
  AGE_NONCE_BYTES,
  AGE_TAG_BYTES,
  AgePayload,
  damagedAge,
  plainBytesOf,
} from './age-payload.ts';
import type { ClearFacts } from './clear-facts.ts';
import type { Identities } from './identities.ts';

/** Bytes with random access. `read` returns exactly the requested bytes, which are always within range. */
export interface ByteSource {
  bytes: number;
  read(offset: number, length: number): Promise<Buffer>;
}

/** The size of the first read, which is enough for a header with two recipients and a delta's metadata. */
const HEAD_READ_BYTES = 4 * 1024;
const SEALED_CHUNK_BYTES = AGE_CHUNK_BYTES + AGE_TAG_BYTES;

/** Reads the unencrypted metadata of an encrypted object with one small read. Returns undefined if another program encrypted the object. */
export async function readSourceFacts(source: ByteSource): Promise<ClearFacts | undefined> {
  const { head, headerBytes } = await readHead(source);
  return await readClearFacts(head.subarray(0, headerBytes));
}

/** Like `readSourceFacts`, but throws if an encrypted delta is not as long as its header says. This detects truncation without a key. */
export async function readFactsOfWhole(source: ByteSource): Promise<ClearFacts | undefined> {
  const { head, headerBytes } = await readHead(source);
  const facts = await readClearFacts(head.subarray(0, headerBytes));
  const bytes = plainBytesOf(source.bytes - headerBytes - AGE_NONCE_BYTES);
  if (facts?.delta === undefined || facts.delta.plainBytes === bytes) return facts;
  throw damagedAge(`it has ${bytes} bytes, but its header says ${facts.delta.plainBytes}`);
}

/** Reads an object's header, and throws IDENTITY_MISSING unless one of the private keys can decrypt it. */
export async function assertOpens(name: string, source: ByteSource, identities: Identities | undefined): Promise<void> {
  const { head, headerBytes } = await readHead(source);
  await openAgeHeader(name, head.subarray(0, headerBytes), identities);
}

export interface OpenedAgeSource extends ByteSource {
  facts: ClearFacts | undefined;
}

/**
 * Opens an encrypted source for random access to its plaintext. Only the chunks that contain the requested bytes are downloaded, and each
 * is authenticated. age marks the last chunk, so a truncated file also fails authentication.
 * @throws EtcdOpsError IDENTITY_MISSING naming the object, OBJECT_DAMAGED, and errors of the source.
 */
export async function openAgeSource(
  name: string,
  source: ByteSource,
  identities: Identities | undefined,
): Promise<OpenedAgeSource> {
  const { head, headerBytes } = await readHead(source);
  const { fileKey, facts } = await openAgeHeader(name, head.subarray(0, headerBytes), identities);
  const payloadAt = headerBytes + AGE_NONCE_BYTES;
  const bytes = plainBytesOf(source.bytes - payloadAt);
  const payload = new AgePayload(fileKey, head.subarray(headerBytes, payloadAt));
  const lastChunk = Math.max(0, Math.ceil(bytes / AGE_CHUNK_BYTES) - 1);
  // No caller will read from an empty payload, so check its authentication tag here.
  if (bytes === 0) payload.open(await readExactly(source, payloadAt, AGE_TAG_BYTES), 0, true);
  return {
    bytes,
    facts,
    async read(offset, length) {
      if (length === 0) return Buffer.alloc(0);
      const firstIndex = Math.floor(offset / AGE_CHUNK_BYTES);
      const lastIndex = Math.floor((offset + length - 1) / AGE_CHUNK_BYTES);
      const begin = payloadAt + firstIndex * SEALED_CHUNK_BYTES;
      const end = Math.min(source.bytes, payloadAt + (lastIndex + 1) * SEALED_CHUNK_BYTES);
      const sealed = await readExactly(source, begin, end - begin);
      const parts: Buffer[] = [];
      for (let chunk = firstIndex; chunk <= lastIndex; chunk++) {
        const at = (chunk - firstIndex) * SEALED_CHUNK_BYTES;
        parts.push(payload.open(sealed.subarray(at, at + SEALED_CHUNK_BYTES), chunk, chunk === lastChunk));
      }
      const plain = parts.length === 1 ? parts[0]! : Buffer.concat(parts);
      const skip = offset - firstIndex * AGE_CHUNK_BYTES;
      return plain.subarray(skip, skip + length);
    },
  };
}

/** Reads the header of an age file and the nonce that follows it, usually with one read. */
async function readHead(source: ByteSource): Promise<{ head: Buffer; headerBytes: number }> {
  let wanted = HEAD_READ_BYTES;
  for (;;) {
    const head = await readExactly(source, 0, Math.min(source.bytes, wanted));
    const headerBytes = head.length === 0 ? undefined : ageHeaderBytes(head);
    if (headerBytes !== undefined && head.length >= headerBytes + AGE_NONCE_BYTES) return { head, headerBytes };
    if (head.length === source.bytes) throw damagedAge('it ends inside of its header');
    // The second read covers the largest possible header.
    wanted = AGE_HEADER_BYTES_MAX + AGE_NONCE_BYTES;
  }
}

async function readExactly(source: ByteSource, offset: number, length: number): Promise<Buffer> {
  const bytes = await source.read(offset, length);
  if (bytes.length === length) return bytes;
  throw damagedAge(`the store returned ${bytes.length} bytes instead of ${length}`);
}
