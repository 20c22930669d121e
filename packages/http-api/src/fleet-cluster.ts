import { z } from 'zod';
import { memberSchema } from '@etcd-ops/actions/live/schemas';
import { backupFreshnessSchema, warningsShape } from '@etcd-ops/bus';
import { clusterPathSchema } from './common.ts';
import { revisionSchema, timeSchema } from '@etcd-ops/actions/browse/schemas';
import { describedFailureSchema, fleetClusterSchema, serviceProblemsSchema } from './fleet.ts';
import { levelSchema } from './verdict.ts';

/** A running or finished background task of a cluster, such as a full snapshot or a test restore. */
export const taskSchema = z.object({
  kind: z.string(),
  state: z.enum(['running', 'done', 'failed']),
  at: timeSchema,
  unproven: z
    .enum(['no-key', 'open', 'failed'])
    .exactOptional()
    .describe('Why a test restore ran to its end without confirming that the backups are correct'),
  bytesDone: z.number().exactOptional(),
  bytesTotal: z.number().exactOptional(),
  failure: describedFailureSchema.exactOptional(),
  isRetried: z
    .literal(true)
    .exactOptional()
    .describe('Set if the failed task is still queued, and will be tried again'),
  group: z.string().exactOptional().describe('An id shared by the tasks that failed with the same error'),
});
export type ClusterTask = z.infer<typeof taskSchema>;

const mirrorSchema = z.object({
  name: z.string(),
  target: z.string(),
  state: z
    .enum(['copying', 'following', 'paused', 'silent'])
    .describe('`silent` means that the mirror has stopped reporting'),
  at: timeSchema.describe('Last report'),
  behindRevisions: z.int().exactOptional(),
  lagMs: z.number().exactOptional().describe('How far the mirror lags behind. It is 0 if no change is pending'),
  delayMs: z.number().exactOptional().describe('The configured delay of the mirror'),
  differences: z.int().exactOptional().describe('Keys that differed in the last scheduled comparison'),
  comparedAt: timeSchema.exactOptional(),
});
export type ClusterMirror = z.infer<typeof mirrorSchema>;

/** The data for the web console's page about one cluster of a fleet. */
export const clusterDetailsSchema = z.object({
  asOf: timeSchema,
  verdict: levelSchema.describe('The verdict for the services and this cluster together'),
  cluster: fleetClusterSchema,
  problems: serviceProblemsSchema,
  lacksKey: z.literal(true).exactOptional().describe('Set if the restorer service has no key to decrypt the backups'),
  seenAt: timeSchema.exactOptional().describe('When the members were last polled'),
  isSilent: z
    .literal(true)
    .exactOptional()
    .describe('No member has responded since `seenAt`, so their state is unknown'),
  members: z.array(memberSchema),
  alarms: z.array(z.object({ kind: z.string(), member: z.string().exactOptional() })),
  tasks: z.array(taskSchema).describe('The running tasks, followed by the last task of each kind'),
  mirrors: z.array(mirrorSchema).describe('The etcd clusters that mirror this cluster'),
});
export type ClusterDetails = z.infer<typeof clusterDetailsSchema>;

export const clusterSettingsSchema = z.object({
  managedBy: z.enum(['file', 'operator']),
  restoreRoots: z.array(z.string()).describe('The directories inside which a restore may write'),
  memberPools: z
    .array(z.string())
    .exactOptional()
    .describe(
      'The members that have a restorer service on their host. To send a restore to one of these hosts, use the member name as the `pool`',
    ),
  settings: z.array(z.object({ name: z.string(), value: z.string(), isDefault: z.boolean() })),
});
export type ClusterSettings = z.infer<typeof clusterSettingsSchema>;

export const taskRequestSchema = z.strictObject({ kind: z.enum(['full', 'delta', 'verify']) });
export type TaskRequest = z.infer<typeof taskRequestSchema>;
export const taskStartSchema = z.object({
  id: z.string(),
  outcome: z
    .string()
    .exactOptional()
    .describe('`busy` if no task was started, because an earlier one of the same kind has not finished'),
});
export const taskPathSchema = clusterPathSchema.extend({ task: z.string().min(1).max(200) });

