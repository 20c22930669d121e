import { createReadStream } from 'node:fs';
import { mkdtemp, rm, stat, utimes } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { newFileSink } from '../../base/new-file-sink.ts';
import { decompressStream } from '../../formats/codec/codec-stream.ts';
import { decryptStage } from '../../formats/encryption/age-stream.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { unpackSnapshot } from '../layouts/packed-snapshot.ts';
import type { RecognisedFile } from './recognise-file.ts';
import { scratchRoomStage } from '../../base/scratch-reserve.ts';

export interface PlainDatabaseOptions extends Omit<RecognisedFile, 'kind'> {
  identities?: Identities | undefined;
  /** Size from the manifest; limits unpacking of malformed files. */
  plainBytes?: number | undefined;
  tempDir?: string | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: ((phase: string, bytesDone: number, bytesTotal: number) => void) | undefined;
}

export interface PlainDatabase extends AsyncDisposable {
  readonly path: string;
}

const CHUNK_BYTES = 1024 * 1024;
/** More than any etcd holds. */
const PLAIN_BYTES_MAX = 256 * 1024 ** 3;

/** Returns a database file that can be read in place: the file itself, or an unpacked copy, which is removed with the scope. */
export async function plainDatabase(path: string, options: PlainDatabaseOptions): Promise<PlainDatabase> {
  const isPlain = options.codec === 'none' && options.encryption === undefined && options.archive === undefined;
  if (isPlain) return { path, [Symbol.asyncDispose]: () => Promise.resolve() };
  const directory = await makeDirectory(options.tempDir ?? tmpdir());
  const dispose = (): Promise<void> => rm(directory, { recursive: true, force: true });
  try {
    const plain = join(directory, 'db');
    await unpack(path, plain, options);
    // The time of a snapshot file stands for the time of its state.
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
    const withinRoom = scratchRoomStage(plain);
    const sink = await newFileSink(plain, { highWaterMark: CHUNK_BYTES });
    if (archive !== undefined) return await pipeline(unpackSnapshot(path), withinRoom, sink, { signal });
    const inside = (content: AsyncIterable<Buffer>): AsyncIterable<Buffer> => unpackSnapshot(path, content);
    const source = createReadStream(path, { highWaterMark: CHUNK_BYTES });
    let done = 0;
    source.on('data', (chunk) => onProgress?.('unpack', (done += chunk.length), bytes));
    if (encryption === undefined) await pipeline(source, decompress, inside, withinRoom, sink, { signal });
    else await pipeline(source, decryptStage(path, identities), decompress, inside, withinRoom, sink, { signal });
  } catch (error) {
    if (signal?.aborted === true) {
      throw new EtcdOpsError('CANCELLED', { message: 'The operation was cancelled', cause: error });
    }
    if (isEtcdOpsError(error) && (error.code === 'IDENTITY_MISSING' || error.facts['path'] === path)) throw error;
    if (isEtcdOpsError(error)) {
      if ('reserveBytes' in error.facts) throw error;
      throw EtcdOpsError.relayed(error.code, { message: `${path}: ${error.message}`, cause: error.cause });
    }
    throw new EtcdOpsError('DISK_FAILED', { message: `${path} could not be unpacked`, cause: error });
  }
}

async function makeDirectory(parent: string): Promise<string> {
  try {
    return await mkdtemp(join(parent, 'etcd-ops-inspect-'));
  } catch (error) {
    throw new EtcdOpsError('DISK_FAILED', {
      message: { en: `No directory can be made in ${parent}`, zh: `无法在 ${parent} 中创建目录` },
      remedy: { en: 'Name another one with --temp-dir.', zh: '请用 --temp-dir 指定其他目录。' },
      cause: error,
    });
  }
}
