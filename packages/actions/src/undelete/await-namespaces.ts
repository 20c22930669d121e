import { systemClock } from '@etcd-ops/core';
import type { OnUndeleteProgress, UndeleteResult } from './undelete-result.ts';

/** Polling interval for a namespace that is being deleted. */
const NAMESPACE_PERIOD_MS = 2_000;

/** Plans again until terminating namespaces are gone, because they would delete what is written. Returns the last plan after `waitMs`. */
export async function withoutTerminating<Plan extends { result: Pick<UndeleteResult, 'terminating'> }>(
  planNow: () => Promise<Plan>,
  { waitMs, signal, onProgress }: { waitMs: number; signal: AbortSignal; onProgress: OnUndeleteProgress },
): Promise<Plan> {
  const endsMs = Date.now() + waitMs;
  let plan = await planNow();
  const namespaces = plan.result.terminating;
  if (namespaces !== undefined && waitMs > 0) onProgress({ phase: 'await-namespaces', namespaces });
  while (plan.result.terminating !== undefined && Date.now() < endsMs) {
    await systemClock.sleep(NAMESPACE_PERIOD_MS, signal);
    plan = await planNow();
  }
  return plan;
}

/**
 * Whether a plan that waits for a namespace undoes an earlier deletion than that of the namespace. The selected objects had not gone yet
 * when it was made, so their newest deletion must be searched again afterwards.
 */
export function predatesNamespace({ terminating = [], deletions = [] }: UndeleteResult): boolean {
  const isOfNamespace = (key: string): boolean => terminating.some((name) => key.endsWith(`/namespaces/${name}`));
  return terminating.length > 0 && deletions.some(({ firstKey }) => !isOfNamespace(firstKey));
}
