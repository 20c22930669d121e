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

/** The packed copy may add this share to what a full writes. Data that shrinks less is packed during its upload. */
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
  /** The task that has last tried to store it. */
  taskId: string;
  /** The timeline and the settings that it was made for. */
  madeFor: string;
  /** By the monotonic clock. */
  spooledAtMs: number;
  /** The same moment by the wall clock. */
  finishedMs: number;
  /** The history that it was checked against. */
  anchor: HistoryAnchor | undefined;
  source: SnapshotSource;
  spooled: SpooledSnapshot;
  checked: CheckedFull;
  /** The file in its stored form, if the spool has one. */
  packed: PackedFile | undefined;
  uploaded?: StoredBytes;
}

/** Returns the snapshot that an earlier attempt could not store, or else takes and checks a new one. */
export async function spoolFull(
  task: FullTask,
  anchor: HistoryAnchor | undefined,
  options: SpoolFullOptions,
): Promise<SpooledFull> {
  const { spec, packing, spool, kept } = options;
  const { signal, progress } = options.context;
  const madeFor = JSON.stringify([anchor?.timeline, spec, packing.recipients?.fingerprints]);
  const earlier = kept.take(spec.name);
  // A folder store may have taken the file before the manifest failed.
  const isUsable = earlier?.madeFor === madeFor && existsSync((earlier.packed ?? earlier.spooled).path);
  if (isUsable && isRetry(task, earlier, options)) return { ...earlier, taskId: task.id };
  await earlier?.[Symbol.asyncDispose]();

  await using files = new AsyncDisposableStack();
  const { path } = files.use(spool.file('full.db', 'snapshot'));
  const { path: target } = files.use(spool.file('full.packed'));
  const shareMax = (await isStoreOnSpoolDisk(options)) ? undefined : PACKED_SHARE_MAX;
  const packOptions = { target, packing, signal, shareMax };
  await using packer = isStoredAsIs(packing) ? undefined : new PackBehind(path, packOptions);
  const onWritten = (bytes: number): void => packer?.reached(bytes);
  const { source, spooled } = await takeSnapshot(path, anchor, { ...options, onWritten });
  progress({ phase: 'check', bytesDone: 0, bytesTotal: spooled.bytes });
  const { clusterId, headRevision, stale } = source;
  // Compression and encryption compare the bytes that they read themselves.
  const runs = packer === undefined ? spooled.runs : undefined;
  const checked = await checkFull({ path, runs, cluster: spec.name, anchor, headRevision, clusterId, stale, signal });
  const packed = await (packer?.finish(spooled.runs).catch((error: unknown) => {
    throw spoolFailure(target, error);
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
 * The scheduler repeats a task that was given up under a new id. The old snapshot will do for that if deltas continue it. Any other task
 * may need writes that came later.
 */
function isRetry({ id, cause }: FullTask, { taskId }: SpooledFull, { spec, context }: SpoolFullOptions): boolean {
  return (
    id === taskId || (cause === 'schedule' && spec.snapshots.deltaPeriodMs > 0 && context.lastDone?.taskId === taskId)
  );
}

/** Stores the data of a full, unless an earlier attempt has done so. */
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
  full.uploaded = packed ?? (await putPacked(store, key, spooled, { packing, signal, onPlainBytes: onProgress }));
  return full.uploaded;
}

/** Such a store takes a file by renaming it. A folder that does not exist yet is taken to be on that disk. */
async function isStoreOnSpoolDisk({ spec, store, spool }: SpoolFullOptions): Promise<boolean> {
  if (store.localPath === undefined) return false;
  const folder = await stat(spec.store.bucket).catch(() => undefined);
  return folder === undefined || folder.dev === (await stat(spool.directory)).dev;
}
