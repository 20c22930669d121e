import { ACCEPTABLE } from '@etcd-ops/kubernetes/undelete';
import { z } from 'zod';
import { deletionIdSchema } from './deleted-api.ts';
import { keysShape, keyTextSchema, momentFactsSchema, pageShape, readMomentShape } from './read-api.ts';
import { digestSchema, nameSchema } from './task-base.ts';
import { undeleteReportShape } from './undelete-report.ts';

const { key: _key, ...selectionShape } = keysShape;

/** The name of a kubeconfig that restorers have; never a path. */
export const kubeTargetSchema = z.string().regex(/^[A-Za-z0-9][\w.-]{0,62}$/);

/** `etcdops.undelete`: plans which keys to undelete in the live cluster, and writes them when the plan is confirmed. */
export const undeleteRequestSchema = z.strictObject({
  cluster: nameSchema,
  keys: z.array(keyTextSchema.min(1)).min(1).max(1_000).exactOptional(),
  ...selectionShape,
  ...readMomentShape,
  /** The id of a deletion, instead of a moment. A selection then narrows it. */
  deletion: deletionIdSchema.exactOptional(),
  /** Restores the keys below this prefix instead: it replaces `prefix`, or is put before each key. */
  toPrefix: keyTextSchema.min(1).exactOptional(),
  /** Restores the objects of one namespace into this one, as new objects. */
  toNamespace: z.string().min(1).max(63).exactOptional(),
  /** Restores through the API server of the restorers' file `<name>.kubeconfig` instead of etcd. */
  kubeTarget: kubeTargetSchema.exactOptional(),
  overwrite: z.boolean().exactOptional(),
  generated: z.boolean().exactOptional(),
  orphans: z.boolean().exactOptional(),
  accept: z
    .array(z.union([z.enum(ACCEPTABLE), z.templateLiteral(['encryption-key=', z.string().min(1)])]))
    .exactOptional(),
  leasedKeys: z.enum(['renew', 'leave-out']).exactOptional(),
  leaseUnknownTtlSeconds: z.number().int().min(1).max(9_000_000_000).exactOptional(),
  /** Writes although the backups are of another cluster. */
  allowOtherCluster: z.boolean().exactOptional(),
  /** The `plan` of an earlier answer: writes it, if the cluster still gives the same plan. Without it, nothing is written. */
  write: digestSchema.unwrap().exactOptional(),
  /** Who has it written, for the audit trail, as the sender says. */
  user: z.string().min(1).max(4_096).exactOptional(),
});
export type UndeleteRequest = z.infer<typeof undeleteRequestSchema>;

export const undeleteAnswerSchema = z.object({
  read: z.literal('undelete'),
  /** These are on the first page. */
  moment: momentFactsSchema.exactOptional(),
  /** Identifies the plan, for `write`. */
  plan: digestSchema.unwrap().exactOptional(),
  /** What `kubeTarget` may name for this cluster. */
  kubeTargets: z.array(z.string()).exactOptional(),
  ...undeleteReportShape,
  ...pageShape,
  progress: pageShape.progress
    .unwrap()
    .extend({
      /** While keys are being written. */
      keysDone: z.number().int().min(0).exactOptional(),
      keysTotal: z.number().int().min(0).exactOptional(),
    })
    .exactOptional(),
});
