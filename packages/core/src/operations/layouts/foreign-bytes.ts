import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import type { Transform } from 'node:stream';
import { EtcdOpsError } from '../../base/errors.ts';
import { newFileSink } from '../../base/new-file-sink.ts';
import { decompressStream } from '../../formats/codec/codec-stream.ts';
import { LzwDecompress } from './lzw-stream.ts';
import type { ForeignCodec } from './snapshot-name.ts';

/** Maximum decompressed size of an object: far above any etcd database or delta. */
const PLAIN_BYTES_MAX = 256 * 1024 ** 3;
const SHA256_BYTES = 32;
const CHUNK_BYTES = 512 * 1024;
const NOTHING = Buffer.alloc(0);

/** Returns a stream that decompresses up to that limit. Its errors are EtcdOpsError OBJECT_DAMAGED. */
export function foreignDecompressStream(codec: ForeignCodec | 'zstd'): Transform {
  return codec === 'lzw' ? new LzwDecompress() : decompressStream(codec, { plainBytesMax: PLAIN_BYTES_MAX });
}

/** Writes the decompressed bytes of a source to a new file. */
export async function writePlain(
  source: AsyncIterable<Buffer>,
  path: string,
  { codec, signal }: { codec: ForeignCodec; signal?: AbortSignal | undefined },
): Promise<void> {
  const sink = await newFileSink(path);
  const aborting = signal === undefined ? {} : { signal };
  await pipeline(source, foreignDecompressStream(codec), sink, aborting);
}

/**
 * Yields the bytes of a file without its last 32, which are the SHA-256 of the rest.
 * @throws EtcdOpsError DELTA_DAMAGED at the end, when the hash does not match.
 */
export async function* readHashed(path: string, signal?: AbortSignal): AsyncGenerator<Buffer, void, undefined> {
  const hash = createHash('sha256');
  let held: Buffer = NOTHING;
  const source: AsyncIterable<Buffer> = createReadStream(path, { highWaterMark: CHUNK_BYTES, signal });
  for await (const chunk of source) {
    // Always hold back the last bytes: only the end of the file shows that they are the hash.
    const bytes = held.length === 0 ? chunk : Buffer.concat([held, chunk]);
    const end = Math.max(0, bytes.length - SHA256_BYTES);
    const body = bytes.subarray(0, end);
    held = Buffer.from(bytes.subarray(end));
    hash.update(body);
    if (end > 0) yield body;
  }
  if (held.length < SHA256_BYTES) throw wrong('it is too short for the SHA-256 at its end');
  const found = hash.digest('hex');
  if (found !== held.toString('hex')) {
    throw wrong(`its SHA-256 is ${found}, and ${held.toString('hex')} stands at its end`);
  }
}

function wrong(rule: string): EtcdOpsError {
  return new EtcdOpsError('DELTA_DAMAGED', { message: rule });
}
