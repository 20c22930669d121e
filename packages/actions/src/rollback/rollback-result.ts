import { rollbackReportShape } from '@etcd-ops/bus';
import { z } from 'zod';
import type { EtcdOpsError } from '@etcd-ops/core';
import { objectShape, undeleteResultSchema } from '../undelete/undelete-result.ts';
import { missingKeys, undoFailure } from '../undelete/missing-keys.ts';

const { timeline, present, leftOut, changedMeanwhile, refused, withoutManagers } = undeleteResultSchema.shape;

/**
 * The result of a rollback: the planned changes and, after writing, the outcome. It has the fields of the restorer service's NATS response,
 * plus the names of the Kubernetes objects.
 */
export const rollbackResultSchema = z.object({
  revision: z.int().describe('the revision to roll back to'),
  timeline,
  ...rollbackReportShape,
  changes: z
    .array(rollbackReportShape.changes.element.extend(objectShape))
    .describe('the changes, in the order in which they are written'),
  present,
  leftOut,
  changedMeanwhile,
  refused,
  withoutManagers,
});
export type RollbackResult = z.infer<typeof rollbackResultSchema>;
export type RollbackChange = RollbackResult['changes'][number];
export type UndoPoint = NonNullable<RollbackResult['undo']>;

/** Returns the keys and names that should have been rolled back, but were not. */
export function keysNotRolledBack({ changes, remaining = [], ...result }: RollbackResult): string[] {
  // Of the planned writes, only those with a guessed TTL count as missing.
  const returns = changes
    .filter(({ guessedTtlSeconds }) => guessedTtlSeconds !== undefined)
    .flatMap(({ action, ...change }) => (action === 'delete' ? [] : [{ ...change, action }]));
  return [...missingKeys({ ...result, returns }), ...remaining.map(({ key }) => key)];
}

/** Returns the error for a rollback that did not revert everything that the user asked for. */
export function rollbackFailure(result: RollbackResult): EtcdOpsError | undefined {
  return undoFailure(result, keysNotRolledBack(result), 'ROLLBACK_INCOMPLETE');
}
