import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `copy -o json`. */
const copySchema = z.object({
  cluster: z.string(),
  planned: z.object({ objects: z.int(), bytes: z.int() }),
  copied: z.object({ objects: z.int(), bytes: z.int() }),
  present: z.object({ objects: z.int(), bytes: z.int() }),
  damaged: z.array(z.object({ key: z.string(), reason: z.string() })),
  incomplete: z.array(z.object({ key: z.string(), missing: z.string(), bytes: z.int(), modifiedAtMs: z.number() })),
  differing: z.array(z.string().describe('the target has other content')),
  gone: z.array(z.string().describe('removed during the copy')),
  foreign: z.int(),
  warnings: z.array(z.string()),
  holdProblem: z.string().describe('why the source is not held').optional(),
  restoreCommand: z.string().describe('restores a snapshot file from the copy').optional(),
  dryRun: z.boolean(),
  from: z.string(),
  to: z.string(),
  durationMs: z.number(),
});

export const JSON_OUTPUT: JsonOutput = {
  copy: { '`-o json`': copySchema },
};
