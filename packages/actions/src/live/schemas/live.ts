import { z } from 'zod';
import { keySchema, revisionSchema } from '../../browse/schemas/common.ts';
import { searchQuerySchema, treeQuerySchema } from '../../browse/schemas/moments.ts';
import { historySchema, shownValueSchema } from '../../browse/schemas/values.ts';

/** What the console learns when it connects to a running etcd. "Live" in these schemas means that cluster, as opposed to its backups. */
export const reachedStateSchema = z.object({
  state: z.literal('live'),
  revision: revisionSchema.describe('The newest'),
  endpoints: z.array(z.string()),
  hasObjects: z.boolean().describe('It holds objects of Kubernetes'),
  canWrite: z.boolean().describe('The server has a credential for writing'),
});
export type ReachedState = z.infer<typeof reachedStateSchema>;

const atRevision = z.coerce
  .number()
  .int()
  .min(1)
  .exactOptional()
  .describe('Reads at this revision, as long as etcd has it; absent: the newest');

export const liveTreeQuerySchema = treeQuerySchema.omit({ since: true, counts: true }).extend({ revision: atRevision });
export type LiveTreeQuery = z.infer<typeof liveTreeQuerySchema>;

export const liveSearchQuerySchema = searchQuerySchema.extend({ revision: atRevision });
export type LiveSearchQuery = z.infer<typeof liveSearchQuerySchema>;

export const liveValueQuerySchema = z.object({ key: keySchema, revision: atRevision });
export type LiveValueQuery = z.infer<typeof liveValueQuerySchema>;

export const liveValueSchema = z.object({
  revision: revisionSchema.describe('Of the cluster when it was read'),
  value: shownValueSchema.exactOptional().describe('Absent: the key does not exist'),
  isHidden: z.boolean().describe('A Secret: its content is only in `secret-value`'),
  owner: z
    .object({
      edit: z.array(z.string()).exactOptional().describe('The words of a kubectl command'),
      delete: z.array(z.string()).exactOptional(),
    })
    .exactOptional()
    .describe('The key belongs to the API server of Kubernetes, so it cannot be written here'),
});
export type LiveValue = z.infer<typeof liveValueSchema>;

export const liveHistorySchema = historySchema.pick({ versions: true }).extend({
  begins: z.enum(['created', 'compacted', 'cut', 'unknown']).describe('Why there are no older versions'),
});
export type LiveHistory = z.infer<typeof liveHistorySchema>;

export const liveTimelineSchema = z.object({
  timeline: z.int().min(0).exactOptional().describe('Absent: none, as after a restore that no backup has followed yet'),
});
export type LiveTimeline = z.infer<typeof liveTimelineSchema>;

/** The bytes of a value. */
const contentSchema = z.union([
  z.strictObject({ text: z.string() }),
  z.strictObject({ base64: z.base64() }),
  z.strictObject({ revision: revisionSchema.min(1).describe('The value that the key had then, while etcd has it') }),
]);
export const leaseIdSchema = z
  .string()
  .regex(/^[0-9a-f]{1,16}$/)
  .describe('In hexadecimal digits');

export const liveChangeSchema = z.strictObject({
  key: keySchema,
  expect: revisionSchema.describe('The revision of its value; 0: it does not exist'),
  put: contentSchema.exactOptional().describe('The new value; absent: the key is deleted'),
  lease: leaseIdSchema.exactOptional().describe('Absent: it keeps its lease, and a new key has none'),
});
export type LiveChange = z.infer<typeof liveChangeSchema>;

export const CHANGES_MAX = 100;
export const liveWriteRequestSchema = z.strictObject({ changes: z.array(liveChangeSchema).min(1).max(CHANGES_MAX) });

const writtenSchema = z.object({
  outcome: z.literal('done'),
  revision: revisionSchema,
  undo: z.array(liveChangeSchema).describe('Changes that restore what was there before'),
});

/** `changed`: another writer was faster, and nothing was written. */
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
  examples: z.array(keySchema).describe('The first of them'),
  isOwned: z.boolean().describe('Some belong to the API server of Kubernetes'),
  canUndo: z.boolean().describe('Few and small enough to be undeleted with one click'),
});
export type LivePrefix = z.infer<typeof livePrefixSchema>;

export const livePrefixDeletionSchema = z.strictObject({
  prefix: prefixSchema,
  revision: revisionSchema.describe('Nothing is deleted if any of the keys was written after it'),
});
export type LivePrefixDeletion = z.infer<typeof livePrefixDeletionSchema>;

export const livePrefixDeletedSchema = z.discriminatedUnion('outcome', [
  writtenSchema.extend({ keys: z.int() }),
  z.object({ outcome: z.literal('changed') }),
]);
export type LivePrefixDeleted = z.infer<typeof livePrefixDeletedSchema>;