export const taskStateSchema = z.object({
  state: z.enum(['waiting', 'running', 'retrying', 'done', 'failed', 'unknown']),
  waitingFor: z
    .object({ reason: z.string(), message: z.string(), since: timeSchema })
    .exactOptional()
    .describe('What the task is waiting for: worker, store, slot, memory or disk'),
  phase: z.string().exactOptional(),
  bytesDone: z.number().exactOptional(),
  bytesTotal: z.number().exactOptional(),
  file: z
    .object({ path: z.string(), bytes: z.int(), sha256: z.string() })
    .exactOptional()
    .describe('The snapshot file that a restore wrote'),
  continuesAt: revisionSchema.exactOptional().describe('The revision to which a finished restore has bumped'),
  failure: describedFailureSchema.exactOptional(),
});
export type TaskState = z.infer<typeof taskStateSchema>;

/** Request to pin a revision, so that retention keeps the backups that are needed to restore it. */
export const newPinSchema = z.strictObject({
  name: z.string().min(1).max(200).exactOptional(),
  revision: revisionSchema.min(1),
  timeline: z.int().min(1),
  reason: z.string().min(1).max(1_000),
});
export const namedBackupSchema = z.strictObject({ name: z.string().min(1).max(200) });
export const pinPathSchema = clusterPathSchema.extend({ pin: z.string().min(1).max(200) });
export const pinAnsweredSchema = z.object({ id: z.string(), ...warningsShape });

export const clusterTokenSchema = z.string().min(1).max(128);

/** Request to restore a backup into the data directories of new members. */
export const restoreBodySchema = z.strictObject({
  changes: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.array(z.string())]))
    .exactOptional()
    .describe(
      'Options that modify the restored data, such as `keepHistory` and `leases`. They have the same names as in the NATS request `etcdops.restore`',
    ),
  revision: revisionSchema.min(1).exactOptional().describe('The revision to restore. The default is the newest'),
  timeline: z.int().min(1).exactOptional(),
  members: z
    .array(
      z.strictObject({
        name: z.string().min(1).max(200),
        peerUrl: z.string().min(1).max(2_000),
        dataDir: z.string().min(1).max(4_096),
      }),
    )
    .min(1)
    .max(64),
  token: clusterTokenSchema.exactOptional().describe('The --initial-cluster-token of etcd. The default is a new token'),
  asFile: z
    .literal(true)
    .exactOptional()
    .describe(
      'Writes `snapshot.db`, a standard snapshot file, instead of a data directory. Give exactly one member, whose directory receives the file',
    ),
  isWatched: z
    .boolean()
    .exactOptional()
    .describe(
      'By default, the revision of the restored cluster is bumped above every revision that clients have seen. With false, it is not bumped',
    ),
});
export type RestoreBody = z.infer<typeof restoreBodySchema>;

/** Preview of a restore, which the user sees before starting it. */
export const restorePlanSchema = z.object({
  starts: z
    .array(z.object({ member: z.string(), command: z.array(z.string()) }))
    .exactOptional()
    .describe('The command that starts etcd on each restored directory, as a list of arguments'),
  answering: z.array(z.string()).exactOptional().describe('The members of the old cluster that are still running'),
  revision: revisionSchema,
  timeline: z.int(),
  time: timeSchema.exactOptional(),
  freshness: backupFreshnessSchema.exactOptional(),
  deltas: z.int(),
  bytesToFetch: z.number(),
  databaseBytes: z.number().describe('The database size of each member'),
  quotaBytes: z
    .number()
    .optional()
    .describe('The quota with which etcd will start. It is absent if unknown or disabled'),
  estimatedSeconds: z
    .number()
    .exactOptional()
    .describe(
      'The estimated duration of the restore. The estimate assumes that restoring each member takes as long as the most recent test restore took',
    ),
  continuesAt: revisionSchema.exactOptional(),
  token: clusterTokenSchema.describe(
    'The cluster token. It is new for each plan, so that members of the old cluster cannot join the restored one',
  ),
  ...warningsShape,
  command: z.array(z.string()).describe('The equivalent command, as a list of arguments'),
});
export type RestorePlan = z.infer<typeof restorePlanSchema>;
