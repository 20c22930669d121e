import { createHash } from 'node:crypto';
import { EtcdOpsError, isEtcdOpsError, keyText } from '@etcd-ops/core';
import { keepsChanging, type GuardedKey } from './changing-keys.ts';
import type { IncompleteCode } from './missing-keys.ts';
import type { EtcdPlan } from './etcd-plan.ts';
import type { TargetCluster } from './target-cluster.ts';

/** The token that confirms a plan has 64 hex digits: a hash, followed by the cluster's revision at the time of planning. */
const HASH_DIGITS = 48;
const REVISION_DIGITS = 16;

/**
 * Returns the token that a client sends back to approve exactly this plan. The token contains a hash of the backed-up keys. The values in
 * the running cluster are not hashed, because a single key that is renewed every few seconds would then invalidate every plan. Instead, the
 * token includes the cluster's revision, so that the keys that changed after planning can be identified.
 */
export function confirmationOf(
  { request, saved, steps }: Pick<EtcdPlan, 'request' | 'saved' | 'steps'>,
  liveRevision: number,
): string {
  const { overwrite = false, orphans = false, accept = [] } = request;
  const destination = request.toPrefix ?? request.toNamespace;
  const hash = createHash('sha256').update(
    JSON.stringify([overwrite, orphans, accept, ...(destination === undefined ? [] : [destination])]),
  );
  // Each field is preceded by its length, so that different plans never hash the same bytes.
  for (const { key, value, lease } of saved.keys) {
    hash.update(`${lease} ${key.length} ${value.length} `).update(key).update(value);
  }
  for (const { action, key } of steps) if (action === 'create') hash.update(`create ${key.length} `).update(key);
  return confirmationFrom(hash.digest('hex'), liveRevision);
}

export function confirmationFrom(digest: string, liveRevision: number): string {
  return digest.slice(0, HASH_DIGITS) + liveRevision.toString(16).padStart(REVISION_DIGITS, '0');
}

/**
 * Compares a newly made plan with the plan that the user approved. The two may differ in keys that another client keeps changing. Returns
 * the steps that write such keys.
 * @throws EtcdOpsError `code` if the plans differ in any other way.
 */
export async function stepsOfBusyKeys<Step extends GuardedKey>(
  plan: { steps: readonly Step[]; confirmation: string; result: { revision: number } },
  confirmation: string,
  cluster: TargetCluster,
  code: IncompleteCode = 'UNDELETE_INCOMPLETE',
): Promise<Step[]> {
  if (plan.confirmation.slice(0, HASH_DIGITS) !== confirmation.slice(0, HASH_DIGITS)) throw planOutdated(code);
  const approvedRevision = Number.parseInt(confirmation.slice(HASH_DIGITS), 16);
  const changedSinceApproval = plan.steps.filter(({ expectedModRevision }) => expectedModRevision > approvedRevision);
  // A key that was edited only once or twice since the restored revision is not a heartbeat, so the user must see a new plan.
  for (const step of changedSinceApproval) {
    if (!(await keepsChanging(step, plan.result.revision, cluster))) throw planOutdated(code);
  }
  return changedSinceApproval;
}

/**
 * Removes from an undelete plan the keys that changed while the user was reviewing it, such as leader leases.
 * @throws EtcdOpsError UNDELETE_INCOMPLETE if the plan differs from the approved plan in any other way.
 */
export async function withoutBusyKeys(plan: EtcdPlan, confirmation: string, cluster: TargetCluster): Promise<EtcdPlan> {
  const busySteps = new Set(await stepsOfBusyKeys(plan, confirmation, cluster));
  const busyKeys = new Set([...busySteps].map(({ key }) => keyText(key)));
  const { returns, leftOut } = plan.result;
  const leftOutAsBusy = returns
    .filter(({ key }) => busyKeys.has(key))
    .map(({ key, kind, namespace, name }) => ({ key, kind, namespace, name, reason: 'busy' }));
  return {
    ...plan,
    steps: plan.steps.filter((step) => !busySteps.has(step)),
    result: {
      ...plan.result,
      returns: returns.filter(({ key }) => !busyKeys.has(key)),
      leftOut: [...leftOut, ...leftOutAsBusy],
    },
  };
}

export function planOutdated(code: IncompleteCode = 'UNDELETE_INCOMPLETE'): EtcdOpsError {
  return new EtcdOpsError(code, {
    message: {
      en: 'The cluster has changed since the plan was made, so the plan is out of date; nothing was written',
      zh: '制定计划后集群已发生变化；未写入任何内容',
    },
    remedy: { en: 'Request a new plan, and confirm it.', zh: '请重新获取计划并确认。' },
    facts: { plan: 'outdated' },
  });
}

/** Returns whether an error means that nothing was written because the approved plan is out of date. */
export function isPlanOutdated(error: unknown): error is EtcdOpsError {
  if (isEtcdOpsError(error, 'UNDELETE_INCOMPLETE')) return true;
  return isEtcdOpsError(error, 'ROLLBACK_INCOMPLETE') && error.facts['plan'] === 'outdated';
}
