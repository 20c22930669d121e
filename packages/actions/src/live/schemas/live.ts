import { z } from 'zod';
import { keySchema, revisionSchema } from '../../browse/schemas/common.ts';
import { searchQuerySchema, treeQuerySchema } from '../../browse/schemas/moments.ts';
import { historySchema, shownValueSchema } from '../../browse/schemas/values.ts';

/**
 * The information that the console gets when it connects to a running etcd. "Live" in these schemas means that cluster, as opposed to its
 * backups.
 */
export const reachedStateSchema = z.object({
  state: z.literal('live'),
  revision: revisionSchema.describe('The newest revision'),
  endpoints: z.array(z.string()),
  hasObjects: z.boolean().describe('Whether the cluster contains Kubernetes objects'),
  canWrite: z.boolean().describe('Whether the server has etcd credentials for writing'),
});
export type ReachedState = z.infer<typeof reachedStateSchema>;

const atRevision = z.coerce
  .number()
  .int()
  .min(1)
  .exactOptional()
  .describe('The revision to read, which must not be compacted; default: the newest');

export const liveTreeQuerySchema = treeQuerySchema.omit({ since: true, counts: true }).extend({ revision: atRevision });
export type LiveTreeQuery = z.infer<typeof liveTreeQuerySchema>;

export const liveSearchQuerySchema = searchQuerySchema.extend({ revision: atRevision });
export type LiveSearchQuery = z.infer<typeof liveSearchQuerySchema>;

export const liveValueQuerySchema = z.object({
  key: keySchema,
  revision: atRevision,
  known: z.coerce
    .number()
    .int()
    .min(1)
    .exactOptional()
    .describe('Omit the value if the key still has this mod revision'),
});
export type LiveValueQuery = z.infer<typeof liveValueQuerySchema>;

export const liveValueSchema = z.object({
  revision: revisionSchema.describe("The cluster's revision at the time of the read"),
  value: shownValueSchema.exactOptional().describe('Absent if the key does not exist, or with `isUnchanged`'),
  isUnchanged: z.literal(true).exactOptional().describe('The key still has the mod revision `known`'),
  isHidden: z.boolean().describe('The value is a Secret, whose content only `secret-value` returns'),
  owner: z
    .object({
      edit: z.array(z.string()).exactOptional().describe('The kubectl command that edits the object'),
      delete: z.array(z.string()).exactOptional(),
    })
    .exactOptional()
    .describe('The key belongs to a Kubernetes API server, so the console cannot write it'),
});
export type LiveValue = z.infer<typeof liveValueSchema>;

export const liveHistorySchema = historySchema.pick({ versions: true }).extend({
  begins: z.enum(['created', 'compacted', 'cut', 'unknown']).describe('Why there are no older versions'),
  next: revisionSchema.exactOptional().describe('If the list is cut, the `revision` at which it continues'),
});
export type LiveHistory = z.infer<typeof liveHistorySchema>;

export const liveTimelineSchema = z.object({
  timeline: z
    .int()
    .min(0)
    .exactOptional()
    .describe(
      'Absent if the history of the cluster matches no history in the backups, for example after a restore that is not backed up yet',
    ),
});
export type LiveTimeline = z.infer<typeof liveTimelineSchema>;

const contentSchema = z.union([
  z.strictObject({ text: z.string() }),
  z.strictObject({ base64: z.base64() }),
  z.strictObject({
    revision: revisionSchema
      .min(1)
      .describe('Use the value that the key had at this revision, which must not be compacted'),
  }),
]);
export const leaseIdSchema = z
  .string()
  .regex(/^[0-9a-f]{1,16}$/)
  .describe('The lease id in hexadecimal');

export const liveChangeSchema = z.strictObject({
  key: keySchema,
  expect: revisionSchema.describe('The expected mod revision of the key; 0 if the key must not exist'),
  put: contentSchema.exactOptional().describe('The new value; if absent, the key is deleted'),
  lease: leaseIdSchema.exactOptional().describe('If absent, an existing key keeps its lease, and a new key has none'),
  isLeaseOptional: z.boolean().exactOptional().describe('If `lease` has ended, write the key without a lease'),
});
export type LiveChange = z.infer<typeof liveChangeSchema>;

export const CHANGES_MAX = 100;
export const liveWriteRequestSchema = z.strictObject({ changes: z.array(liveChangeSchema).min(1).max(CHANGES_MAX) });

const writtenSchema = z.object({
  outcome: z.literal('done'),
  revision: revisionSchema,
  undo: z.array(liveChangeSchema).describe('The changes that restore the previous values'),
});

/** The result of a write. `changed` means that another client changed a key first, and nothing was written. */
export const liveWriteAnswerSchema = z.discriminatedUnion('outcome', [
  writtenSchema,
  z.object({ outcome: z.literal('changed'), keys: z.array(keySchema) }),
]);
export type LiveWriteAnswer = z.infer<typeof liveWriteAnswerSchema>;

const prefixSchema = z.string().min(1).max(262_144);

export const livePrefixQuerySchema = z.object({ prefix: prefixSchema });
export const livePrefixSchema = z.object({
  revision: revisionSchema,
  keys: z.int(),
  examples: z.array(keySchema).describe('The first few keys with the prefix'),
  isOwned: z.boolean().describe('Whether some of the keys belong to a Kubernetes API server'),
  canUndo: z.boolean().describe('Whether the keys are few and small enough to be undeleted with one click'),
});
export type LivePrefix = z.infer<typeof livePrefixSchema>;

export const livePrefixDeletionSchema = z.strictObject({
  prefix: prefixSchema,
  revision: revisionSchema.describe('Nothing is deleted if any of the keys was written after this revision'),
});
export type LivePrefixDeletion = z.infer<typeof livePrefixDeletionSchema>;

export const livePrefixDeletedSchema = z.discriminatedUnion('outcome', [
  writtenSchema.extend({ keys: z.int() }),
  z.object({ outcome: z.literal('changed') }),
]);
export type LivePrefixDeleted = z.infer<typeof livePrefixDeletedSchema>;
