import { z } from 'zod';
import { timeSchema } from '@etcd-ops/actions/browse/schemas';
import { healthProblemSchema } from '@etcd-ops/actions/live/schemas';

export const levelSchema = z.enum(['good', 'unknown', 'warning', 'critical']);

export const outcomesSchema = z.object({
  current: levelSchema.describe('Whether the backups are current'),
  restorable: levelSchema.describe('Whether the backups can be restored'),
  etcd: levelSchema.describe('Whether etcd works'),
  intact: levelSchema.describe('Whether no data is lost'),
});

/** What `etcd-ops status` says about a cluster on the console's machine. */
export const clusterVerdictSchema = z.object({
  asOf: timeSchema,
  verdict: z
    .enum(['critical', 'warning', 'unknown', 'well'])
    .describe('The verdict for the cluster and its daemon together. `well` is the level `good`'),
  outcomes: outcomesSchema.exactOptional().describe('Absent if the console reads a file, a copy or a fleet'),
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
