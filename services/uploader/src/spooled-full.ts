import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { FullTask, TaskContext } from '@etcd-ops/bus';
import {
  isStoredAsIs,
  monotonicMs,
  PackBehind,
  putPacked,
  type ObjectStore,
  type PackedFile,
  type Packing,
  type StoredBytes,
} from '@etcd-ops/core';
import type { HistoryAnchor } from './anchor.ts';
import { checkFull, type CheckedFull } from './check-full.ts';
import type { KeptFulls } from './kept-fulls.ts';
import { spoolFailure } from './spool-failure.ts';
import type { SpooledSnapshot } from './spool-snapshot.ts';
import type { Spool } from './spool.ts';
import { takeSnapshot, type SnapshotSource, type TakeSnapshotOptions } from './take-snapshot.ts';

/**
 * A compressed copy is spooled only if it is at most this fraction of the snapshot's size. Other snapshots are compressed during the
 * upload.
 */
const PACKED_SHARE_MAX = 0.25;

export interface SpoolFullOptions extends TakeSnapshotOptions {
  store: ObjectStore;
  packing: Packing;
  spool: Spool;
  kept: KeptFulls<SpooledFull>;
  context: Pick<TaskContext, 'signal' | 'progress' | 'lastDone'>;
}

/** A checked snapshot that waits for its upload. Disposing of it removes its files. */
export interface SpooledFull extends AsyncDisposable {
  /** The id of the task that last tried to upload the snapshot. */
  taskId: string;
  /** Identifies the cluster timeline and the settings for which the snapshot was prepared. */
  madeFor: string;
  /** The time at which the download finished, on the monotonic clock. */
  spooledAtMs: number;
  /** The time at which the download finished, on the wall clock. */
  finishedMs: number;
  /** The last captured revision, against which the snapshot was checked. */
  anchor: HistoryAnchor | undefined;
  source: SnapshotSource;
  spooled: SpooledSnapshot;
  checked: CheckedFull;
  /** The compressed or encrypted copy that will be uploaded, if one was written to the spool. */
  packed: PackedFile | undefined;
  /** Set once the data is in the store, so that a retry does not upload it again. */
  uploaded?: StoredBytes;
}

/** Returns the snapshot that an earlier attempt failed to upload, or otherwise takes and verifies a new snapshot. */
export async function spoolFull(
  task: FullTask,
  anchor: HistoryAnchor | undefined,
  options: SpoolFullOptions,
): Promise<SpooledFull> {
  const { spec, packing, spool, kept } = options;
  const { signal, progress } = options.context;
  const madeFor = JSON.stringify([anchor?.timeline, spec, packing.recipients?.fingerprints]);
  const cached = kept.take(spec.name);
  // Check that the file still exists. If the store is a local directory, the earlier attempt may have moved the file there before it failed
  // to write the manifest.
  const isUsable = cached?.madeFor === madeFor && existsSync((cached.packed ?? cached.spooled).path);
  if (isUsable && isRetry(task, cached, options)) return { ...cached, taskId: task.id };
  await cached?.[Symbol.asyncDispose]();

  await using files = new AsyncDisposableStack();
  const { path } = files.use(spool.file('full.db', 'snapshot'));
  const { path: packedPath } = files.use(spool.file('full.packed'));
  // A store on the same disk gets the packed file by a rename, so its size needs no limit.
  const shareMax = (await isStoreOnSpoolDisk(options)) ? undefined : PACKED_SHARE_MAX;
  const packOptions = { target: packedPath, packing, signal, shareMax };
  // The packer compresses and encrypts the file while it is still being downloaded.
  await using packer = isStoredAsIs(packing) ? undefined : new PackBehind(path, packOptions);
  const onWritten = (bytes: number): void => packer?.reached(bytes);
  const { source, spooled } = await takeSnapshot(path, anchor, { ...options, onWritten });
  progress({ phase: 'check', bytesDone: 0, bytesTotal: spooled.bytes });
  const { clusterId, headRevision, stale } = source;
  // Do not verify the download's checksums here if the file will be compressed or encrypted. That later step verifies them while it reads
  // the file.
  const runs = packer === undefined ? spooled.runs : undefined;
  const checked = await checkFull({ path, runs, cluster: spec.name, anchor, headRevision, clusterId, stale, signal });
  // Without a packer, the snapshot itself is uploaded. The packer returns undefined if its copy grew beyond `shareMax`.
  const packed = await (packer?.finish(spooled.runs).catch((error: unknown) => {
    throw spoolFailure(packedPath, error);
  }) ?? spooled);
  const owned = files.move();
  const full = {
    taskId: task.id,
    madeFor,
    spooledAtMs: monotonicMs(),
    finishedMs: options.clock.now(),
    anchor,
    source,
    spooled,
    checked,
    packed,
  };
  return { ...full, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/**
 * Returns whether a task may reuse the snapshot that an earlier task downloaded. Only a retry of the earlier task may do so, because any
 * other task may need writes that happened after the snapshot. The scheduler gives such a retry a new task id. Reuse also requires that
 * deltas continue from the snapshot.
 */
function isRetry({ id, cause }: FullTask, { taskId }: SpooledFull, { spec, context }: SpoolFullOptions): boolean {
  return (
    id === taskId || (cause === 'schedule' && spec.snapshots.deltaPeriodMs > 0 && context.lastDone?.taskId === taskId)
  );
}

/** Uploads the data of a full snapshot, unless an earlier attempt has already uploaded it. */
export async function uploadFull(key: string, full: SpooledFull, options: SpoolFullOptions): Promise<StoredBytes> {
  const { store, packing } = options;
  const { signal, progress } = options.context;
  const { spooled, packed, uploaded } = full;
  if (uploaded !== undefined && (await store.stat(key))?.bytes === uploaded.bytes) return uploaded;
  const bytesTotal = (packed ?? spooled).bytes;
  const onProgress = (bytesDone: number): void => progress({ phase: 'store', bytesDone, bytesTotal });
  if (packed !== undefined) {
    await store.putFile(key, packed.path, { move: await isStoreOnSpoolDisk(options), signal, onProgress });
  }
  // Without a packed file, the snapshot is compressed and encrypted during the upload.
  full.uploaded = packed ?? (await putPacked(store, key, spooled, { packing, signal, onPlainBytes: onProgress }));
  return full.uploaded;
}

/** Returns whether the store is on the spool's disk, so that a file can be renamed into it. A missing directory is assumed to be there. */
async function isStoreOnSpoolDisk({ spec, store, spool }: SpoolFullOptions): Promise<boolean> {
  if (store.localPath === undefined) return false;
  const folder = await stat(spec.store.bucket).catch(() => undefined);
  return folder === undefined || folder.dev === (await stat(spool.directory)).dev;
}
