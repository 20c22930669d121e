import { hostname } from 'node:os';
import {
  computeMembership,
  EtcdOpsError,
  machineId,
  type LostState,
  type RestorePlan,
  type WriterEntry,
} from '@etcd-ops/core';
import { isLoopback } from '@etcd-ops/core/addresses';
import { describeOrigin, originOf, writerOf } from '../restore/backup-origin.ts';
import type { MemberPlan } from '../restore/member-directories.ts';

export interface OwnCluster {
  /** Name of this host. */
  host: string;
  /** The cluster id that etcd derives from the given members and token. */
  configured: string;
  /** The peer URLs of all given members. */
  peerUrls?: readonly string[];
  /** See `machineId`. */
  machine?: string | undefined;
}

/**
 * Detects that two clusters were backed up under one name, so that `ensure` does not restore the wrong cluster. Returns why a timeline
 * belongs to another cluster, or undefined if there is no evidence of that. There are two kinds of evidence:
 * - The record of an earlier daemon matches this host better than the record of the newest daemon does.
 * - A daemon on another host is still backing up its local etcd.
 *
 * A different host, member name or cluster token is not evidence, because all three may change after a disaster.
 */
export function whyForeign(
  writers: readonly WriterEntry[],
  timeline: number,
  { host, configured, peerUrls = [], machine, nowMs }: OwnCluster & { nowMs: number },
): string | undefined {
  const newest = writerOf(writers, timeline);
  if (newest === undefined) return undefined;
  const { record } = newest;
  // A restore of several members changes the cluster id, so the id is no evidence against a cluster that has exactly the given members.
  const { members = [] } = record;
  const recordedUrls = members.flatMap((member) => member.peerUrls);
  const hasOurMembers = members.length > 1 && recordedUrls.toSorted().join() === peerUrls.toSorted().join();
  const ours = { host, clusterId: hasOurMembers ? undefined : configured, machine };
  // Another record fits better if it matches this host in a field in which the newest record differs. Unknown fields do not count.
  const fitsBetter = ({ record: other }: WriterEntry): boolean =>
    (['host', 'clusterId', 'machine'] as const).some(
      (by) => other[by] !== undefined && other[by] === ours[by] && record[by] !== undefined && record[by] !== ours[by],
    );
  // Only consider timelines that began before the most recent daemon started writing to the repository. If that daemon added to an existing
  // timeline instead of starting its own, it is backing up the same cluster from a new host.
  const firstTimeline = record.firstTimeline ?? timeline;
  const ownWriter = writers.find(
    (one) => one.writer !== newest.writer && one.record.timeline < firstTimeline && fitsBetter(one),
  );
  if (ownWriter !== undefined) {
    return `the backups of this host's cluster are in timeline ${ownWriter.record.timeline}, and another daemon has since started timeline ${timeline} (a separate backup history)`;
  }
  const isStillWriting = record.state === 'writes' && nowMs - newest.modifiedAtMs <= record.ttlMs;
  // Loopback endpoints mean that the other daemon backs up an etcd on its own host, which cannot be this host's etcd.
  if (isStillWriting && record.host !== host && record.endpoints.every(isLoopback)) {
    return `that cluster is still running, and the daemon on ${record.host} is backing it up`;
  }
  return undefined;
}

/**
 * Returns whether a second cluster, with different addresses, has begun to be backed up to this repository. If so, `whyForeign` decides
 * which of the two clusters the backups belong to.
 */
export function isTakeover({ before, now }: LostState, writers: readonly WriterEntry[]): boolean {
  const [earlier, later] = [before, now].map(({ timeline }) =>
    writerOf(writers, timeline)?.record.members?.flatMap(({ peerUrls }) => peerUrls),
  );
  return earlier !== undefined && later !== undefined && !earlier.some((url) => later.includes(url));
}

/** Throws BACKUP_OF_OTHERS if `whyForeign` attributes the backups to another cluster. */
export function refuseForeignBackups(
  plan: Pick<RestorePlan, 'timeline' | 'full' | 'latestObservedMs'>,
  writers: readonly WriterEntry[],
  { initialCluster, token, members }: Pick<MemberPlan, 'initialCluster' | 'token' | 'members'>,
): void {
  const configured = computeMembership(initialCluster, token).clusterId.toString(16);
  const reason = whyForeign(writers, plan.timeline, {
    host: hostname(),
    configured,
    peerUrls: initialCluster.flatMap(({ peerUrls }) => peerUrls),
    machine: machineId(),
    nowMs: Date.now(),
  });
  if (reason === undefined) return;
  const path = members[0]?.dataDir;
  throw new EtcdOpsError('BACKUP_OF_OTHERS', {
    message: `${path}: the newest backups belong to ${describeOrigin(originOf(plan, writers))}; ${reason}`,
    facts: { path, continueWith: '--allow-other-cluster' },
  });
}
