import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, orError, responseTimeout } from '@etcd-ops/core';
import { compareHistory, EtcdMember } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import type { Assessment } from '../members/assessment.ts';
import type { BackupFacts } from './backup-facts.ts';

const TIMEOUT_MS = 3_000;
/**
 * The comparison is skipped if the backups are more than this many revisions behind etcd. It needs a watch from the last backed-up
 * revision, and a watch from further back would slow down writes to etcd.
 */
const BACKLOG_MAX = 10_000;

/** How the newest backup compares with the running etcd. `ahead` is the number of revisions by which etcd is ahead of the backup. */
export interface ChainComparison {
  rows: 'same' | 'other' | 'unknown';
  ahead: number;
}

/**
 * Checks that the running etcd has the same history as the backups, by comparing the rows of the newest backed-up revision. Comparing
 * cluster ids is not enough, because a clone has the same ids. Returns undefined if there are no backups, if etcd does not respond, or in a
 * split brain.
 */
export async function compareChain(
  spec: ClusterSpec,
  members: Assessment | undefined,
  backups: BackupFacts | EtcdOpsError | undefined,
): Promise<ChainComparison | undefined> {
  const chain = backups instanceof EtcdOpsError ? undefined : backups?.chain;
  const asked = members === undefined ? [] : [...members.facts.members, ...members.facts.endpoints];
  const endpoint = asked.find(({ readRevision }) => readRevision !== undefined)?.endpoint;
  if (chain === undefined || endpoint === undefined || members?.facts.sides !== undefined) return undefined;
  const compared = await orError(async (): Promise<ChainComparison> => {
    using member = new EtcdMember(endpoint, etcdAccess(spec));
    const call = { timeoutMs: TIMEOUT_MS, signal: responseTimeout(3 * TIMEOUT_MS) };
    // The read is linearizable and follows the listing of the store. So if the backups are from this cluster, even a lagging member has
    // reached every backed-up revision.
    const ahead = (await member.linearizableRead(call)).revision - chain.revision;
    if (ahead < 0 || ahead > BACKLOG_MAX) return { rows: ahead < 0 ? 'other' : 'unknown', ahead };
    const rows = await compareHistory(member, chain, call);
    // Revision 1 has no events, so revision 2 has no predecessor to check.
    if (rows !== 'other' || chain.revision <= 2) return { rows, ahead };
    // A compaction at this revision may have removed some of the revision's changes from etcd, which would explain a difference. To detect
    // such a compaction, check whether the previous revision is still readable.
    const previous = await compareHistory(member, { ...chain, revision: chain.revision - 1 }, call);
    return { rows: previous === 'unknown' ? previous : rows, ahead };
  });
  return compared instanceof EtcdOpsError ? undefined : compared;
}
