import { z } from 'zod';
import { revisionSchema, timeSchema } from '@etcd-ops/actions/browse/schemas';
import { healthProblemSchema } from '@etcd-ops/actions/live/schemas';

/**
 * The states of a cluster, worst first, each with its urgency: `bad` is critical, `look` is a warning, and `fine` is healthy. Changes are
 * first captured (from etcd into NATS) and then stored (in the backup store). A proof is a test restore.
 */
export const CLUSTER_STATES = {
  'no-quorum': 'bad',
  corrupt: 'bad',
  'refuses-writes': 'bad',
  'keys-lost': 'bad',
  'not-captured': 'bad',
  'not-stored': 'bad',
  'backup-fails': 'bad',
  'quorum-unknown': 'look',
  'no-answer': 'look',
  'proof-failed': 'look',
  'member-down': 'look',
  'almost-full': 'look',
  'task-fails': 'look',
  'not-proven': 'look',
  'first-backup': 'look',
  fine: 'fine',
} as const;
export type ClusterState = keyof typeof CLUSTER_STATES;
export type Urgency = (typeof CLUSTER_STATES)[ClusterState];

const clusterStateSchema = z.enum(Object.keys(CLUSTER_STATES) as [ClusterState, ...ClusterState[]]);

/** Why something failed, in the reader's language. */
export const describedFailureSchema = z.object({
  of: z.string().describe('`capture`, or the kind of the task'),
  at: timeSchema,
  code: z.string(),
  title: z.string(),
  detail: z.string(),
  remedy: z.string(),
});
export type DescribedFailure = z.infer<typeof describedFailureSchema>;

/** An unresolved alarm about the deletion of a namespace, a CRD (`definition`) or many keys. */
const openDeletionSchema = z.object({
  id: z.string().exactOptional().describe('For the selection `deletion` of a plan; absent: several deletions added up'),
  at: timeSchema,
  what: z.enum(['namespace', 'definition', 'keys']),
  name: z.string().describe('Of the namespace or CRD, or the prefix of the keys'),
  keys: z.int().describe('Gone when the alarm was raised'),
  keysBefore: z.int().exactOptional(),
  timeline: z.int(),
  revision: revisionSchema.describe('The last one before it'),
  accident: z.string().exactOptional().describe('Like `id`, with the deletions just before and after it'),
  moreDeletions: z.int().exactOptional().describe('Those among them that would have raised alarms of their own'),
  release: z.object({ name: z.string(), namespace: z.string() }).exactOptional().describe('That Helm uninstalled'),
  objects: z.array(z.string()).exactOptional().describe('Those that are worth an alarm by themselves'),
  others: z.int().describe('Older alarms that are open, too'),
});

const clusterProblemSchema = healthProblemSchema.extend({
  group: z
    .object({
      key: z.string(),
      isOneCause: z.boolean().describe('False: the problems are alike, but may have separate causes'),
      store: z.string().exactOptional().describe('The store that is the cause'),
    })
    .exactOptional()
    .describe('Problems with the same key can be shown as one, also across clusters'),
  deletion: openDeletionSchema.omit({ others: true }).exactOptional().describe('The alarm of the problem `deletion`'),
  unpin: z
    .object({ pin: z.string(), command: z.array(z.string()) })
    .exactOptional()
    .describe('The pin whose release acknowledges the deletion, and the command that releases it'),
  hasVolumes: z.literal(true).exactOptional().describe('The advice is about disks that the deletion may endanger'),
});
export type ClusterProblem = z.infer<typeof clusterProblemSchema>;

export const serviceProblemsSchema = z
  .array(healthProblemSchema)
  .exactOptional()
  .describe('The services that do not run');

/** One row of the web console's list of clusters. */
export const fleetClusterSchema = z.object({
  name: z.string(),
  labels: z.record(z.string(), z.string()),
  problems: z.array(clusterProblemSchema).describe('The most urgent first'),
  invariants: z
    .record(z.string(), z.enum(['yes', 'no', 'unknown']))
    .exactOptional()
    .describe('By their names: `chain`, `history`, `keys`, `records`, `etcd` and `alerts`'),
  unconfigured: z.array(z.string()).exactOptional().describe('The invariants about what is off: `keys` and `alerts`'),
  isUnconfirmed: z
    .literal(true)
    .exactOptional()
    .describe('It has no problem, but no fresh evidence of its backups either'),
  state: clusterStateSchema,
  urgency: z.enum(['bad', 'look', 'fine']),
  since: timeSchema.exactOptional().describe('Since when it is in this state, if known'),
  counts: z.tuple([z.number(), z.number()]).exactOptional().describe('Of the state: members, keys or bytes, and all'),
  failure: describedFailureSchema.exactOptional(),
  deletion: openDeletionSchema
    .exactOptional()
    .describe('In the list of clusters: the newest open alarm. It makes `urgency` bad, whatever the state'),
  restorableTo: timeSchema.exactOptional().describe('Every change before it is stored; absent: nothing is'),
  isCapturing: z.boolean().exactOptional().describe('The changes of etcd reach NATS now; absent: not known'),
  proof: z
    .object({
      at: timeSchema,
      verdict: z.string(),
      revision: revisionSchema.exactOptional().describe('Proven up to here'),
    })
    .exactOptional()
    .describe('The last restore that was compared with the cluster'),
  isProofUnknown: z.literal(true).exactOptional().describe('There may be a proof that was not read'),
  behind: z.int().exactOptional().describe('Revisions that are not captured yet'),
  databaseBytes: z.number().exactOptional(),
  quotaBytes: z.number().exactOptional(),
  isAlmostFull: z.literal(true).exactOptional(),
  written: z.array(z.int().nullable()).exactOptional().describe('Revisions by hour, the last 24 hours'),
  lastFull: z.object({ at: timeSchema, ok: z.boolean() }).exactOptional(),
  nextFull: timeSchema.exactOptional(),
});
export type FleetCluster = z.infer<typeof fleetClusterSchema>;

export const fleetSchema = z.object({
  asOf: timeSchema,
  problems: serviceProblemsSchema,
  clusters: z.array(fleetClusterSchema).describe('The worst first'),
});
export type Fleet = z.infer<typeof fleetSchema>;
