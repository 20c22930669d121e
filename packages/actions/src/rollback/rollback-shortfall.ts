import type { EtcdOpsError } from '@etcd-ops/core';
import { incomplete, missingOf } from '../undelete/missing-keys.ts';
import type { RollbackResult } from './rollback-result.ts';

/** Returns the keys and names that are not as they were at the moment, although that was asked for. */
export function unequalOf({ changes, remaining = [], ...result }: RollbackResult): string[] {
  const returns = changes.flatMap(({ action, ...change }) => (action === 'delete' ? [] : [{ ...change, action }]));
  return [...missingOf({ ...result, returns }), ...remaining.map(({ key }) => key)];
}

/** Returns the failure with which a run ends if something is not as it was at the moment. */
export function rollbackShortfall(result: RollbackResult): EtcdOpsError | undefined {
  return incomplete(unequalOf(result), 'ROLLBACK_INCOMPLETE');
}
