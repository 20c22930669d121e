import { z } from 'zod';
import { keySchema, momentIdSchema, revisionSchema, timeSchema } from './common.ts';

/** Asks for one level of the console's usage map, which shows what takes up space. Its parts are kinds, namespaces, folders or keys. */
export const usageQuerySchema = z.object({
  by: z
    .enum(['kind', 'namespace', 'key'])
    .default('key')
    .describe('Group Kubernetes objects by kind or by namespace, or raw keys by their segments'),
  node: z.string().max(400_000).default('').describe('The `node` of a part; empty for the top level'),
  since: momentIdSchema.exactOptional().describe('An earlier point in time whose sizes are returned as well'),
  limit: z.coerce.number().int().min(1).max(2_000).default(300),
});
export type UsageQuery = z.infer<typeof usageQuerySchema>;

export const liveUsageQuerySchema = usageQuerySchema.omit({ since: true }).extend({
  notBefore: timeSchema
    .exactOptional()
    .describe('Reuse a measurement whose `asOf` is this time or later, instead of reading etcd again'),
  wait: z
    .literal('briefly')
    .exactOptional()
    .describe('If the measurement takes longer than a second, return only `progress`'),
});
export type LiveUsageQuery = z.infer<typeof liveUsageQuerySchema>;

const amountsSchema = z.object({
  keys: z.int(),
  bytes: z.int().describe('The size of the keys and their current values'),
  keysBefore: z.int().exactOptional().describe('The number of keys at the earlier point in time'),
  bytesBefore: z.int().exactOptional(),
});
export type UsageAmounts = z.infer<typeof amountsSchema>;

const partSchema = amountsSchema.extend({
  name: z.string().describe('Empty for objects without a namespace'),
  node: z.string().exactOptional().describe('Set only for an entry that contains further entries'),
  key: keySchema.exactOptional().describe('Set only for keys'),
});
export type UsagePart = z.infer<typeof partSchema>;

export const usageSchema = z.object({
  path: z
    .array(z.object({ name: z.string(), node: z.string() }))
    .describe('The path from the top level to this level. Folders that contain only a single subfolder are skipped'),
  total: amountsSchema,
  parts: z.array(partSchema).describe('Sorted by size, largest first; with `since`, by the change in size'),
  more: z.int().describe('The number of smaller parts that are not listed'),
  isEstimated: z.boolean().describe('Always false, because every key is measured'),
  asOf: timeSchema.exactOptional().describe('For a running cluster, when the measurement began'),
  revision: revisionSchema
    .exactOptional()
    .describe(
      'For a running cluster, the measured revision. Absent if etcd compacted it, so that some keys were measured at a later one',
    ),
  progress: amountsSchema
    .pick({ keys: true, bytes: true })
    .exactOptional()
    .describe('What has been read so far, if the measurement is unfinished. Repeat the request with `notBefore`'),
});
export type Usage = z.infer<typeof usageSchema>;
