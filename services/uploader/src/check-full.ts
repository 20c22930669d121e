import {
  BoltFile,
  checkBoltFile,
  digestFits,
  digestOfRevision,
  EtcdOpsError,
  readBack,
  readStoreInfo,
  type Revision,
  type RunChecksums,
  type StoreInfo,
} from '@etcd-ops/core';
import type { HistoryAnchor } from './anchor.ts';

export interface FullCheckOptions {
  path: string;
  /** Checksums of the bytes as etcd sent them. If given, the file on disk is compared with them, too. */
  runs: RunChecksums | undefined;
  cluster: string;
  /** The last revision that was backed up, with a digest of its rows. A snapshot with other rows there is of a forked history. */
  anchor: HistoryAnchor | undefined;
  /** Revision of a linearizable read on the same member just before the snapshot. */
  headRevision: Revision;
  clusterId: bigint;
  /** The member could not prove that it is up to date: the snapshot may end before the expected history does. */
  stale: boolean;
  signal: AbortSignal;
}

export interface CheckedFull {
  info: StoreInfo;
  /** It is true if the file's rows of the last captured revision were compared with the recorded ones. */
  compared: boolean;
}

/**
 * Proves that a spooled snapshot is an intact database, new enough, and part of the history under which it will be stored.
 * @throws EtcdOpsError SPOOL_DAMAGED, BOLT_DAMAGED, MVCC_DAMAGED, SNAPSHOT_INCOMPLETE (too old: take it again), CLUSTER_FORKED.
 */
export async function checkFull({
  path,
  runs,
  cluster,
  anchor,
  headRevision,
  clusterId,
  stale,
  signal,
}: FullCheckOptions): Promise<CheckedFull> {
  if (anchor?.clusterId !== undefined && anchor.clusterId !== clusterId) {
    throw forked(cluster, anchor, `its id is ${clusterId.toString(16)} and was ${anchor.clusterId.toString(16)}`);
  }
  await readBack({ path, runs, signal }, (file) => checkBoltFile(file, { signal }));
  using file = BoltFile.open(path);
  const info = readStoreInfo(file);
  if (info.revision < headRevision) {
    throw new EtcdOpsError('SNAPSHOT_INCOMPLETE', {
      message: `The snapshot of ${cluster} ends at revision ${info.revision} although ${headRevision} was read before`,
    });
  }
  if (anchor === undefined) return { info, compared: false };
  if (info.revision < anchor.revision) {
    if (stale) return { info, compared: false };
    throw forked(cluster, anchor, `it ends at revision ${info.revision}`);
  }
  return { info, compared: assertContainsAnchor(file, info, cluster, anchor) };
}

/**
 * Also compares the rows captured while the snapshot was being transferred, as far as the file reaches: a cluster that was restored
 * meanwhile may share the revision that was known before.
 * @throws EtcdOpsError CLUSTER_FORKED
 */
export function checkFullAgain(
  path: string,
  { info }: CheckedFull,
  { cluster, before, now }: { cluster: string; before: HistoryAnchor; now: HistoryAnchor },
): void {
  if (now.revision <= before.revision || now.revision > info.revision) return;
  using file = BoltFile.open(path);
  assertContainsAnchor(file, info, cluster, now);
}

/** Returns true when there was a digest to compare. */
function assertContainsAnchor(file: BoltFile, info: StoreInfo, cluster: string, anchor: HistoryAnchor): boolean {
  // Rows at or below the compaction revision may be missing.
  if (anchor.digest === null || info.compactRevision >= anchor.revision) return false;
  const found = digestOfRevision(file, anchor.revision);
  if (found === null) throw forked(cluster, anchor, 'it has no rows of that revision');
  if (!digestFits(anchor.digest, found.digest)) throw forked(cluster, anchor, 'its rows of that revision differ');
  return true;
}

export function forked(cluster: string, anchor: HistoryAnchor, evidence: string): EtcdOpsError {
  return new EtcdOpsError('CLUSTER_FORKED', {
    message: `${cluster} does not continue from revision ${anchor.revision} of timeline ${anchor.timeline}: ${evidence}. The full snapshot was not stored`,
    remedy: {
      en: 'The watcher begins a new timeline and asks for a full snapshot of it; no action is needed.',
      zh: 'watcher 会开始新的时间线并为其请求全量快照；无需任何操作。',
    },
  });
}
