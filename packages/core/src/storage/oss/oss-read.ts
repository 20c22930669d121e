import { EtcdOpsError } from '../../base/errors.ts';
import type { VersionChoice } from '../common/object-store.ts';
import { ossVersion } from './oss-versions.ts';
import type { OssCalls } from './oss-calls.ts';
import { Crc64 } from './oss-crc64.ts';
import type { RemoteObject, RemoteRange, RemoteRead, RequestOptions } from '../remote/remote-bucket.ts';
import { changedOnItsWay } from '../common/store-failures.ts';

interface ReadRequest extends RequestOptions, VersionChoice {
  key: string;
  range: RemoteRange;
  stat: () => Promise<RemoteObject | undefined>;
}

type Body = AsyncIterable<Buffer> & { destroy(): void };

/**
 * Downloads an object or a byte range. By default, OSS sends the whole object if a range extends beyond its end, so the request asks for
 * standard range handling. If the server ignores that option, this function drops the extra bytes.
 */
export async function ossRead(calls: OssCalls, request: ReadRequest): Promise<RemoteRead> {
  const { key, range, signal } = request;
  const rangeText = rangeHeader(range);
  const headers = rangeText === undefined ? {} : { Range: rangeText, 'x-oss-range-behavior': 'standard' };
  const found = await calls.run(
    { operation: 'GetObject', action: 'Reading', key, signal, expected: ['InvalidRange'] },
    async (sdk) => await sdk.getStream(key, { headers, subres: ossVersion(request) }),
  );
  if (found === 'InvalidRange') return await outOfRange(calls, request);
  const { status, headers: responseHeaders } = found.res;
  // With 206, the header says where the body begins and how large the whole object is. With 200, the body is the whole object.
  const sentRange = status === 206 ? parseContentRange(responseHeaders['content-range']) : undefined;
  const fromHeaders = remoteObject(key, responseHeaders);
  const bytes = sentRange?.bytes ?? fromHeaders.bytes;
  const { start, end } = clip(range, bytes);
  const bodyStart = sentRange?.from ?? 0;
  const isWhole = status === 200 && rangeText === undefined;
  // The stored CRC covers the whole object, so a range cannot be verified.
  const crc =
    isWhole && typeof responseHeaders['x-oss-hash-crc64ecma'] === 'string'
      ? responseHeaders['x-oss-hash-crc64ecma']
      : undefined;
  const body =
    crc === undefined
      ? slice(found.stream, { skip: start - bodyStart, take: end - start })
      : verifyingCrc(found.stream, { key, bytes, crc });
  return { object: { ...fromHeaders, bytes }, start, end, body, discard: () => found.stream.destroy() };
}

export function remoteObject(key: string, headers: NodeJS.Dict<string | string[]>): RemoteObject {
  const text = (name: string): string => String(headers[name] ?? '');
  return {
    key,
    bytes: Number(text('content-length')),
    modifiedAtMs: Date.parse(text('last-modified')),
    etag: text('etag'),
  };
}

/** Handles a range that contains no byte of the object, or that ends beyond it. */
async function outOfRange(calls: OssCalls, request: ReadRequest): Promise<RemoteRead> {
  const object = await request.stat();
  if (object === undefined) {
    throw new EtcdOpsError('STORE_NOT_FOUND', { message: `The object ${request.key} does not exist` });
  }
  const { start, end } = clip(request.range, object.bytes);
  // A range of the last bytes may have been refused for being longer than the object. Request the bytes that exist.
  if (end > start && 'last' in request.range) {
    return await ossRead(calls, { ...request, range: { from: start, to: end } });
  }
  return { object, start, end: start, body: emptyBody(), discard: () => {} };
}

function rangeHeader(range: RemoteRange): string | undefined {
  if ('last' in range) return `bytes=-${range.last}`;
  if (range.to !== undefined) return `bytes=${range.from}-${range.to - 1}`;
  return range.from === 0 ? undefined : `bytes=${range.from}-`;
}

/** Returns the part of the range that lies within an object of this size, as [start, end). */
function clip(range: RemoteRange, bytes: number): { start: number; end: number } {
  if ('last' in range) return { start: Math.max(0, bytes - range.last), end: bytes };
  const start = Math.min(range.from, bytes);
  return { start, end: Math.max(start, Math.min(range.to ?? bytes, bytes)) };
}

/** Parses a header such as `bytes 10-29/100`. */
function parseContentRange(text: string | string[] | undefined): { from: number; bytes: number } | undefined {
  const [, from, bytes] = /^bytes (\d+)-\d+\/(\d+)$/.exec(String(text)) ?? [];
  return from === undefined || bytes === undefined ? undefined : { from: Number(from), bytes: Number(bytes) };
}

async function* emptyBody(): AsyncGenerator<Buffer> {}

/** Drops the first `skip` bytes of the body, and yields the next `take` bytes. */
async function* slice(body: Body, { skip, take }: { skip: number; take: number }): AsyncGenerator<Buffer> {
  let at = 0;
  for await (const chunk of body) {
    const piece = chunk.subarray(Math.max(0, skip - at), Math.max(0, skip + take - at));
    at += chunk.length;
    if (piece.length > 0) yield piece;
    if (at >= skip + take) return;
  }
}

/** Checks a whole object against the checksum stored by OSS. */
async function* verifyingCrc(
  body: Body,
  { key, bytes, crc }: { key: string; bytes: number; crc: string },
): AsyncGenerator<Buffer> {
  const running = new Crc64();
  let count = 0;
  for await (const chunk of body) {
    running.update(chunk);
    count += chunk.length;
    if (count === bytes && running.decimal !== crc) {
      throw changedOnItsWay(key, { from: 'OSS', mismatch: `its CRC-64 is ${running.decimal}, not ${crc}` });
    }
    yield chunk;
  }
}
