import { EtcdOpsError, RunSummer, SpaceGuard, SyncBehind, writeFully, type RunChecksums } from '@etcd-ops/core';
import { createHash, type Hash } from 'node:crypto';
import { open, type FileHandle } from 'node:fs/promises';
import { spoolFailure } from './spool-failure.ts';

/** etcd ends a snapshot with the SHA-256 of all preceding bytes. Source: etcd server/etcdserver/api/v3rpc/maintenance.go. */
const TRAILER_BYTES = 32;

export interface SpooledSnapshot {
  path: string;
  /** Size including etcd's trailing hash. */
  bytes: number;
  /** Hash of the whole file, lower-case hex. */
  sha256: string;
  /** Checksums of the bytes that etcd sent. The file is verified against them before it is uploaded. */
  runs: RunChecksums;
  /** When the first block arrived, in milliseconds since the epoch. Every change in the file was made at or before this time. */
  beganMs: number;
}

export interface SpoolOptions {
  path: string;
  /** The database size that etcd reports. The disk must have at least this much free space. */
  expectedBytes: number;
  bytesMax: number;
  now: () => number;
  onProgress: (bytes: number) => void;
  signal: AbortSignal;
}

/**
 * Writes a snapshot to a file, and verifies its trailing hash. The caller may reuse a blob's buffer as soon as the next blob is requested.
 * @throws EtcdOpsError SNAPSHOT_INCOMPLETE (the snapshot must be taken again), SPOOL_FULL, LIMIT_EXCEEDED, DISK_FAILED, and the errors of
 * the stream.
 */
export async function spoolSnapshot(blobs: AsyncIterable<Buffer>, options: SpoolOptions): Promise<SpooledSnapshot> {
  const { path, expectedBytes, bytesMax } = options;
  if (expectedBytes > bytesMax) throw tooLarge(path, expectedBytes, bytesMax);
  // Fail early if the disk cannot hold the whole snapshot.
  SpaceGuard.around(path)?.expect(expectedBytes);
  const file = await open(path, 'wx', 0o600).catch((cause: unknown) => {
    throw spoolFailure(path, cause);
  });
  try {
    return await copyAndHash(blobs, file, options);
  } finally {
    await file.close();
  }
}

async function copyAndHash(
  blobs: AsyncIterable<Buffer>,
  file: FileHandle,
  { path, bytesMax, now, onProgress, signal }: SpoolOptions,
): Promise<SpooledSnapshot> {
  const contentHash = createHash('sha256');
  const spaceGuard = SpaceGuard.around(path);
  const runChecksums = new RunSummer();
  await using syncing = new SyncBehind(file);
  let beganMs = 0;
  let bytes = 0;
  let tail: Buffer = Buffer.alloc(0);
  for await (const blob of blobs) {
    if (signal.aborted) {
      throw new EtcdOpsError('CANCELLED', { message: 'The snapshot was cancelled', cause: signal.reason });
    }
    if (bytes === 0) beganMs = now();
    if (bytes + blob.length > bytesMax) throw tooLarge(path, bytes + blob.length, bytesMax);
    spaceGuard?.take(blob.length);
    // Do not await the write yet, so that the block is hashed while it is being written.
    const written = writeFully(file, blob, bytes).catch((cause: unknown) => {
      throw spoolFailure(path, cause);
    });
    tail = hashBehind(contentHash, tail, blob);
    runChecksums.update(blob);
    bytes += blob.length;
    await written;
    await syncing.reached(bytes);
    onProgress(bytes);
  }
  if (tail.length < TRAILER_BYTES) throw damagedSnapshotError(`the download ended after ${bytes} bytes`);
  // The hash of the whole file also covers etcd's trailer, which is now in `tail`.
  const fileHash = contentHash.copy().update(tail);
  if (!contentHash.digest().equals(tail)) {
    throw damagedSnapshotError('the SHA-256 checksum at the end of the snapshot does not match its contents');
  }
  await syncing.finish();
  await file.sync();
  return { path, bytes, sha256: fileHash.digest('hex'), runs: runChecksums.finish(), beganMs };
}

/** Hashes all data except the last 32 bytes so far, and returns those. At the end of the stream, they are etcd's checksum. */
function hashBehind(contentHash: Hash, tail: Buffer, blob: Buffer): Buffer {
  const hashableBytes = tail.length + blob.length - TRAILER_BYTES;
  if (hashableBytes <= 0) return Buffer.concat([tail, blob]);
  const bytesFromTail = Math.min(hashableBytes, tail.length);
  contentHash.update(tail.subarray(0, bytesFromTail)).update(blob.subarray(0, hashableBytes - bytesFromTail));
  return Buffer.concat([tail.subarray(bytesFromTail), blob.subarray(hashableBytes - bytesFromTail)]);
}

/** Builds a retriable error for a damaged snapshot, because the next snapshot may be intact. */
function damagedSnapshotError(rule: string): EtcdOpsError {
  const cause = new EtcdOpsError('SNAPSHOT_HASH_MISMATCH', { message: `The snapshot is damaged: ${rule}` });
  return new EtcdOpsError('SNAPSHOT_INCOMPLETE', { message: `The snapshot was received incompletely: ${rule}`, cause });
}

function tooLarge(path: string, bytes: number, bytesMax: number): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: `The snapshot has ${bytes} bytes, which exceeds the limit of ${bytesMax} bytes for the spool directory ${path}`,
    remedy: {
      en: 'If this size is expected, increase ETCD_OPS_SPOOL_BYTES_MAX.',
      zh: '若该大小无误，请调大 ETCD_OPS_SPOOL_BYTES_MAX。',
    },
  });
}
