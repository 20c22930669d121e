import { rollbackReportShape } from '@etcd-ops/bus';
import { z } from 'zod';
import type { EtcdOpsError } from '@etcd-ops/core';
import { objectShape, undeleteResultSchema } from '../undelete/undelete-result.ts';
import { missingKeys, undoFailure } from '../undelete/missing-keys.ts';

const { timeline, present, leftOut, changedMeanwhile, refused, withoutManagers } = undeleteResultSchema.shape;

/** A plan, and after writing its outcome. It has the fields of the answer over NATS, with the names of objects added. */
export const rollbackResultSchema = z.object({
  revision: z.int().describe('the moment'),
  timeline,
  ...rollbackReportShape,
  changes: z.array(rollbackReportShape.changes.element.extend(objectShape)).describe('in the order of writing'),
  present,
  leftOut,
  changedMeanwhile,
  refused,
  withoutManagers,
});
export type RollbackResult = z.infer<typeof rollbackResultSchema>;
export type RollbackChange = RollbackResult['changes'][number];
export type UndoPoint = NonNullable<RollbackResult['undo']>;

/** Returns the keys and names that should be as they were at the moment, and are not. */
export function keysNotRolledBack({ changes, remaining = [], ...result }: RollbackResult): string[] {
  const returns = changes.flatMap(({ action, ...change }) => (action === 'delete' ? [] : [{ ...change, action }]));
  return [...missingKeys({ ...result, returns }), ...remaining.map(({ key }) => key)];
}

/** Returns the failure with which a run ends if something is not as it was at the moment. */
export function rollbackFailure(result: RollbackResult): EtcdOpsError | undefined {
  return undoFailure(result, keysNotRolledBack(result), 'ROLLBACK_INCOMPLETE');
}
