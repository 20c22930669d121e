import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `verify -o json`. */
const verifySchema = z.object({
  restorable: z.array(z.object({ timeline: z.int(), from: z.int(), to: z.int() })),
  cluster: z.string(),
  depth: z.string(),
  verdict: z
    .string()
    .describe(
      'sound; partial: some revisions cannot be restored, or cannot be read here; failed: data that must match differs, or a test restore failed; damaged',
    ),
  fulls: z.int(),
  deltas: z.int(),
  bytesRead: z.int(),
  proofs: z.array(
    z.record(
      z.string(),
      z.unknown().describe('with --prove, the result of the test restore of each chain; see FORMAT.md'),
    ),
  ),
  findings: z.array(
    z.object({
      kind: z.string().describe('damaged, failed, partial or note'),
      what: z.string(),
      why: z.string(),
      remedy: z.string(),
    }),
  ),
  durationMs: z.number(),
});

export const JSON_OUTPUT: JsonOutput = {
  verify: { '`-o json`': verifySchema },
};
