import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `merge -o json`. */
const mergeSchema = z.object({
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

export const JSON_OUTPUT: JsonOutput = {
  merge: { '`-o json`': mergeSchema },
};
