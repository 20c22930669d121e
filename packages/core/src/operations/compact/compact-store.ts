/**
 * Compacts an etcd database file or snapshot offline, at a given revision (by default, its last one). The result is written to a new file,
 * and equals what etcd would have after a compaction at that revision and a defragmentation. No etcd is needed, and the source file is not
 * changed.
 */
import { open, stat } from 'node:fs/promises';
import { SyncBehind } from '../../file-io/sync-behind.ts';
import { createWriteThrottle } from '../restore/written-rows.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { readStoreRevisions, ROW_BUCKET, type StoreRevisions } from '../../formats/mvcc/store-info.ts';
import { markSupersededRows, type SupersededRows } from '../../formats/mvcc/superseded-rows.ts';
import { copyOtherBuckets } from '../../formats/mvcc/copy-buckets.ts';
import { copyRows } from './copy-rows.ts';
import { NewFile } from './new-file.ts';
import { PhaseProgress } from '../../file-io/phase-progress.ts';
import { appendSnapshotHash, checkSnapshotHash } from './snapshot-hash.ts';

/** Size of the page cache. Pages are read almost in file order, so a larger cache would not help. */
const CACHE_BYTES = 2 * 1024 * 1024;

/** The phases of a compaction, in order. The phase `hash` runs only for a snapshot file. */
export type CompactPhase = 'scan' | 'rows' | 'buckets' | 'hash';

export interface CompactStoreOptions {
  /** The revision to compact at; default: the file's last one. The keys that exist at this revision are kept, with all later changes. */
  revision?: Revision | undefined;
  /** Keeps all rows, and only reclaims the space of free and half-full pages. It cannot be combined with `revision`. */
  keepHistory?: boolean | undefined;
  /** Accept a snapshot whose trailing SHA-256 is wrong. */
  skipHashCheck?: boolean | undefined;
  /** Set if the source is an overlay. All other pages are read from `lower`. */
  lower?: LowerFile | undefined;
  signal?: AbortSignal | undefined;
  /** Reports how many bytes of the source the phase has processed. */
  onProgress?: ((phase: CompactPhase, bytesDone: number, bytesTotal: number) => void) | undefined;
}

/** Starts the progress reports of a phase. The phase awaits `settle` regularly, so that background writes can catch up. */
type BeginPhase = (phase: CompactPhase, settle?: () => Promise<void>) => PhaseProgress;

export interface CompactStoreReport {
  /** The last revision in the file. A compaction does not change it. */
  revision: Revision;
  /** The compact revision, or -1 if the database was never compacted. */
  compactRevision: Revision;
  rowsKept: number;
  rowsDropped: number;
  /**
   * The CRC-32C of the bucket name `key` and the copied rows, as they were read from the source file. If the compaction is at the file's
   * last revision, this value equals etcd's HashKV for the source file.
   */
  hash: number;
  sourceBytes: number;
  targetBytes: number;
  /** True if the source is a snapshot file. The target then also ends with etcd's SHA-256. */
  hasSnapshotHash: boolean;
}

/**
 * Writes a compacted and defragmented copy of a database file. The target file appears only when it is complete and synced to disk. The
 * source is scanned twice, which needs 30 MB of memory plus 32 bytes for each user key.
 *
 * A tombstone at the compact revision is dropped, as in etcd before 3.4.34 and 3.5.16. Newer etcd versions keep that tombstone, but the
 * HashKV result and the current revision are the same either way. Source of the rule: etcd server/storage/mvcc/kvstore_compaction.go.
 *
 * @throws EtcdOpsError ETCD_COMPACTED below the source's compact revision, REVISION_NOT_RESTORABLE above its last one, TARGET_OCCUPIED,
 * SNAPSHOT_HASH_MISMATCH, BOLT_DAMAGED, MVCC_DAMAGED, DISK_FAILED, CANCELLED, USAGE.
 */
