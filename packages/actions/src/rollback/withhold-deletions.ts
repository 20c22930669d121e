import { keyText } from '@etcd-ops/core';
import type { RollbackStep } from '@etcd-ops/undo/rollback';
import { describeKey } from '../undelete/plan-in-etcd.ts';
import type { RollbackResult } from './rollback-result.ts';

export function isObjectDeletion({ action, object }: RollbackStep): boolean {
  return action === 'delete' && object !== undefined;
}

/**
 * Returns the deletions that must not be written, because the garbage collector would take an object along that still has its new owner.
 * @param endangered An object that was to get its old owners, and was not written.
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
