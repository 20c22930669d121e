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
  differing: z.array(z.string().describe('the target has an object with this name but different content')),
  gone: z.array(z.string().describe('an object that was deleted from the source during the copy')),
  foreign: z.int(),
  warnings: z.array(z.string()),
  holdProblem: z
    .string()
    .describe('why the source backups could not be protected from garbage collection during the copy')
    .optional(),
  restoreCommand: z.string().describe('the command that restores a snapshot file from the copy').optional(),
  dryRun: z.boolean(),
  from: z.string(),
  to: z.string(),
  durationMs: z.number(),
});

export const JSON_OUTPUT: JsonOutput = {
  copy: { '`-o json`': copySchema },
};
