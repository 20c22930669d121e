import { DELETION_KINDS } from '@etcd-ops/undo/deletions';
import { z } from 'zod';
import { keysShape, keyTextSchema, pageShape } from './read-api.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from '../tasks/task-base.ts';

const { key: _key, ...selectionShape } = keysShape;
const countSchema = z.number().int().min(0);

export const deletionIdSchema = z.string().min(1).max(64);

/** `etcdops.deleted`: lists what was deleted, newest first. */
export const deletedRequestSchema = z.strictObject({
  cluster: nameSchema,
  /** If keys are selected, only the deletions that removed any of them are listed. */
  keys: z.array(keyTextSchema.min(1)).min(1).max(1_000).exactOptional(),
  ...selectionShape,
  /** The start of the period to list. The default is a day before the newest backup. */
  since: isoTimeSchema.exactOptional(),
  /** Also lists routine deletions: expired leases, Kubernetes events, and objects that controllers replace. */
  routine: z.boolean().exactOptional(),
  /** Maximum number of deletions to list. The default is 50, and 0 means all. */
  limit: countSchema.exactOptional(),
  /** Maximum number of listed deletions whose keys are compared with their old values. The default is 10. */
  compare: countSchema.exactOptional(),
  timeline: timelineSchema.exactOptional(),
  destination: nameSchema.exactOptional(),
});
export type DeletedRequest = z.infer<typeof deletedRequestSchema>;

/** The state of a deletion: in progress, complete, or some (`partly-back`) or all (`back`) of its keys exist again, with any value. */
const stateSchema = z.enum(['deleting', 'deleted', 'partly-back', 'back', 'unknown']);

/** The result of comparing keys with their values at an earlier revision. */
export const valueComparisonSchema = z.object({
  outcome: z
    .enum(['restored', 'missing', 'different', 'unknown'])
    .describe('restored only if an undelete has nothing left to write or overwrite'),
  missing: countSchema.describe('number of keys that do not exist'),
  different: countSchema.describe('number of keys that exist with other values'),
  error: z.string().describe('the error code, if the backups could not be compared').exactOptional(),
});
export type ValueComparison = z.infer<typeof valueComparisonSchema>;

const comparisonField = valueComparisonSchema
  .describe('how the newest backup differs from the state before the deletion; absent if it was not compared')
  .exactOptional();

/** The counts of an accident cover all its deletions, including those that are not listed. */
export const listedAccidentSchema = z.object({
  id: deletionIdSchema.describe('the id to pass to undelete --deletion'),
  parts: countSchema.describe('number of deletions in the group'),
  time: isoTimeSchema.describe('when the first deletion began'),
  revision: revisionSchema.describe('the last revision before the first deletion'),
  keys: countSchema,
  lasting: countSchema,
  back: countSchema,
  state: stateSchema,
  comparison: comparisonField,
});

/**
 * One deletion as a user would see it, such as the deletion of a namespace with all its objects. `definition` means a CRD. `keys` counts
 * all deleted keys. `lasting` counts the deleted keys that no controller recreates, and `back` counts how many of the `lasting` keys exist
 * again.
 */
export const listedDeletionSchema = z.object({
  id: deletionIdSchema.describe('the id to pass to undelete --deletion'),
  time: isoTimeSchema.describe('when the deletion began').exactOptional(),
  before: isoTimeSchema
    .describe('replaces time if only an upper bound is known; the deletion may be much older')
    .exactOptional(),
  what: z.enum(['namespace', 'definition', 'release', 'object', 'objects', 'key', 'keys']),
  name: keyTextSchema.describe(
    'name of the deleted namespace, CRD, Helm release, object or key; for several objects or keys, their kinds or their common prefix',
  ),
  namespace: z.string().describe('only for Kubernetes objects').exactOptional(),
  registryPrefix: z.string().describe('only for Kubernetes objects').exactOptional(),
  kind: z.enum(DELETION_KINDS).describe('as in the result of undelete'),
  keys: countSchema.describe('number of deleted keys, including cascading deletions by Kubernetes'),
  lasting: countSchema.describe('number of deleted keys that no controller recreates'),
  back: countSchema.describe('number of lasting keys that exist again in the newest backup, with any value'),
  state: stateSchema.describe('unknown if the backups have a gap after the deletion'),
  comparison: comparisonField,
  examples: z.array(keyTextSchema).describe('the first deleted keys'),
  revision: revisionSchema.describe('the last revision before the deletion'),
  lastRevision: revisionSchema,
  timeline: timelineSchema.describe('only for a deletion that happened before a restore').exactOptional(),
  isRestorable: z.boolean().describe('false if no backup has the state before the deletion'),
  isRoutine: z.boolean().exactOptional(),
  pinnedUntil: isoTimeSchema.describe("when the alarm's pin on the state before the deletion expires").exactOptional(),
  accident: listedAccidentSchema
    .describe('the group of deletions, if others happened just before or after this one')
    .exactOptional(),
});
export type ListedDeletionFacts = z.infer<typeof listedDeletionSchema>;

export const deletedListSchema = z.object({
  cluster: nameSchema,
  timeline: timelineSchema,
  timelineLeftOut: timelineSchema
    .describe('an earlier timeline with changes in this period that the current timeline did not inherit')
    .exactOptional(),
  since: isoTimeSchema,
  until: isoTimeSchema.describe('time of the newest backup; later deletions are not listed'),
  revision: revisionSchema.describe('revision of the newest backup'),
  total: countSchema.describe('number of deletions, including those beyond the limit'),
  deltaBytes: countSchema.describe('size of the deltas that had to be read because they have no deletion summary'),
  deletions: z.array(listedDeletionSchema),
  gaps: z
    .array(
      z.object({
        first: revisionSchema,
        last: revisionSchema,
        damaged: z
          .string()
          .describe('the delta that cannot be read; absent if no delta contains these revisions')
          .exactOptional(),
      }),
    )
    .describe('revisions whose deletions are unknown'),
});
export type DeletedList = z.infer<typeof deletedListSchema>;

const { deletions, gaps, ...listFieldsShape } = deletedListSchema.shape;

export const deletedAnswerSchema = z.object({
  read: z.literal('deleted'),
  /** Only the first page of a paginated reply has this field. */
  list: z.object(listFieldsShape).exactOptional(),
  deletions,
  gaps,
  ...pageShape,
});
