import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { throwIfAborted } from '../common/local-errors.ts';
import type { ReadOptions, VersionChoice } from '../common/object-store.ts';
import { explainDeadline } from '../common/store-deadline.ts';
import { PIECE_BYTES, readPieces } from './read-pieces.ts';
import type { RemoteBucket, RemoteRange, RemoteRead } from './remote-bucket.ts';
import { storeFailure } from '../common/store-failures.ts';

/** Maximum number of consecutive connections that end without any data. */
const FRUITLESS_MAX = 5;
/**
 * The threshold at which a download is split over several connections. A connection counts as slow once the download has taken `behindMs`
 * longer than it would at 200 MB/s. Above that rate, more connections would only cost CPU.
 */
const SLOW = { behindMs: 100, bytesPerMs: 200_000 };

interface RangeOptions extends ReadOptions, VersionChoice {
  bytesMax?: number;
  /** The maximum number of connections that download the rest of a large range if the initial connection is slow. The default is one. */
  connectionsMax?: number | undefined;
  /** The expected ETag of the object. */
  etag?: string;
}

/**
 * Reads a range. After a broken connection, reading resumes at the same position, but only from the same version of the object.
 * @throws EtcdOpsError LIMIT_EXCEEDED, before the first byte, when the range is larger than `bytesMax`.
 */
export async function* readRange(bucket: RemoteBucket, key: string, options: RangeOptions): AsyncGenerator<Buffer> {
  try {
    yield* readResuming(bucket, key, options);
  } catch (error) {
    throw explainDeadline(error, bucket, options.signal);
  }
}

async function* readResuming(bucket: RemoteBucket, key: string, options: RangeOptions): AsyncGenerator<Buffer> {
  const { signal, versionId, connectionsMax = 1, mayReuseChunks = false } = options;
  const wanted = await resolveRange(bucket, key, options);
  let read = await openRange(bucket, key, wanted, options);
  const { etag } = read.object;
  const { end } = read;
  let position = read.start;
  requireWithinLimit(key, read, options.bytesMax);
  // A weak ETag does not guarantee equal bytes (RFC 9110, section 8.8.1).
  const maySplit = connectionsMax > 1 && etag !== '' && !etag.startsWith('W/');
  // How far the connection has fallen behind the rate in `SLOW`. Only the time spent waiting for its chunks counts.
  let behindMs = 0;
  const shouldSplit = (): boolean => maySplit && behindMs > SLOW.behindMs && end - position > 2 * PIECE_BYTES;
  // Each round reads one connection until the range ends, the connection breaks, or it proves slow.
  for (let fruitless = 0; ;) {
    const from = position;
    let failure: unknown;
    try {
      let waitBeganMs = idleMs();
      for await (const chunk of read.body) {
        behindMs = Math.max(0, behindMs + idleMs() - waitBeganMs - chunk.length / SLOW.bytesPerMs);
        const useful = chunk.subarray(0, end - position);
        if (useful.length === 0) continue;
        position += useful.length;
        yield Buffer.from(useful.buffer, useful.byteOffset, useful.length);
        throwIfAborted(signal, 'Reading', key);
        if (shouldSplit()) break;
        waitBeganMs = idleMs();
      }
    } catch (error) {
      // Only errors of the connection arrive here; an exception in the consumer ends the generator instead.
      failure = error;
      // Do not resume the download after an error that is not retriable, such as damage that the adapter detected.
      if (isEtcdOpsError(error) && !error.retriable) throw error;
    } finally {
      read.discard();
    }
    if (position >= end) return;
    throwIfAborted(signal, 'Reading', key);
    if (shouldSplit()) {
      const readPiece = (piece: ReadOptions) => readRange(bucket, key, { ...piece, etag, versionId });
      return yield* readPieces(readPiece, { from: position, to: end, connectionsMax, mayReuseChunks, signal });
    }
    fruitless = position > from ? 0 : fruitless + 1;
    if (fruitless >= FRUITLESS_MAX) throw incompleteDownloadError(bucket, key, { position, end, failure });
    read = await openRange(bucket, key, { from: position, to: end }, { ...options, etag });
  }
}

/**
 * Opens a byte range, and checks by the response's ETag that the object has not been replaced. If-Match is not used, because some servers
 * ignore it, and others reject even their own ETag.
 */
async function openRange(
  bucket: RemoteBucket,
  key: string,
  range: RemoteRange,
  { signal, versionId, etag }: RangeOptions,
): Promise<RemoteRead> {
  const read = await bucket.read(key, range, { signal, versionId });
  if (etag !== undefined && read.object.etag !== etag) {
    read.discard();
    throw new EtcdOpsError('STORE_REFUSED', {
      message: `The object ${key} at ${bucket.description} was replaced while it was read`,
      remedy: {
        en: 'Try again. Only etcd-ops should write to a repository.',
        zh: '请重试；仓库只应由 etcd-ops 写入。',
      },
    });
  }
  assertRange(bucket, key, range, read);
  return read;
}

/** A clock that advances only while this thread is idle, so that the time spent decrypting does not make a connection look slow. */
function idleMs(): number {
  const { user, system } = process.threadCpuUsage();
  return performance.now() - (user + system) / 1_000;
}

/** HTTP cannot express a range that is counted from the end but stops before it. For such a range, the size is requested first. */
async function resolveRange(
  bucket: RemoteBucket,
  key: string,
  { offset = 0, length, signal, versionId }: ReadOptions & VersionChoice,
): Promise<RemoteRange> {
  if (offset >= 0) return length === undefined ? { from: offset } : { from: offset, to: offset + length };
  if (length === undefined) return { last: -offset };
  const bytes = (await bucket.stat(key, { signal, versionId }))?.bytes ?? 0;
  const from = Math.max(0, bytes + offset);
  return { from, to: from + length };
}

/** Detects a server or cache that sends the whole object instead of the range. */
function assertRange(bucket: RemoteBucket, key: string, wanted: RemoteRange, read: RemoteRead): void {
  const { bytes } = read.object;
  const from = 'last' in wanted ? Math.max(0, bytes - wanted.last) : Math.min(wanted.from, bytes);
  const to = 'last' in wanted ? bytes : Math.min(wanted.to ?? bytes, bytes);
  if (read.start === from && read.end === to) return;
  // The requested range contains no byte of the object.
  if (read.start === read.end && to <= from) return;
  read.discard();
  throw new EtcdOpsError('STORE_REFUSED', {
    message: `Reading ${key} failed at ${bucket.description}: received bytes ${read.start} to ${read.end} instead of ${from} to ${to}`,
    remedy: {
      en: 'The store, and any proxy in front of it, must support HTTP range requests.',
      zh: '存储及其前置代理必须支持按范围读取（Range）的请求。',
    },
  });
}

function requireWithinLimit(key: string, read: RemoteRead, bytesMax: number | undefined): void {
  const bytes = read.end - read.start;
  if (bytesMax === undefined || bytes <= bytesMax) return;
  read.discard();
  throw new EtcdOpsError('LIMIT_EXCEEDED', {
    message: `${key}: ${bytes} bytes exceed the limit of ${bytesMax} bytes for one read`,
  });
}

function incompleteDownloadError(
  bucket: RemoteBucket,
  key: string,
  { position, end, failure }: { position: number; end: number; failure: unknown },
): EtcdOpsError {
  if (isEtcdOpsError(failure)) return failure;
  const detail = failure instanceof Error ? failure.message : 'the response ended early';
  return storeFailure({
    action: `Reading ${key}`,
    store: bucket.description,
    reason: 'incomplete response',
    detail: `${detail}; the download stopped at byte ${position} of ${end}`,
  });
}
