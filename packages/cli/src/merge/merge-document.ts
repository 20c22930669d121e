import { z } from 'zod';

/** `merge -o json`. */
export const mergeSchema = z.object({
  dryRun: z.boolean(),
  windows: z.array(
    z.object({
      key: z.string().optional(),
      mergedBytes: z.int().optional(),
      rows: z.int().optional(),
      timeline: z.int(),
      windowMs: z.number(),
      first: z.int(),
      last: z.int(),
      inputs: z.int(),
      bytes: z.int(),
    }),
  ),
});
