import { z } from 'zod';

/** Describes the output of `demo -o json`. */
export const demoSchema = z.object({
  etcdVersion: z.string(),
  seed: z.int(),
  load: z.object({ requests: z.int(), events: z.int(), bytes: z.int(), leases: z.int(), revision: z.int() }),
  lag: z.object({ medianMs: z.number(), maxMs: z.number(), samples: z.int() }),
  store: z.object({ fulls: z.int(), deltas: z.int(), bytes: z.int(), rows: z.int() }),
  restores: z.array(
    z.object({
      title: z.string(),
      revision: z.int(),
      restoreMs: z.number(),
      keys: z.int(),
      leases: z.int(),
      endedLeases: z.int(),
      hash: z.int(),
      equal: z.boolean(),
      differences: z.array(z.string()),
      dataDir: z.string(),
    }),
  ),
  fork: z.object({
    title: z.string(),
    timelines: z.array(z.int()),
    revision: z.int(),
    equal: z.boolean(),
    differences: z.array(z.string()),
  }),
  equal: z.boolean(),
  totalMs: z.number(),
});
