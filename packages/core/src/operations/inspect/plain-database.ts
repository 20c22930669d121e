import { createReadStream } from 'node:fs';
import { stat, utimes } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import { newFileSink } from '../../file-io/new-file-sink.ts';
import { decompressStream } from '../../formats/codec/codec-stream.ts';
import { decryptStage } from '../../formats/encryption/age-stream.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { unpackSnapshot } from '../layouts/packed-snapshot.ts';
import type { RecognisedFile } from './recognise-file.ts';
import { makeScratch } from '../../disk/scratch-directory.ts';
import { isOutOfSpace } from '../../disk/describe-shortage.ts';

export interface PlainDatabaseOptions extends Omit<RecognisedFile, 'kind'> {
  identities?: Identities | undefined;
  /** The size of the decompressed database according to the manifest. It limits how much a malformed file can write to disk. */
  plainBytes?: number | undefined;
  tempDir?: string | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: ((phase: string, bytesDone: number, bytesTotal: number) => void) | undefined;
}

export interface PlainDatabase extends AsyncDisposable {
  readonly path: string;
}

const CHUNK_BYTES = 1024 * 1024;
/** The default limit for an unpacked file, which is larger than any etcd database. */
const PLAIN_BYTES_MAX = 256 * 1024 ** 3;

/** Returns a database file that can be read directly: the file itself, or an unpacked copy that is deleted when the result is disposed. */
export async function plainDatabase(path: string, options: PlainDatabaseOptions): Promise<PlainDatabase> {
  const isPlain = options.codec === 'none' && options.encryption === undefined && options.archive === undefined;
  if (isPlain) return { path, [Symbol.asyncDispose]: () => Promise.resolve() };
  const scratch = await makeScratch(options.tempDir);
  const dispose = async (): Promise<void> => await scratch[Symbol.asyncDispose]();
  try {
    const plain = scratch.file('db');
    scratch.require(options.plainBytes ?? 0);
    await unpack(path, plain, options);
    // The copy keeps the original file's modification time, which is used as the time of the snapshot.
    const { atime, mtime } = await stat(path);
    await utimes(plain, atime, mtime);
    return { path: plain, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}

async function unpack(path: string, plain: string, options: PlainDatabaseOptions): Promise<void> {
  const { codec, encryption, archive, identities, bytes, signal, onProgress } = options;
  const plainBytesMax = options.plainBytes ?? PLAIN_BYTES_MAX;
  try {
    const decompress = decompressStream(codec, { plainBytesMax });
    const sink = await newFileSink(plain, { highWaterMark: CHUNK_BYTES });
    if (archive !== undefined) return await pipeline(unpackSnapshot(path), sink, { signal });
    // The decompressed content may still be an archive, such as a `.tar.gz`. Anything else passes through unchanged.
    const extractSnapshot = (content: AsyncIterable<Buffer>): AsyncIterable<Buffer> => unpackSnapshot(path, content);
    const source = createReadStream(path, { highWaterMark: CHUNK_BYTES });
    let done = 0;
    source.on('data', (chunk) => onProgress?.('unpack', (done += chunk.length), bytes));
    if (encryption === undefined) await pipeline(source, decompress, extractSnapshot, sink, { signal });
    else await pipeline(source, decryptStage(path, identities), decompress, extractSnapshot, sink, { signal });
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (signal?.aborted === true) {
      throw new EtcdOpsError('CANCELLED', { message: 'The operation was cancelled', cause: error });
    }
    // Errors that already name the file, or that have their own remedy, are kept. The others get the file's path.
    if (isEtcdOpsError(error) && (error.code === 'IDENTITY_MISSING' || error.facts['path'] === path)) throw error;
    if (isOutOfSpace(error)) throw error;
    if (isEtcdOpsError(error)) {
      throw EtcdOpsError.relayed(error.code, { message: `${path}: ${error.message}`, cause: error.cause });
    }
    throw new EtcdOpsError('DISK_FAILED', { message: `${path} could not be unpacked`, cause: error });
  }
}