export async function compactStore(
  sourcePath: string,
  targetPath: string,
  options: CompactStoreOptions = {},
): Promise<CompactStoreReport> {
  using source = BoltFile.open(sourcePath, { cacheBytes: CACHE_BYTES, lower: options.lower });
  const revisions = readStoreRevisions(source);
  const compactRevision = chooseCompactRevision(source.path, revisions, options);
  await using target = await NewFile.create(targetPath);
  const begin: BeginPhase = (phase, settle) =>
    new PhaseProgress({
      signal: options.signal,
      settle,
      onBytes: (done) => options.onProgress?.(phase, Math.min(done, source.fileBytes), source.fileBytes),
    });
  const isSnapshot = source.trailerBytes > 0;
  const stopCheck = new AbortController();
  const signal = options.signal === undefined ? stopCheck.signal : AbortSignal.any([options.signal, stopCheck.signal]);
  // The source's hash is checked in the background, while the copy is written.
  const hashCheck = isSnapshot && options.skipHashCheck !== true ? checkSnapshotHash(source, signal) : undefined;
  try {
    const dropped = compactRevision === undefined ? undefined : await findDropped(source, compactRevision, begin);
    // A snapshot is not synced on commit, because its hash is still to be appended.
    const counts = await writeTarget(target.workPath, { source, compactRevision, dropped, begin, sync: !isSnapshot });
    if (isSnapshot) await appendSnapshotHash(target.workPath, begin('hash'));
    await hashCheck?.settle();
    await target.publish();
    return {
      revision: revisions.revision,
      compactRevision: compactRevision ?? revisions.compactRevision,
      ...counts,
      sourceBytes: source.fileBytes + source.trailerBytes,
      targetBytes: (await stat(targetPath)).size,
      hasSnapshotHash: isSnapshot,
    };
  } finally {
    stopCheck.abort();
  }
}

/** Returns the revision to compact at, or undefined if all history is kept. */
function chooseCompactRevision(
  path: string,
  store: StoreRevisions,
  options: CompactStoreOptions,
): Revision | undefined {
  const { revision, keepHistory = false } = options;
  if (keepHistory && revision !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'A compaction revision cannot be combined with the option to keep all history',
        zh: '指定压缩 revision 与保留历史只能二选一',
      },
    });
  }
  if (keepHistory) return undefined;
  if (revision === undefined) return store.revision;
  if (!Number.isSafeInteger(revision) || revision < 1) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `The compaction revision must be a positive integer, but it is ${revision}`,
        zh: `压缩 revision ${revision} 不是正整数`,
      },
    });
  }
  if (revision < store.compactRevision) {
    throw new EtcdOpsError('ETCD_COMPACTED', {
      message: `${path} is already compacted at revision ${store.compactRevision}, so it cannot be compacted at ${revision}`,
    });
  }
  if (revision > store.revision) {
    throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
      message: `${path}: revision ${revision} is higher than the last revision in the file, ${store.revision}`,
    });
  }
  return revision;
}

async function findDropped(source: BoltFile, revision: Revision, begin: BeginPhase): Promise<SupersededRows> {
  const range = { compactRevision: revision, revision };
  return (await markSupersededRows(source.bucket(ROW_BUCKET)!, range, begin('scan'))).superseded;
}

async function writeTarget(
  path: string,
  work: {
    source: BoltFile;
    compactRevision: Revision | undefined;
    dropped: SupersededRows | undefined;
    begin: BeginPhase;
    /** Sync the file to disk on commit. */
    sync: boolean;
  },
): Promise<{ rowsKept: number; rowsDropped: number; hash: number }> {
  const { source, compactRevision, dropped, begin } = work;
  using writer = BoltWriter.create(path, { pageSize: source.pageSize, writeBehind: true });
  await using file = await open(path, 'r+');
  await using syncing = new SyncBehind(file);
  const settle = createWriteThrottle(writer, syncing);
  const edge = writer.rightEdge(ROW_BUCKET);
  const counts = await copyRows(source, edge, dropped, begin('rows', settle));
  edge.finish();
  await copyOtherBuckets(source, writer, compactRevision, begin('buckets', settle));
  await syncing.finish();
  await writer.commitAsync({ sync: work.sync });
  return counts;
}
