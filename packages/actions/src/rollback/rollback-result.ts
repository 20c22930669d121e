import { rollbackReportShape } from '@etcd-ops/bus';
import { z } from 'zod';
import { objectShape, undeleteResultSchema, type UndeleteProgress } from '../undelete/undelete-result.ts';

const { timeline, present, leftOut, changedMeanwhile } = undeleteResultSchema.shape;

/** A plan, and after writing its outcome. It has the fields of the answer over NATS, with the names of objects added. */
export const rollbackResultSchema = z.object({
  revision: z.int().describe('the moment'),
  timeline,
  ...rollbackReportShape,
  changes: z.array(rollbackReportShape.changes.element.extend(objectShape)).describe('in the order of writing'),
  present,
  leftOut,
  changedMeanwhile,
});
export type RollbackResult = z.infer<typeof rollbackResultSchema>;
export type RollbackChange = RollbackResult['changes'][number];
export type UndoPoint = NonNullable<RollbackResult['undo']>;

export type RollbackProgress =
  | UndeleteProgress
  /** Nothing is written before this. */
  | { phase: 'pinned'; undo: UndoPoint }
  | { phase: 'await-deletions'; keys: number };

export type OnRollbackProgress = (progress: RollbackProgress) => void;
