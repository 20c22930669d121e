import { ACCEPTABLE } from '@etcd-ops/undo/undelete';
import { z } from 'zod';
import { keysShape, keyTextSchema, momentFactsSchema, pageShape, readMomentShape } from './read-api.ts';
import { digestSchema, isoTimeSchema, nameSchema } from '../tasks/task-base.ts';
import { undeleteReportShape } from '../undelete-report.ts';

const { key: _key, ...selectionShape } = keysShape;

/** The name of a kubeconfig that restorers have; never a path. */
export const kubeTargetSchema = z.string().regex(/^[A-Za-z0-9][\w.-]{0,62}$/);

/** Selects the keys of an undelete or a rollback. */
export const undoSelectionShape = {
  keys: z.array(keyTextSchema.min(1)).min(1).max(1_000).exactOptional(),
  ...selectionShape,
};

const riskSchema = z.union([z.enum(ACCEPTABLE), z.templateLiteral(['encryption-key=', z.string().min(1)])]);

/** The options that undelete and rollback share. */
export const undoOptionsShape = {
  generated: z.boolean().exactOptional().describe('Includes what controllers recreate.'),
  orphans: z.boolean().exactOptional().describe('Writes objects whose owner is gone without their ownerReferences.'),
  cancelDeletion: z
    .boolean()
    .exactOptional()
    .describe('Takes claims and volumes out of a deletion that is only pending.'),
  accept: z
    // The template makes one pattern of the union, because a CustomResourceDefinition cannot have alternatives.
    .array(z.templateLiteral([riskSchema]))
    .exactOptional()
    .describe('Writes despite these risks: `encryption-key=<name>`, `api-version` or `address`.'),
  leasedKeys: z
    .enum(['renew', 'leave-out'])
    .exactOptional()
    .describe(
      'Keys that had a lease get a new one, which is the default, or are left out. Only an explicit `renew` lets a rollback take a key from another live lease.',
    ),
  leaseUnknownTtlSeconds: z
    .int()
    .min(1)
    .max(9_000_000_000)
    .exactOptional()
    .describe('The TTL of a lease whose own TTL is in no backup.'),
  allowOtherCluster: z.boolean().exactOptional().describe('Writes although the backups are of another cluster.'),
};

/** The options of an undelete, named like its flags. The command, NATS, HTTP and the operator's tasks all take them from here. */
export const undeleteOptionsShape = {
  toPrefix: keyTextSchema
    .min(1)
    .exactOptional()
    .describe('Restores below this prefix, which replaces the selected one or is put before each key.'),
  toNamespace: z
    .string()
    .min(1)
    .max(63)
    .exactOptional()
    .describe('Restores the objects of one namespace into this one, as new objects.'),
  kubeTarget: kubeTargetSchema
    .exactOptional()
    .describe(
      'Restores through the API server of this name, which the restorers or the console have, instead of etcd.',
    ),
  overwrite: z.boolean().exactOptional().describe('Also reverts keys that exist with another value.'),
  ...undoOptionsShape,
};
export type UndeleteRequestOptions = z.infer<z.ZodObject<typeof undeleteOptionsShape>>;

/** Names deletions instead of a moment. A selection then narrows them. */
export const deletionsShape = {
  deletion: z
    .string()
    .min(1)
    .max(4_096)
    .exactOptional()
    .describe(
      'Undoes the deletion or accident with this id, or several whose ids are separated by commas. A selection narrows them.',
    ),
  since: isoTimeSchema.exactOptional().describe('Undoes all deletions from this time on, except routine ones.'),
};

/** A special value for `write`. It only protects the endangered volumes, which is safe even if the plan has changed. */
export const ONLY_VOLUMES = '0'.repeat(64);

/** The fields with which a client confirms a plan, so that it is applied. */
export const writeShape = {
  /** The `plan` of an earlier answer: writes it, if the cluster still gives the same plan. Without it, nothing is written. */
  write: digestSchema.unwrap().exactOptional(),
  /** Plans with what the backups have now, to find the endangered volumes. Of such a plan, only `ONLY_VOLUMES` can be written. */
  atOnce: z.boolean().exactOptional(),
  /** The audit trail names this user. The restorer does not check it. */
  user: z.string().min(1).max(4_096).exactOptional(),
};

/** `etcdops.undelete`: plans which keys to undelete in the live cluster, and writes them when the plan is confirmed. */
export const undeleteRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...undoSelectionShape,
  ...readMomentShape,
  ...deletionsShape,
  ...undeleteOptionsShape,
  ...writeShape,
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
