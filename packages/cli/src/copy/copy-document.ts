import { z } from 'zod';

/** `copy -o json`. */
export const copySchema = z.object({
  cluster: z.string(),
  planned: z.object({ objects: z.int(), bytes: z.int() }),
  copied: z.object({ objects: z.int(), bytes: z.int() }),
  present: z.object({ objects: z.int(), bytes: z.int() }),
  damaged: z.array(z.object({ key: z.string(), reason: z.string() })),
  incomplete: z.array(z.object({ key: z.string(), missing: z.string(), bytes: z.int(), modifiedAtMs: z.number() })),
  gone: z.array(z.string().describe('removed during the copy')),
  foreign: z.int(),
  warnings: z.array(z.string()),
  holdProblem: z.string().describe('why the source is not held').optional(),
  dryRun: z.boolean(),
  from: z.string(),
  to: z.string(),
  durationMs: z.number(),
});
