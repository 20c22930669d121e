import { z } from 'zod';
import { timeSchema } from '@etcd-ops/actions/browse/schemas';
import { healthProblemSchema } from '@etcd-ops/actions/live/schemas';

/** What `etcd-ops status` says about a cluster on the console's machine. */
export const clusterVerdictSchema = z.object({
  asOf: timeSchema,
  verdict: z
    .enum([
      'critical',
      'warning',
      'well',
      'backups-well',
      'quota-unknown',
      'behind',
      'lacks-newest',
      'unchecked',
      'unknown',
    ])
    .describe(
      '`critical` and `warning`: the severity of the first problem. `backups-well`: the state of etcd is unknown. `behind`: etcd is ahead of the backups. `unknown`: no daemon writes to the repository, or the console reads a file, a copy or a fleet',
    ),
  problems: z.array(healthProblemSchema).describe('The problems of the cluster and of its daemon, most urgent first'),
  invariants: z
    .record(z.string(), z.enum(['yes', 'no', 'unknown']))
    .describe('The results of the health checks, as in `status -o json`'),
  writer: z
    .object({ host: z.string(), renewedAt: timeSchema })
    .exactOptional()
    .describe('The active daemon, according to its lease in the repository'),
});
export type ClusterVerdict = z.infer<typeof clusterVerdictSchema>;
