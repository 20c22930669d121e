import { isEtcdOpsError, orError } from '@etcd-ops/core';
import type { EtcdAccess, EtcdCluster } from '@etcd-ops/etcd-client';
import { GIVE_ENDPOINTS } from './advice.ts';
import { assessCluster } from './assess-cluster.ts';
import type { Assessment } from './assessment.ts';
import type { Side } from './member-facts.ts';
import { splitRefusal, wayOutOf } from './require-facts.ts';
import { readMembers, type HashMode } from './read-members.ts';
import { describeSplit } from './split-advice.ts';
import { AdvisedError } from './way-out.ts';

/** The timeout after which a member is left out of the comparison, so that a slow member does not delay every backup. */
const READ_TIMEOUT_MS = 2_000;

/** The members that are safe to back up from. It is used if some other members are unsafe. */
export interface BackupMembers {
  endpoints: string[];
  /** How the excluded members differ. */
  reason: string;
}

/**
 * Chooses the members to back up from, so that no backup comes from a diverged member. If the members hold different data, it returns the
 * majority's endpoints. In a split brain, it returns the endpoints of the side that was being backed up. In all other cases it returns
 * undefined. That includes an unreachable cluster, because the backup itself reports that error.
 * @param options.captured The last revision that a watcher has captured.
 * @throws EtcdOpsError as `soundEndpoints`; ETCD_WRONG_CLUSTER in a split brain, unless a watcher follows one side.
 */
export async function chooseBackupMembers(
  source: EtcdAccess | EtcdCluster,
  { captured, ...options }: { hash: HashMode; signal: AbortSignal; captured?: number | undefined },
): Promise<BackupMembers | undefined> {
  const reading = {
    ...options,
    timeoutMs: READ_TIMEOUT_MS,
    electionMs: 0,
    quotas: false,
    isMajorityEnough: true,
  } as const;
  const facts = await orError(async () => await readMembers(source, { ...reading, split: 'sides' }));
  if (isEtcdOpsError(facts)) return undefined;
  if (facts.sides !== undefined) return capturedSide(facts.sides, captured);
  const cluster = assessCluster(facts);
  const endpoints = soundEndpoints(cluster);
  return endpoints && { endpoints, reason: cluster.equal.reason.en };
}

/**
 * In a split brain, guesses which of the sides was being backed up. Among the sides that have reached the last captured revision, it
 * chooses the one with the lowest revision. A wrong guess is detected later, when the snapshot's edge proof fails.
 */
function capturedSide(sides: readonly Side[], captured = Infinity): BackupMembers {
  // Without a captured revision, no side qualifies.
  const [side] = sides.filter(({ revision }) => revision >= captured).toSorted((a, b) => a.revision - b.revision);
  if (side === undefined) throw splitRefusal(sides);
  const endpoints = side.members.flatMap(({ endpoint, isLearner }) => (isLearner ? [] : (endpoint ?? [])));
  return { endpoints, reason: describeSplit(sides).en };
}

/**
 * If the members hold different data, returns the endpoints that are safe to back up from. Otherwise returns undefined.
 * @throws EtcdOpsError PROOF_FAILED if there is no majority, or no endpoint that leads only to members of the majority.
 */
export function soundEndpoints(cluster: Assessment): string[] | undefined {
  const { equal, majority } = cluster;
  if (equal.value !== 'no') return undefined;
  const endpoints = majority.flatMap(({ endpoint, status, isLearner, isShared }) =>
    status !== undefined && !isLearner && isShared !== true ? [endpoint!] : [],
  );
  if (endpoints.length > 0) return endpoints;
  throw new AdvisedError('PROOF_FAILED', {
    message: {
      en: `No backup is taken, because the members hold different data: ${equal.reason.en}`,
      zh: `各成员的数据不一致，因此未做备份：${equal.reason.zh}`,
    },
    wayOut: majority.length === 0 ? wayOutOf(cluster, 'members-differ') : { manual: GIVE_ENDPOINTS },
  });
}
