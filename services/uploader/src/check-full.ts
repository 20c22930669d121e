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
  /** Checksums of the bytes that etcd sent. If they are given, the file on disk is also verified against them. */
  runs: RunChecksums | undefined;
  cluster: string;
  /** The last backed-up revision and its digest. If the snapshot has different changes at that revision, its history has diverged. */
  anchor: HistoryAnchor | undefined;
  /** The revision that a linearizable read on the same member returned just before the snapshot. */
  headRevision: Revision;
  clusterId: bigint;
  /** True if the member could not confirm that it is up to date. The snapshot may then end before the last captured revision. */
  stale: boolean;
  signal: AbortSignal;
}

export interface CheckedFull {
  info: StoreInfo;
  /** True if the snapshot's changes at the last captured revision were compared with the digest that was recorded for that revision. */
  compared: boolean;
}

/**
 * Verifies that a downloaded snapshot is an intact database, and is recent enough. Also verifies that it belongs to the timeline under
 * which it will be uploaded.
 * @throws EtcdOpsError SPOOL_DAMAGED, BOLT_DAMAGED, MVCC_DAMAGED, SNAPSHOT_INCOMPLETE (the snapshot is too old and must be taken again),
 * CLUSTER_FORKED.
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
    throw forked(
      cluster,
      anchor,
      `The cluster id has changed from ${anchor.clusterId.toString(16)} to ${clusterId.toString(16)}`,
    );
  }
  // Read the file back from the disk, and check the structure of its pages.
  await readBack({ path, runs, signal }, (file) => checkBoltFile(file, { signal }));
  using file = BoltFile.open(path);
  const info = readStoreInfo(file);
  if (info.revision < headRevision) {
    throw new EtcdOpsError('SNAPSHOT_INCOMPLETE', {
      message: `The snapshot of ${cluster} ends at revision ${info.revision}, although etcd had already reached revision ${headRevision}`,
    });
  }
  if (anchor === undefined) return { info, compared: false };
  if (info.revision < anchor.revision) {
    if (stale) return { info, compared: false };
    throw forked(cluster, anchor, `The new full snapshot ends at revision ${info.revision}`);
  }
  return { info, compared: assertContainsAnchor(file, info, cluster, anchor) };
}

/**
 * Compares the snapshot with the changes that were captured during its download, up to the snapshot's revision. `checkFull` alone is not
 * enough, because it compares a revision from before the download. If the cluster was restored during the download, that revision may still
 * match.
 * @throws EtcdOpsError CLUSTER_FORKED
 */
export function checkFullAgain(
  path: string,
  { info }: CheckedFull,
  { cluster, before, now }: { cluster: string; before: HistoryAnchor; now: HistoryAnchor },
): void {
  // There is nothing new to compare if no revision was captured meanwhile, or if the snapshot does not have that revision.
  if (now.revision <= before.revision || now.revision > info.revision) return;
  using file = BoltFile.open(path);
  assertContainsAnchor(file, info, cluster, now);
}

/** Checks that the snapshot has the same changes at the anchor as the backups. Returns false if no comparison was possible. */
function assertContainsAnchor(file: BoltFile, info: StoreInfo, cluster: string, anchor: HistoryAnchor): boolean {
  // No comparison is possible at or below the compact revision, because compaction may have removed some of the revision's changes.
  if (anchor.digest === null || info.compactRevision >= anchor.revision) return false;
  const found = digestOfRevision(file, anchor.revision);
  if (found === null) {
    throw forked(cluster, anchor, `The new full snapshot does not contain revision ${anchor.revision}`);
  }
  if (!digestFits(anchor.digest, found.digest)) {
    throw forked(
      cluster,
      anchor,
      `At revision ${anchor.revision}, the new full snapshot has different changes than the backups`,
    );
  }
  return true;
}

export function forked(cluster: string, anchor: HistoryAnchor, evidence: string): EtcdOpsError {
  return new EtcdOpsError('CLUSTER_FORKED', {
    message: `The history of ${cluster} has diverged from its backups, and does not continue from revision ${anchor.revision} of timeline ${anchor.timeline}. ${evidence}. The full snapshot was not uploaded`,
    remedy: {
      en: 'This is expected after a restore. The next backup begins a new backup history (timeline).',
      zh: '恢复之后出现此情况属于正常。下一次备份会开始新的时间线。',
    },
  });
}
