import { describedProblemSchema, invariantsSchema, outcomesSchema, verdictSchema } from '@etcd-ops/health';
import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `check -o json`. */
const checkSchema = z.object({
  cluster: z.string(),
  verdict: verdictSchema,
  outcomes: outcomesSchema,
  counts: z.object({ ok: z.int(), skip: z.int(), warn: z.int(), fail: z.int() }),
  findings: z.array(
    z.object({
      level: z.string().describe('ok, skip, warn or fail'),
      id: z.string().describe('an identifier for scripts: etcd.quorum, store.lifecycle, backup.full, ...'),
      what: z.string(),
      why: z.string(),
      remedy: z.string().optional(),
      code: z.string().optional(),
      answer: z.string().describe('the result of a --full-probe test: yes, no or unknown').optional(),
    }),
  ),
  problems: z.array(describedProblemSchema).describe('the problems, most urgent first'),
  invariants: invariantsSchema,
});

export const JSON_OUTPUT: JsonOutput = {
  check: { '`-o json`': checkSchema },
};
