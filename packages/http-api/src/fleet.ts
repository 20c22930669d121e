import { z } from 'zod';
import { revisionSchema, timeSchema } from '@etcd-ops/actions/browse/schemas';
import { healthProblemSchema } from '@etcd-ops/actions/live/schemas';
import { problemSchema } from './common.ts';
import { levelSchema, outcomesSchema } from './verdict.ts';

/**
 * The states of a cluster, worst first. A state names the main problem, and only the verdict says how urgent it is. Changes are first
 * captured from etcd into NATS, and then uploaded to the store. In the ids, "stored" means uploaded, and "proof" means test restore.
 */
export const CLUSTER_STATES = [
  'no-quorum',
  'corrupt',
  'refuses-writes',
  'keys-lost',
  'not-captured',
  'not-stored',
  'backup-fails',
  'quorum-unknown',
  'no-answer',
  'proof-failed',
  'member-down',
  'almost-full',
  'task-fails',
  'not-proven',
  'first-backup',
  'fine',
] as const;
export type ClusterState = (typeof CLUSTER_STATES)[number];

/** The description of a failure, in the user's language. */
export const describedFailureSchema = z.object({
  of: z.string().describe('What failed: `capture`, or a kind of task'),
  at: timeSchema,
  code: z.string(),
  title: z.string(),
  message: z.string().exactOptional().describe('The English message that the service reported'),
  detail: z.string(),
  isDetailOmitted: problemSchema.shape.isDetailOmitted,
  remedy: z.string(),
});
export type DescribedFailure = z.infer<typeof describedFailureSchema>;

/** An unresolved alarm about the deletion of a namespace, a CRD (`definition`) or many keys. */
const openDeletionSchema = z.object({
  id: z
    .string()
    .exactOptional()
    .describe(
      'The id of the deletion. To undelete its keys, pass the id in the field `deletion` of an undelete plan. The id is absent if several deletions together raised the alarm',
    ),
  at: timeSchema,
  what: z.enum(['namespace', 'definition', 'keys']),
  name: z.string().describe('The name of the namespace or CRD, or the prefix of the keys'),
  keys: z.int().describe('The number of keys that were deleted when the alarm was raised'),
  keysBefore: z.int().exactOptional(),
  timeline: z.int(),
  revision: revisionSchema.describe('The last revision before the deletion'),
  accident: z
    .string()
    .exactOptional()
    .describe(
      'An id that can be used instead of `id`. It selects this deletion, and also the related deletions just before and after it',
    ),
  moreDeletions: z
    .int()
    .exactOptional()
    .describe(
      'The number of related deletions that are included in this alarm, although each was serious enough for a separate alarm',
    ),
  release: z
    .object({ name: z.string(), namespace: z.string() })
    .exactOptional()
    .describe('The Helm release that was uninstalled'),
  objects: z
    .array(z.string())
    .exactOptional()
    .describe('The deleted objects that are important enough to raise an alarm on their own'),
  others: z.int().describe('The number of older alarms that are still open'),
});

const clusterProblemSchema = healthProblemSchema.extend({
  group: z
    .object({
      key: z.string(),
      isOneCause: z
        .boolean()
        .describe('Whether the problems have a single cause. If false, they are similar but may have separate causes'),
      store: z.string().exactOptional().describe('The store that causes the problems'),
    })
    .exactOptional()
    .describe(
      'Problems that have the same `group.key` can be shown as a single problem, even if they belong to different clusters',
    ),
  deletion: openDeletionSchema
    .omit({ others: true })
    .exactOptional()
    .describe('The deletion alarm, if the problem has the id `deletion`'),
  unpin: z
    .object({ pin: z.string(), command: z.array(z.string()) })
    .exactOptional()
    .describe(
      'The pin that keeps the state before the deletion in the backups, and the command that releases the pin. Releasing the pin clears the alarm',
    ),
  hasVolumes: z
    .literal(true)
    .exactOptional()
    .describe('Set if the advice is about PersistentVolumes that the deletion may put at risk'),
});
export type ClusterProblem = z.infer<typeof clusterProblemSchema>;

export const serviceProblemsSchema = z
  .array(healthProblemSchema)
  .exactOptional()
  .describe('The etcd-ops services that are not running');

/** One row of the web console's list of clusters. */
export const fleetClusterSchema = z.object({
  name: z.string(),
  labels: z.record(z.string(), z.string()),
  verdict: levelSchema.describe('The worst outcome. It is at least `warning` if the cluster has a problem'),
  outcomes: outcomesSchema,
  problems: z.array(clusterProblemSchema).describe('The problems, most urgent first'),
  invariants: z
    .record(z.string(), z.enum(['yes', 'no', 'unknown']))
    .exactOptional()
    .describe('The results of the health checks `chain`, `history`, `keys`, `records`, `etcd` and `alerts`'),
  unconfigured: z
    .array(z.string())
    .exactOptional()
    .describe('The checks whose feature is not configured: `keys` or `alerts`'),
  isUnconfirmed: z.literal(true).exactOptional().describe('Set if `verdict` is `unknown`'),
  state: z.enum(CLUSTER_STATES).describe('The main problem that the services report, whatever its severity'),
  urgency: z
    .enum(['bad', 'look', 'fine'])
    .describe('`bad` if `verdict` is `critical`, `look` if it is `warning`, and otherwise `fine`'),
  since: timeSchema.exactOptional().describe('When the cluster entered this state, if known'),
  counts: z
    .tuple([z.number(), z.number()])
    .exactOptional()
    .describe(
      'Two numbers that give details for `state`: a count of members, keys or bytes, and the corresponding total',
    ),
  failure: describedFailureSchema.exactOptional(),
  deletion: openDeletionSchema
    .exactOptional()
    .describe(
      'The newest open deletion alarm, set only in the list of clusters. While an alarm is open, `urgency` is `bad`, regardless of the state of the cluster',
    ),
  restorableTo: timeSchema
    .exactOptional()
    .describe('The time up to which every change is uploaded. It is absent if nothing is uploaded'),
  isCapturing: z
    .boolean()
    .exactOptional()
    .describe('Whether changes are currently captured from etcd into NATS. It is absent if unknown'),
  proof: z
    .object({
      at: timeSchema,
      verdict: z.string(),
      revision: revisionSchema.exactOptional().describe('The revision up to which the backups are verified'),
    })
    .exactOptional()
    .describe('The last test restore'),
  isProofUnknown: z
    .literal(true)
    .exactOptional()
    .describe(
      'Set if it is unknown whether a test restore has run, because the records of test restores were not read from the backup store',
    ),
  behind: z
    .int()
    .exactOptional()
    .describe('The number of revisions that etcd has written, but that etcd-ops has not yet read from etcd'),
  databaseBytes: z.number().exactOptional(),
  quotaBytes: z.number().exactOptional(),
  isAlmostFull: z.literal(true).exactOptional(),
  written: z.array(z.int().nullable()).exactOptional().describe('The number of revisions in each of the last 24 hours'),
  lastFull: z.object({ at: timeSchema, ok: z.boolean() }).exactOptional(),
  nextFull: timeSchema.exactOptional(),
});
export type FleetCluster = z.infer<typeof fleetClusterSchema>;

export const fleetSchema = z.object({
  asOf: timeSchema,
  verdict: levelSchema.describe('The verdict for the services and the listed clusters together'),
  problems: serviceProblemsSchema,
  clusters: z.array(fleetClusterSchema).describe('The clusters, worst verdict first'),
});
export type Fleet = z.infer<typeof fleetSchema>;
