import { ACCEPTABLE } from '@etcd-ops/undo/undelete';
import { z } from 'zod';
import { keysShape, keyTextSchema, momentFactsSchema, pageShape, readMomentShape } from './read-api.ts';
import { digestSchema, isoTimeSchema, nameSchema } from '../tasks/task-base.ts';
import { undeleteReportShape } from '../undelete-report.ts';

const { key: _key, ...selectionShape } = keysShape;

/** The name under which a kubeconfig is configured in the restore service. The value is never a file path. */
export const kubeTargetSchema = z.string().regex(/^[A-Za-z0-9][\w.-]{0,62}$/);

/** Selects the keys of an undelete or a rollback. */
export const undoSelectionShape = {
  keys: z.array(keyTextSchema.min(1)).min(1).max(1_000).exactOptional(),
  ...selectionShape,
};

const riskSchema = z.union([z.enum(ACCEPTABLE), z.templateLiteral(['encryption-key=', z.string().min(1)])]);

/** The options that undelete and rollback share. */
export const undoOptionsShape = {
  generated: z.boolean().exactOptional().describe('Also includes objects that controllers recreate.'),
  orphans: z
    .boolean()
    .exactOptional()
    .describe('Also restores objects whose owner no longer exists, and removes their ownerReferences.'),
  cancelDeletion: z
    .boolean()
    .exactOptional()
    .describe('Cancels the pending deletion of PersistentVolumeClaims and PersistentVolumes.'),
  accept: z
    // The template literal turns the union into a single pattern, because a CustomResourceDefinition schema cannot have alternatives.
    .array(z.templateLiteral([riskSchema]))
    .exactOptional()
    .describe('Writes despite these risks: `encryption-key=<name>`, `api-version` or `address`.'),
  leasedKeys: z
    .enum(['renew', 'leave-out'])
    .exactOptional()
    .describe(
      'Whether keys that had a lease get a new lease (the default) or are skipped. A rollback detaches a key from another live lease only if `renew` is set explicitly.',
    ),
  leaseUnknownTtlSeconds: z
    .int()
    .min(1)
    .max(9_000_000_000)
    .exactOptional()
    .describe('The TTL to use for a lease whose original TTL is not in any backup.'),
  allowOtherCluster: z.boolean().exactOptional().describe('Writes even if the backups belong to another cluster.'),
};

/**
 * The options of an undelete, named like its flags. The command line, the NATS API, the HTTP API and the operator's tasks all share this
 * definition.
 */
export const undeleteOptionsShape = {
  toPrefix: keyTextSchema
    .min(1)
    .exactOptional()
    .describe(
      'Restores the keys under this prefix. It replaces the selected prefix, or else is prepended to each key.',
    ),
  toNamespace: z
    .string()
    .min(1)
    .max(63)
    .exactOptional()
    .describe('Restores the objects of one namespace into this namespace, as new objects.'),
  kubeTarget: kubeTargetSchema
    .exactOptional()
    .describe(
      'Restores through the named Kubernetes API server instead of writing to etcd. The name must be configured on the restorers or the console.',
    ),
  overwrite: z.boolean().exactOptional().describe('Also overwrites existing keys that have a different value.'),
  ...undoOptionsShape,
};
export type UndeleteRequestOptions = z.infer<z.ZodObject<typeof undeleteOptionsShape>>;

/**
 * Selects deletions to undo, as an alternative to a point in time. If the request also selects keys, only the selected keys of those
 * deletions are restored.
 */
export const deletionsShape = {
  deletion: z
    .string()
    .min(1)
    .max(4_096)
    .exactOptional()
    .describe(
      'Undoes the deletion, or group of deletions, with this id. Separate several ids with commas. A key selection limits which keys are restored.',
    ),
  since: isoTimeSchema
    .exactOptional()
    .describe('Undoes all deletions since this time, except routine deletions such as expired leases.'),
};

/**
 * A special value for `write`. With this value, the undelete restores no keys, and only protects the volumes that Kubernetes is about to
 * delete. Protecting volumes is safe even if the list of planned writes has changed since the client saw it.
 */
export const ONLY_VOLUMES = '0'.repeat(64);

/** The fields with which a client confirms a plan, so that it is applied. */
export const writeShape = {
  /**
   * Confirms the planned writes. The client copies this value from the field `plan` of an earlier reply. The server plans again, and writes
   * only if the result is the same as in that reply. Without this field, nothing is written.
   */
  write: digestSchema.unwrap().exactOptional(),
  /**
   * If true, the undelete is planned without waiting until the newest changes are uploaded. This quickly finds the volumes that Kubernetes
   * is about to delete. The resulting plan can only be used to protect those volumes, by sending `ONLY_VOLUMES` as `write`.
   */
  atOnce: z.boolean().exactOptional(),
  /** The user name for the audit trail. The restore service records the name without verifying it. */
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
  /** Only the first page of a paginated reply has these fields. */
  moment: momentFactsSchema.exactOptional(),
  /** Identifies the plan. To apply the plan, the client sends this value as `write`. */
  plan: digestSchema.unwrap().exactOptional(),
  /** Explains how to apply the plan. It is absent once the plan is applied. */
  note: z.string().exactOptional(),
  /** The `nats req` command that applies the plan. */
  command: z.string().exactOptional(),
  /** Names `rollback --release` if the plan changes the records of a Helm release. */
  advice: z.string().exactOptional(),
  /** The valid values of `kubeTarget` for this cluster. */
  kubeTargets: z.array(z.string()).exactOptional(),
  ...undeleteReportShape,
  ...pageShape,
  progress: pageShape.progress
    .unwrap()
    .extend({
      /** Set while keys are being written. */
      keysDone: z.number().int().min(0).exactOptional(),
      keysTotal: z.number().int().min(0).exactOptional(),
    })
    .exactOptional(),
});
