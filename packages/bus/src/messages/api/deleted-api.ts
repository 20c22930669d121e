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
  /** A selection lists the deletions that removed any of its keys. */
  keys: z.array(keyTextSchema.min(1)).min(1).max(1_000).exactOptional(),
  ...selectionShape,
  /** Default: a day before the newest backup. */
  since: isoTimeSchema.exactOptional(),
  /** Also expired leases, events, and what controllers replace. */
  routine: z.boolean().exactOptional(),
  /** Default 50, 0 means all. */
  limit: countSchema.exactOptional(),
  timeline: timelineSchema.exactOptional(),
  destination: nameSchema.exactOptional(),
});
export type DeletedRequest = z.infer<typeof deletedRequestSchema>;

/** Whether a deletion is still in progress, is complete, or has some or all of its keys existing again (`back`). */
const stateSchema = z.enum(['deleting', 'deleted', 'partly-back', 'back', 'unknown']);

/** An accident is a group of deletions that closely followed each other. Its counts cover all of them, also those that are not listed. */
export const listedAccidentSchema = z.object({
  id: deletionIdSchema.describe('for undelete --deletion'),
  parts: countSchema.describe('number of its deletions'),
  time: isoTimeSchema.describe('when the first one began'),
  revision: revisionSchema.describe('the last one before it'),
  keys: countSchema,
  lasting: countSchema,
  back: countSchema,
  state: stateSchema,
});

/**
 * One deletion as a user would see it, such as that of a namespace with all its objects. `definition` means a CRD. Of its `keys`, `lasting`
 * counts those that no controller recreates, and `back` counts the lasting ones that exist again.
 */
export const listedDeletionSchema = z.object({
  id: deletionIdSchema.describe('for undelete --deletion'),
  time: isoTimeSchema.describe('when it began').exactOptional(),
  before: isoTimeSchema.describe('instead of time: it began before then, possibly long before').exactOptional(),
  what: z.enum(['namespace', 'definition', 'release', 'object', 'objects', 'key', 'keys']),
  name: keyTextSchema.describe(
    'of the namespace, definition, Helm release, object or key; of several, their kinds or their prefix',
  ),
  namespace: z.string().describe('of objects').exactOptional(),
  registryPrefix: z.string().describe('of objects').exactOptional(),
  kind: z.enum(DELETION_KINDS).describe('as in the result of undelete'),
  keys: countSchema.describe('all that went, with what Kubernetes removed because of it'),
  lasting: countSchema.describe('of these, those that no controller replaces'),
  back: countSchema.describe('of the lasting ones, those that exist in the newest backup, with whichever value'),
  state: stateSchema.describe('unknown: a gap follows it'),
  examples: z.array(keyTextSchema).describe('its first keys'),
  revision: revisionSchema.describe('the last one before it'),
  lastRevision: revisionSchema,
  timeline: timelineSchema.describe('only of a deletion from before a restore').exactOptional(),
  isRestorable: z.boolean().describe('false: the state before it is in no backup'),
  isRoutine: z.boolean().exactOptional(),
  pinnedUntil: isoTimeSchema.describe('the alarm keeps the state before it').exactOptional(),
  accident: listedAccidentSchema.describe('if other deletions came just before or after it').exactOptional(),
});
export type ListedDeletionFacts = z.infer<typeof listedDeletionSchema>;

export const deletedListSchema = z.object({
  cluster: nameSchema,
  timeline: timelineSchema,
  timelineLeftOut: timelineSchema
    .describe('an earlier timeline with changes of this time that the present one did not inherit')
    .exactOptional(),
  since: isoTimeSchema,
  until: isoTimeSchema.describe('of the newest backup; what followed is not listed'),
  revision: revisionSchema.describe('of the newest backup'),
  total: countSchema.describe('with those beyond the limit'),
  deltaBytes: countSchema.describe('what had to be read because no summary covers it'),
  deletions: z.array(listedDeletionSchema),
  gaps: z
    .array(
      z.object({
        first: revisionSchema,
        last: revisionSchema,
        damaged: z.string().describe('the delta that cannot be read; absent: no delta has them').exactOptional(),
      }),
    )
    .describe('revisions whose deletions are unknown'),
});
export type DeletedList = z.infer<typeof deletedListSchema>;

const { deletions, gaps, ...factsShape } = deletedListSchema.shape;

export const deletedAnswerSchema = z.object({
  read: z.literal('deleted'),
  /** Only the first page has this field. */
  list: z.object(factsShape).exactOptional(),
  deletions,
  gaps,
  ...pageShape,
});
