import { z } from 'zod';
import { keySchema, momentIdSchema, revisionSchema, timeSchema } from './common.ts';
import { warningsShape } from './warnings-shape.ts';

/**
 * Selects a moment by revision, time or pin, or as the last one before a deletion. A moment is a cluster's key space at one revision. A
 * timeline is one unbroken history of revisions, and a new one begins when the cluster's history diverges, as after a restore.
 */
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
  ...warningsShape,
});
export type Moment = z.infer<typeof momentSchema>;

/** The progress of opening a moment, which may have to be restored from the backups before it can be read. */
export const openingSchema = z.discriminatedUnion('state', [
  z.object({
    state: z.literal('opening'),
    bytesDone: z.number(),
    bytesTotal: z.number(),
  }),
  z.object({
    state: z.literal('open'),
    moment: momentSchema,
    hasObjects: z.boolean().describe('It holds objects of Kubernetes'),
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
  z.strictObject({ deletion: z.string().min(1).max(64).describe('Its id; the moment must be the one before it') }),
  z.strictObject({ key: keySchema }),
  z.strictObject({ keys: z.array(keySchema).min(1).max(1_000) }),
]);
export type Selection = z.infer<typeof selectionSchema>;

export const treeQuerySchema = z.object({
  by: z.enum(['object', 'key']).default('key').describe('Namespaces and kinds, or the parts of raw keys'),
  node: z.string().max(400_000).default('').describe('The `node` of a folder; empty: the top'),
  separator: z
    .string()
    .regex(/^[!-~]$/)
    .default('/')
    .describe('What ends the names of folders in raw keys'),
  since: momentIdSchema.exactOptional().describe('A second moment, with which `gone`, `changed` and `added` compare'),
  after: z.string().max(400_000).exactOptional().describe('`next` of the page before'),
  limit: z.coerce.number().int().min(1).max(5_000).default(1_000),
  counts: z.enum(['always', 'if-quick']).exactOptional().describe('`if-quick`: leaves large folders uncounted'),
});
export type TreeQuery = z.infer<typeof treeQuerySchema>;

const treeItemSchema = z.object({
  name: z.string(),
  node: z.string().exactOptional().describe('Only folders have one'),
  key: keySchema.exactOptional().describe('Only keys have one'),
  keys: z.int().describe('The number of its keys in the opened moment'),
  gone: z.int().describe('Keys that are not there any more'),
  changed: z.int(),
  added: z.int().describe('Keys that came since'),
  select: selectionSchema.exactOptional().describe('Selects all its keys in the request for a plan'),
});
export type TreeItem = z.infer<typeof treeItemSchema>;

export const treePageSchema = z.object({
  items: z.array(treeItemSchema),
  next: z.string().exactOptional(),
  isUncounted: z
    .literal(true)
    .exactOptional()
    .describe('The keys of folders were not counted, and are given as 0: ask again without `counts`'),
});
export type TreePage = z.infer<typeof treePageSchema>;

export const searchQuerySchema = z.object({
  text: z.string().min(1).max(1_000),
  after: keySchema.exactOptional(),
  limit: z.coerce.number().int().min(1).max(1_000).default(200),
});
export type SearchQuery = z.infer<typeof searchQuerySchema>;

/** The HTTP server sets `secrets`, so a browser cannot choose it. */
export const valueSearchQuerySchema = searchQuerySchema.extend({
  secrets: z.boolean().default(false).describe('Also looks into Secrets'),
});
export type ValueSearchQuery = z.infer<typeof valueSearchQuerySchema>;

export const searchPageSchema = z.object({
  keys: z.array(keySchema),
  next: keySchema.exactOptional().describe('More may follow behind this key'),
  excerpts: z
    .array(z.object({ key: keySchema, before: z.string(), match: z.string(), after: z.string() }))
    .exactOptional()
    .describe('Of a search in values: the first match in each, except in Secrets'),
});
export type SearchPage = z.infer<typeof searchPageSchema>;
