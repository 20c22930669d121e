import { GUARDED } from '@etcd-ops/undo/rollback';
import { z } from 'zod';
import { keyTextSchema, momentFactsSchema, readMomentShape } from './read-api.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';
import { undeleteAnswerSchema, undoOptionsShape, undoSelectionShape, writeShape } from './undelete-api.ts';
import { undeleteReportShape } from '../undelete-report.ts';

/** Categories of deletions that can destroy data, such as those of namespaces. A rollback needs an explicit permission for each. */
const guardedSchema = z.array(z.enum(GUARDED));

/** The options of a rollback. The command, NATS, HTTP and the operator's tasks all take them from here. */
export const rollbackOptionsShape = {
  ...undoOptionsShape,
  allowDelete: guardedSchema.exactOptional().describe('Allows deletions that may take data with them.'),
  keep: guardedSchema.exactOptional().describe('Does not delete these, nor what they would go with.'),
  withoutPin: z.boolean().exactOptional().describe('Writes without pinning the present, so it cannot be undone.'),
  pinSeconds: z
    .int()
    .min(1)
    .max(9_000_000_000)
    .exactOptional()
    .describe('How long the present stays pinned. Default: 7 days.'),
  waitSeconds: z
    .int()
    .min(0)
    .max(86_400)
    .exactOptional()
    .describe('The limit of each wait, for the backups and for finalizers. Default: 120.'),
};
export type RollbackRequestOptions = z.infer<z.ZodObject<typeof rollbackOptionsShape>>;

/** `etcdops.rollback`: plans how to make keys equal to a past moment, and writes that when the plan is confirmed. */
export const rollbackRequestSchema = z.strictObject({
  cluster: nameSchema,
  ...undoSelectionShape,
  /** A Helm release of the one `namespace`. */
  release: z.string().min(1).max(253).exactOptional(),
  ...readMomentShape,
  /** Instead of a moment: undoes the newest change of the one selected key or object. */
  lastChange: z.boolean().exactOptional(),
  /** What the user typed for `time`. An interrupted rollback to `10m` goes on to the same revision, although `time` has moved. */
  timeText: z.string().min(1).max(200).exactOptional(),
  ...rollbackOptionsShape,
  /** Number of changes that get a diff; default: none. Diffs contain values, except those of Secrets. */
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
  continues: isoTimeSchema.exactOptional().describe('when the interrupted rollback began that this one finishes'),
  registryPrefixes,
  otherRegistries: sharedShape.otherRegistries,
  otherCluster,
  unpinnable: z
    .boolean()
    .exactOptional()
    .describe('these backups do not follow the cluster, so they cannot keep its present'),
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
        orphaned: z.boolean().exactOptional().describe('without ownerReferences'),
        guessedTtlSeconds: returns.element.shape.guessedTtlSeconds,
        leased: z.boolean().exactOptional().describe('it has a lease now, or had one then'),
        guard: z.enum(GUARDED).exactOptional().describe('the confirmation that its deletion needs'),
        goesWith: keyTextSchema
          .exactOptional()
          .describe('Kubernetes deletes it with this namespace, definition or owner'),
        waitsFor: z.array(z.string()).exactOptional().describe('the finalizers that run before it is gone'),
        diff: z.array(z.string()).exactOptional().describe('lines that begin with - for now and + for afterwards'),
      }),
    )
    .describe('in the order of writing'),
  confirm: guardedSchema.exactOptional().describe('deletions that need a confirmation of their own'),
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
    .describe('the pinned state before the first write: a rollback of the same keys to it undoes this one'),
  written: sharedShape.written,
  changedMeanwhile: sharedShape.changedMeanwhile,
  verified: sharedShape.verified.describe('changes that held when they were read back'),
  vanished: sharedShape.vanished,
  changedAgain: sharedShape.changedAgain,
  remaining: z
    .array(z.object({ key: keyTextSchema, waitsFor: z.array(z.string()) }))
    .exactOptional()
    .describe('deleted, but Kubernetes has not removed them yet'),
};

export const rollbackAnswerSchema = z.object({
  read: z.literal('rollback'),
  /** These are on the first page. */
  moment: momentFactsSchema.exactOptional(),
  plan: undeleteAnswerSchema.shape.plan,
  ...rollbackReportShape,
  next: undeleteAnswerSchema.shape.next,
  progress: undeleteAnswerSchema.shape.progress,
});
