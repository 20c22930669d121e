import { isEtcdOpsError } from '@etcd-ops/core';
import type { EtcdAccess, EtcdCluster } from '@etcd-ops/etcd-client';
import { GIVE_ENDPOINTS } from './advice.ts';
import { orError } from './ask-endpoint.ts';
import { assessCluster } from './assess-cluster.ts';
import type { Assessment } from './assessment.ts';
import { wayOutOf } from './need-facts.ts';
import { readMembers, type HashMode } from './read-members.ts';
import { Refusal } from './way-out.ts';

/** A member that is slower than this is left out of the comparison: it must not delay every backup. */
const LOOK_MS = 2_000;

export interface SoundMembers {
  endpoints: string[];
  /** How the others differ. */
  reason: string;
}

/**
 * Compares the members before a backup. Returns undefined unless they differ: the backup itself reports a cluster that does not answer.
 * @throws EtcdOpsError as `soundEndpoints`.
 */
export async function soundMembersForBackup(
  source: EtcdAccess | EtcdCluster,
  options: { hash: HashMode; signal: AbortSignal },
): Promise<SoundMembers | undefined> {
  const look = { ...options, timeoutMs: LOOK_MS, electionMs: 0, quotas: false, isMajorityEnough: true } as const;
  const facts = await orError(async () => await readMembers(source, look));
  if (isEtcdOpsError(facts)) return undefined;
  const cluster = assessCluster(facts);
  const endpoints = soundEndpoints(cluster);
  return endpoints && { endpoints, reason: cluster.equal.reason.en };
}

/**
 * Returns the endpoints from which a backup may be taken if members differ, else undefined.
 * @throws EtcdOpsError PROOF_FAILED when there is no majority, or no address that leads only to it.
 */
export function soundEndpoints(cluster: Assessment): string[] | undefined {
  const { equal, majority } = cluster;
  if (equal.value !== 'no') return undefined;
  const endpoints = majority.flatMap(({ endpoint, status, isLearner, isShared }) =>
    status !== undefined && !isLearner && isShared !== true ? [endpoint!] : [],
  );
  if (endpoints.length > 0) return endpoints;
  throw new Refusal('PROOF_FAILED', {
    message: {
      en: `No backup is taken, because the members hold different data: ${equal.reason.en}`,
      zh: `各成员的数据不一致，因此未做备份：${equal.reason.zh}`,
    },
    wayOut: majority.length === 0 ? wayOutOf(cluster, 'members-differ') : { manual: GIVE_ENDPOINTS },
  });
}
