import { warningsShape } from '@etcd-ops/bus';
import { z } from 'zod';
import { keySchema, momentIdSchema, revisionSchema, timeSchema } from './common.ts';

/** Selects a point in time by revision, time or pin, or as the last revision before a deletion. */
export const findMomentQuerySchema = z.object({
  revision: z.coerce.number().int().min(1).exactOptional(),
  timeline: z.coerce.number().int().min(0).exactOptional(),
  time: timeSchema.exactOptional().describe('Selects the last revision that was certainly written by this time'),
  pin: z.string().min(1).max(200).exactOptional().describe('The name or id of a pin'),
  beforeDelete: z
    .string()
    .min(1)
    .exactOptional()
    .describe('The last revision before the newest deletion below this prefix'),
});
export type FindMomentQuery = z.infer<typeof findMomentQuerySchema>;

export const momentSchema = z.object({
  id: momentIdSchema,
  timeline: z.int().min(0),
  revision: revisionSchema,
  time: timeSchema.exactOptional(),
  isTimeAmbiguous: z
    .boolean()
    .exactOptional()
    .describe('Set if `time` selects another revision, which has the same time'),
  ...warningsShape,
});
export type Moment = z.infer<typeof momentSchema>;

/** The progress of opening a point in time, which may have to be restored from the backups before it can be read. */
export const openingSchema = z.discriminatedUnion('state', [
  z.object({
    state: z.literal('opening'),
    bytesDone: z.number(),
    bytesTotal: z.number(),
  }),
  z.object({
    state: z.literal('open'),
    moment: momentSchema,
    hasObjects: z.boolean().describe('Whether the state contains Kubernetes objects'),
  }),
]);
export type Opening = z.infer<typeof openingSchema>;

/** Selects keys like the flags of `etcd-ops undelete`. */
export const selectionSchema = z.union([
  z.strictObject({
    namespace: z.string().min(1).max(253),
    kinds: z
      .array(z.string().regex(/^[a-z0-9][a-z0-9.-]{0,316}$/i))
      .min(1)
      .max(100)
      .exactOptional()
      .describe('Only these kinds, named as for kubectl'),
  }),
  z.strictObject({ prefix: z.string().max(262_144) }),
  z.strictObject({
    deletion: z
      .string()
      .min(1)
      .max(64)
      .describe('The id of a deletion; the point in time must be the revision before it'),
  }),
  z.strictObject({ key: keySchema }),
  z.strictObject({ keys: z.array(keySchema).min(1).max(1_000) }),
]);
export type Selection = z.infer<typeof selectionSchema>;

export const treeQuerySchema = z.object({
  by: z.enum(['object', 'key']).default('key').describe('Group by namespace and kind, or by the segments of raw keys'),
  node: z.string().max(400_000).default('').describe('The `node` of a folder; empty for the top level'),
  separator: z
    .string()
    .regex(/^[!-~]$/)
    .default('/')
    .describe('The character that separates folders in raw keys'),
  since: momentIdSchema
    .exactOptional()
    .describe('A second point in time to compare with, for `gone`, `changed` and `added`'),
  after: z.string().max(400_000).exactOptional().describe('The `next` value of the previous page'),
  limit: z.coerce.number().int().min(1).max(5_000).default(1_000),
  counts: z
    .enum(['always', 'if-quick'])
    .exactOptional()
    .describe('With `if-quick`, the keys of large folders are not counted'),
});
export type TreeQuery = z.infer<typeof treeQuerySchema>;

const treeItemSchema = z.object({
  name: z.string(),
  node: z.string().exactOptional().describe('Set only for folders'),
  key: keySchema.exactOptional().describe('Set only for keys'),
  keys: z.int().describe('The number of keys in this item at the opened point in time'),
  gone: z.int().describe('The number of keys that were deleted after the opened point in time'),
  changed: z.int(),
  added: z.int().describe('The number of keys that were added after the opened point in time'),
  select: selectionSchema.exactOptional().describe('The selection of all keys in this item, for use in a plan request'),
});
export type TreeItem = z.infer<typeof treeItemSchema>;

export const treePageSchema = z.object({
  items: z.array(treeItemSchema),
  next: z.string().exactOptional(),
  isUncounted: z
    .literal(true)
    .exactOptional()
    .describe(
      'The keys in folders were not counted, and are reported as 0; repeat the request without `counts` to count them',
    ),
});
export type TreePage = z.infer<typeof treePageSchema>;

export const searchQuerySchema = z.object({
  text: z.string().min(1).max(1_000),
  after: keySchema.exactOptional(),
  limit: z.coerce.number().int().min(1).max(1_000).default(200),
});
export type SearchQuery = z.infer<typeof searchQuerySchema>;

/** A search in values. The HTTP server sets the field `secrets`, so a browser cannot choose whether Secrets are searched. */
export const valueSearchQuerySchema = searchQuerySchema.extend({
  secrets: z.boolean().default(false).describe('Also search in Secrets'),
});
export type ValueSearchQuery = z.infer<typeof valueSearchQuerySchema>;

export const searchPageSchema = z.object({
  keys: z.array(keySchema),
  next: keySchema.exactOptional().describe('More results may follow after this key'),
  modRevisions: z
    .array(revisionSchema)
    .exactOptional()
    .describe('For a search in values, the mod revision of each key in `keys`'),
  excerpts: z
    .array(z.object({ key: keySchema, before: z.string(), match: z.string(), after: z.string() }))
    .exactOptional()
    .describe('For a search in values, the first match in each value, except in Secrets'),
});
export type SearchPage = z.infer<typeof searchPageSchema>;
