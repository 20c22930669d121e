import { z } from 'zod';

/** `check -o json`. */
export const checkSchema = z.object({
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
    }),
  ),
});
