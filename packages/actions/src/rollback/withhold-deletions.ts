import { keyText } from '@etcd-ops/core';
import type { RollbackStep } from '@etcd-ops/undo/rollback';
import { describeKey } from '../undelete/plan-in-etcd.ts';
import type { RollbackResult } from './rollback-result.ts';

export function isObjectDeletion({ action, object }: RollbackStep): boolean {
  return action === 'delete' && object !== undefined;
}

/**
 * Returns the deletions that a rollback must skip after it failed to restore an object's old ownerReferences. Deleting that object's
 * current owner would make the garbage collector delete the object too. So all deletions of Kubernetes objects are skipped, and reported as
 * `kept`.
 * @param endangered The object whose old ownerReferences could not be written.
 */
export function withheldDeletions(
  steps: readonly RollbackStep[],
  endangered: { key: Buffer } | undefined,
): { keys: Buffer[]; leftOut: RollbackResult['leftOut'] } {
  if (endangered === undefined) return { keys: [], leftOut: [] };
  const deletions = steps.filter(isObjectDeletion);
  return {
    keys: deletions.map(({ key }) => key),
    leftOut: deletions.map((one) => ({ ...describeKey(one), reason: 'kept', detail: keyText(endangered.key) })),
  };
}
