import { GUARDED } from '@etcd-ops/undo/rollback';
import { z } from 'zod';
import { keyTextSchema, momentFactsSchema, readMomentShape } from './read-api.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { undeleteAnswerSchema, undoOptionsShape, undoSelectionShape, writeShape } from './undelete-api.ts';
import { undeleteReportShape } from '../undelete-report.ts';

/**
 * Categories of deletions that can destroy data, such as deleting a namespace. A rollback makes such a deletion only if the user allows its
 * category.
 */
const guardedSchema = z.array(z.enum(GUARDED));

/** The options of a rollback. The command line, the NATS API, the HTTP API and the operator's tasks all share this definition. */
export const rollbackOptionsShape = {
  ...undoOptionsShape,
  allowDelete: guardedSchema
    .exactOptional()
    .describe('Allows the deletions in these categories, which may destroy data.'),
  keep: guardedSchema
    .exactOptional()
    .describe('Keeps the objects in these categories, and any object whose deletion would also delete them.'),
  withoutPin: z
    .boolean()
    .exactOptional()
    .describe('Does not pin the current state first, so the rollback cannot be undone.'),
  pinSeconds: z
    .int()
    .min(1)
    .max(9_000_000_000)
    .exactOptional()
    .describe('How long the state before the rollback stays pinned. Default: 7 days.'),
  waitSeconds: z
    .int()
    .min(0)
    .max(86_400)
    .exactOptional()
    .describe('The timeout of each wait for the backups to catch up or for finalizers to finish. Default: 120.'),
};
export type RollbackRequestOptions = z.infer<z.ZodObject<typeof rollbackOptionsShape>>;

/** `etcdops.rollback`: plans the writes that revert keys to an earlier point in time, and applies the plan once it is confirmed. */
export const rollbackRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...undoSelectionShape,
  /** Selects a Helm release. `namespace` must then name exactly one namespace. */
  release: z.string().min(1).max(253).exactOptional(),
  ...readMomentShape,
  /** Undoes the most recent change of the single selected key or object. It is given instead of a point in time. */
  lastChange: z.boolean().exactOptional(),
  /**
   * The text that the user entered for `time`. A relative time such as `10m` means a different revision each time it is parsed. If a
   * request with the same text is repeated after an interruption, the rollback resumes with the revision that was originally chosen.
   */
  timeText: z.string().min(1).max(200).exactOptional(),
  ...rollbackOptionsShape,
  /** How many of the planned changes are shown with a diff. The default is 0. Diffs contain the keys' values, except for Secrets. */
  diffs: z.number().int().min(0).max(1_000_000).exactOptional(),
  ...writeShape,
});
export type RollbackRequest = z.infer<typeof rollbackRequestSchema>;

const { deletions: _deletions, returns, ...sharedShape } = undeleteReportShape;
const { time, before, registryPrefixes, otherCluster, terminating, present, leftOut, claims, notFound } = sharedShape;

/** The fields that describe the plan of a rollback, and its outcome once it is applied. */
export const rollbackReportShape = {
  time,
  before,
  missingReferences: sharedShape.missingReferences,
  continues: isoTimeSchema.exactOptional().describe('start time of the interrupted rollback that this run resumes'),
  registryPrefixes,
  otherRegistries: sharedShape.otherRegistries,
  otherCluster,
  unpinnable: z
    .boolean()
    .exactOptional()
    .describe('these backups do not receive the changes of this cluster, so its current state cannot be pinned'),
  terminating,
  skipsTerminating: sharedShape.skipsTerminating,
  heldNamespaces: sharedShape.heldNamespaces,
  volumes: sharedShape.volumes,
  gitOps: sharedShape.gitOps,
  replacedClaims: sharedShape.replacedClaims,
  blockedWorkloads: sharedShape.blockedWorkloads,
  pendingDeletions: sharedShape.pendingDeletions,
  changes: z
    .array(
      z.object({
        key: keyTextSchema,
        action: z.enum(['create', 'revert', 'delete']),
        orphaned: z.boolean().exactOptional().describe('written without its ownerReferences'),
        guessedTtlSeconds: returns.element.shape.guessedTtlSeconds,
        leased: z.boolean().exactOptional().describe('the key has a lease now, or had one at the point in time'),
        guard: z.enum(GUARDED).exactOptional().describe('the category that must be confirmed to delete this key'),
        goesWith: keyTextSchema
          .exactOptional()
          .describe('Kubernetes deletes the object together with this namespace, CRD or owner'),
        waitsFor: z
          .array(z.string())
          .exactOptional()
          .describe('the finalizers that must finish before the object is deleted'),
        diff: z
          .array(z.string())
          .exactOptional()
          .describe('diff lines: - marks the current value, + the value after the rollback'),
        diffRevisions: z.array(z.int()).exactOptional().describe('the mod revisions of the two values in `diff`'),
      }),
    )
    .describe('in the order in which they are written'),
  confirm: guardedSchema.exactOptional().describe('categories of deletions that need a separate confirmation'),
  present,
  leftOut,
  claims,
  notFound,
  undo: z
    .object({
      revision: revisionSchema,
      timeline: timelineSchema,
      pin: z.string(),
      until: isoTimeSchema.exactOptional(),
      command: z.string().exactOptional(),
    })
    .exactOptional()
    .describe('the pinned state before the first write; roll the same keys back to it to undo this rollback'),
  written: sharedShape.written,
  changedMeanwhile: sharedShape.changedMeanwhile,
  verified: sharedShape.verified.describe('number of changes that were confirmed by reading them back'),
  vanished: sharedShape.vanished,
  changedAgain: sharedShape.changedAgain,
  remaining: z
    .array(z.object({ key: keyTextSchema, waitsFor: z.array(z.string()) }))
    .exactOptional()
    .describe('deleted objects that Kubernetes has not removed yet'),
};

export const rollbackAnswerSchema = z.object({
  read: z.literal('rollback'),
  /** Only the first page of a paginated reply has these fields. */
  moment: momentFactsSchema.exactOptional(),
  plan: undeleteAnswerSchema.shape.plan,
  note: undeleteAnswerSchema.shape.note,
  command: undeleteAnswerSchema.shape.command,
  ...rollbackReportShape,
  next: undeleteAnswerSchema.shape.next,
  progress: undeleteAnswerSchema.shape.progress,
});
