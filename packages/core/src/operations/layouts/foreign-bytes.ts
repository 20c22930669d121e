import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { pipeline as pipelineToEnd } from 'node:stream/promises';
import { EtcdOpsError } from '../../base/errors.ts';
import { newFileSink } from '../../file-io/new-file-sink.ts';
import { decompressStream } from '../../formats/codec/codec-stream.ts';
import { lzwDecompress } from './lzw-stream.ts';
import type { ForeignCodec } from './snapshot-name.ts';

/** Maximum decompressed size of an object: far above any etcd database or delta. */
const PLAIN_BYTES_MAX = 256 * 1024 ** 3;
const SHA256_BYTES = 32;
const CHUNK_BYTES = 512 * 1024;
const EMPTY = Buffer.alloc(0);

/** The advice to show when a file does not contain a snapshot. */
export const OTHER_FILE = {
  en: 'Specify a file that `etcdctl snapshot save` wrote, or an archive that contains such a file.',
  zh: '请指定 `etcdctl snapshot save` 生成的文件，或包含该文件的归档。',
};

type Bytes = AsyncIterable<Buffer>;

/** Decompresses a stream only as far as the caller reads it, so that checking the first bytes does not decompress the rest. */
export async function* decompressed(source: Bytes, codec: ForeignCodec | 'zstd'): AsyncGenerator<Buffer> {
  if (codec === 'none') return yield* source;
  if (codec === 'lzw') return yield* lzwDecompress(source);
  const stream = decompressStream(codec, { plainBytesMax: PLAIN_BYTES_MAX });
  // The callback can ignore errors, because `pipeline` also passes them to the code that reads its last stream.
  yield* pipeline(Readable.from(source, { highWaterMark: 1 }), stream, () => undefined);
}

export async function writeNewFile(source: Bytes, path: string, signal: AbortSignal | undefined): Promise<void> {
  await pipelineToEnd(source, await newFileSink(path), { signal });
}

/**
 * Yields the JSON of a delta file of the Go etcd-ops or gardener. After decompression, such a file is JSON followed by its SHA-256.
 * @throws EtcdOpsError DELTA_DAMAGED (a hash mismatch is thrown only after the last chunk); OBJECT_DAMAGED.
 */
export async function* readDeltaJson(
  path: string,
  codec: ForeignCodec,
  signal: AbortSignal | undefined,
): AsyncGenerator<Buffer, void, undefined> {
  const hash = createHash('sha256');
  let tail: Buffer = EMPTY;
  const stored = createReadStream(path, { highWaterMark: CHUNK_BYTES, signal });
  for await (const chunk of decompressed(stored, codec)) {
    // Always hold back the last bytes, because they are the hash if the file ends here.
    const bytes = tail.length === 0 ? chunk : Buffer.concat([tail, chunk]);
    const end = Math.max(0, bytes.length - SHA256_BYTES);
    const body = bytes.subarray(0, end);
    tail = Buffer.from(bytes.subarray(end));
    if (body.includes(0)) throw damagedDelta('it contains zero bytes before the SHA-256 at its end, so it is not JSON');
    hash.update(body);
    if (end > 0) yield body;
  }
  if (tail.length < SHA256_BYTES) throw damagedDelta('it is too short to end with a SHA-256 checksum');
  const found = hash.digest('hex');
  if (found !== tail.toString('hex')) {
    throw damagedDelta(`its SHA-256 is ${found}, but the checksum at its end is ${tail.toString('hex')}`);
  }
}

function damagedDelta(rule: string): EtcdOpsError {
  return new EtcdOpsError('DELTA_DAMAGED', { message: rule });
}
