import { z } from 'zod';
import { keySchema, momentIdSchema } from './common.ts';

/** Asks for one level of the console's usage map, which shows what takes up space. Its parts are kinds, namespaces, folders or keys. */
export const usageQuerySchema = z.object({
  by: z
    .enum(['kind', 'namespace', 'key'])
    .default('key')
    .describe('Objects of Kubernetes by kind or by namespace, or the parts of raw keys'),
  node: z.string().max(400_000).default('').describe('The `node` of a part; empty: the top'),
  since: momentIdSchema.exactOptional().describe('An earlier moment: also tells the sizes of then'),
  limit: z.coerce.number().int().min(1).max(2_000).default(300),
});
export type UsageQuery = z.infer<typeof usageQuerySchema>;

export const liveUsageQuerySchema = usageQuerySchema.omit({ since: true });
export type LiveUsageQuery = z.infer<typeof liveUsageQuerySchema>;

const amountsSchema = z.object({
  keys: z.int(),
  bytes: z.int().describe('Keys with their current values'),
  keysBefore: z.int().exactOptional().describe('At the earlier moment'),
  bytesBefore: z.int().exactOptional(),
});
export type UsageAmounts = z.infer<typeof amountsSchema>;

const partSchema = amountsSchema.extend({
  name: z.string().describe('Empty: objects without a namespace'),
  node: z.string().exactOptional().describe('Only what has parts of its own'),
  key: keySchema.exactOptional().describe('Only keys have one'),
});
export type UsagePart = z.infer<typeof partSchema>;

export const usageSchema = z.object({
  path: z
    .array(z.object({ name: z.string(), node: z.string() }))
    .describe('From the top to this level. Folders that have only one folder are skipped'),
  total: amountsSchema,
  parts: z.array(partSchema).describe('The largest first; with `since`, the largest change'),
  more: z.int().describe('How many smaller ones there are'),
  isEstimated: z.boolean().describe('Sizes come from a part of the keys'),
});
export type Usage = z.infer<typeof usageSchema>;
