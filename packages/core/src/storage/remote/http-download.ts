import { EtcdOpsError } from '../../base/errors.ts';
import { headerOf, type HttpAnswer } from './http-connection.ts';
import type { RemoteObject, RemoteRange, RemoteRead } from './remote-bucket.ts';
import { changedOnItsWay } from '../common/store-failures.ts';

/** A checksum that the store keeps for an object. */
export interface StoredChecksum {
  name: string;
  /** The checksum, in base64. */
  value: string;
  /** A fresh hash of the same algorithm, which is fed the downloaded bytes. */
  running: { update(chunk: Uint8Array): unknown; digest(): Buffer };
}

/** Converts a response with the status 200 or 206 to a `RemoteRead`. `checksum` is verified if the response has the whole object. */
export function downloadOf(
  answer: HttpAnswer,
  { key, etag, checksum }: { key: string; etag: string; checksum: StoredChecksum | undefined },
): RemoteRead {
  const stream = answer.stream!;
  const { start, end, bytes } =
    answer.status === 206
      ? contentRange(headerOf(answer, 'content-range'))
      : contentRange(undefined, Number(headerOf(answer, 'content-length')));
  const object = { key, bytes, modifiedAtMs: Date.parse(answer.headers['last-modified'] ?? '') || 0, etag };
  const body = checksum !== undefined && end - start === bytes ? verifyingChecksum(stream, object, checksum) : stream;
  return { object, start, end, body, discard: () => void stream.destroy() };
}

/** Returns a `RemoteRead` for a range that contains no byte of the object. */
export function emptyRead(object: RemoteObject, range: RemoteRange): RemoteRead {
  const start = 'last' in range ? object.bytes : Math.min(range.from, object.bytes);
  return { object, start, end: start, body: emptyBody(), discard: () => {} };
}

export function isEmptyRange(range: RemoteRange): boolean {
  return 'last' in range ? range.last === 0 : range.to !== undefined && range.to <= range.from;
}

export function rangeHeader(range: RemoteRange): string {
  if ('last' in range) return `bytes=-${range.last}`;
  return `bytes=${range.from}-${range.to === undefined ? '' : range.to - 1}`;
}

/** Parses `bytes 10-29/3000`. A server that sends the whole object instead returns no range. */
export function contentRange(header: string | undefined, length = 0): { start: number; end: number; bytes: number } {
  const [, first, last, bytes] = /^bytes (\d{1,16})-(\d{1,16})\/(\d{1,16})$/.exec(header ?? '') ?? [];
  if (first === undefined) return { start: 0, end: length, bytes: length };
  return { start: Number(first), end: Number(last) + 1, bytes: Number(bytes) };
}

export function notFound(key: string, store: string): EtcdOpsError {
  return new EtcdOpsError('STORE_NOT_FOUND', { message: `Reading ${key} failed at ${store}: it does not exist` });
}

async function* emptyBody(): AsyncGenerator<Uint8Array> {}

/** Holds back the last chunk until the checksum matches, so that no reader mistakes a corrupted object for a complete one. */
async function* verifyingChecksum(
  body: AsyncIterable<Buffer>,
  { key, bytes }: RemoteObject,
  { name, value, running }: StoredChecksum,
): AsyncGenerator<Buffer> {
  let count = 0;
  for await (const chunk of body) {
    running.update(chunk);
    count += chunk.length;
    if (count === bytes && running.digest().toString('base64') !== value) {
      throw changedOnItsWay(key, { from: 'the store', mismatch: `its ${name} is not ${value}` });
    }
    yield chunk;
  }
}
