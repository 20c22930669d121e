import { describedProblemSchema, invariantsSchema } from '@etcd-ops/health';
import { z } from 'zod';
import type { JsonOutput } from '../output/json-output-type.ts';

/** Describes the output of `check -o json`. */
const checkSchema = z.object({
  cluster: z.string(),
  counts: z.object({ ok: z.int(), skip: z.int(), warn: z.int(), fail: z.int() }),
  findings: z.array(
    z.object({
      level: z.string().describe('ok, skip, warn or fail'),
      id: z.string().describe('for programs: etcd.quorum, store.lifecycle, backup.full, ...'),
      what: z.string(),
      why: z.string(),
      remedy: z.string().optional(),
      code: z.string().optional(),
      answer: z.string().describe('of --full-probe: yes, no or unknown').optional(),
    }),
  ),
  problems: z.array(describedProblemSchema).describe('the most urgent first; the exit code follows the findings'),
  invariants: invariantsSchema,
});

export const JSON_OUTPUT: JsonOutput = {
  check: { '`-o json`': checkSchema },
};
