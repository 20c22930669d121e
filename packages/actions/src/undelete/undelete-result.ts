import { undeleteReportShape } from '@etcd-ops/bus';
import { z } from 'zod';

export const objectShape = {
  kind: z.string().optional().describe('of a Kubernetes object'),
  namespace: z.string().optional(),
  name: z.string().optional(),
};

const { returns, leftOut, changedMeanwhile: _, ...rest } = undeleteReportShape;

/** A plan, and after writing its outcome. It has the fields of the answer over NATS, with the names of objects added. */
export const undeleteResultSchema = z.object({
  revision: z.int().describe('the moment; the newest one if keys come from several'),
  timeline: z.int().optional(),
  ...rest,
  present: rest.present.unwrap().describe('number of keys that exist unchanged'),
  returns: z.array(returns.element.extend(objectShape)).describe('keys to write, in this order'),
  leftOut: z.array(leftOut.element.extend(objectShape)),
  changedMeanwhile: z
    .array(z.string())
    .exactOptional()
    .describe('changed by another writer after the plan, and left alone'),
});
export type UndeleteResult = z.infer<typeof undeleteResultSchema>;
export type ReportedDeletion = NonNullable<UndeleteResult['deletions']>[number];
export type VanishedKey = NonNullable<UndeleteResult['vanished']>[number];

export type UndeleteProgress =
  /** The cluster has deleted keys that the backups do not show yet. */
  | { phase: 'await-backups' }
  | { phase: 'await-namespaces'; namespaces: readonly string[] }
  /** Kubernetes' garbage collector has to learn of a restored kind. */
  | { phase: 'await-collector' }
  | { phase: 'write'; keysDone: number; keysTotal: number; bytesDone: number; bytesTotal: number }
  | { phase: 'read-back' };

export type OnUndeleteProgress = (progress: UndeleteProgress) => void;
