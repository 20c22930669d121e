import { z } from 'zod';
import { deletionAlarmSchema } from '../deletion-alarm.ts';
import { failureSchema } from '../failure.ts';
import { earlierFailuresSchema } from '../tasks/last-done.ts';
import { unableMachineSchema } from '../instance.ts';
import { mirrorReportSchema } from '../mirror-report.ts';
import { lastApplySchema } from '../last-apply.ts';
import { deliverySchema } from '../notice.ts';
import { captureFactsSchema, leaseRefusalSchema } from '../owner.ts';
import { blockedSchema } from '../tasks/summaries/retention-summaries.ts';
import { lostKeysSchema } from '../tasks/summaries/upload-summaries.ts';
import { durableStateSchema, schedulesSchema, standingFailureSchema } from './status-api.ts';
import { isoTimeSchema, nameSchema, revisionSchema } from '../tasks/task-base.ts';

/** The location of a backup store. `server` is the host name of the store's endpoint. Without an endpoint, it is the account or region. */
const storeLocationSchema = z.object({ bucket: z.string(), server: z.string().exactOptional() });
export type StoreLocation = z.infer<typeof storeLocationSchema>;

/** `etcdops.fleet`: returns a status report for each cluster, in the order of their names. */
export const fleetRequestSchema = z.strictObject({
  /** The value of `next` from the previous page. */
  after: nameSchema.exactOptional(),
  /**
   * Makes the server read repositories from their stores again before answering, instead of using its cache. A cluster name refreshes that
   * cluster's repository. `true` refreshes the 20 repositories with the oldest cache entries.
   */
  confirm: z.union([z.literal(true), nameSchema]).exactOptional(),
});
export type FleetRequest = z.infer<typeof fleetRequestSchema>;

/** The last finished task of one kind. Only a few fields of the task's result are included. */
const finishedSchema = z.object({
  at: isoTimeSchema,
  ok: z.boolean(),
  /** For a failed task, this is the scheduled time of the last run that succeeded. */
  tick: isoTimeSchema.exactOptional(),
  bytes: z.number().min(0).exactOptional(),
  revision: revisionSchema.exactOptional(),
  /** For a full snapshot, this is the size of its database. */
  plainBytes: z.number().min(0).exactOptional(),
  /** Set if most keys of the previous full snapshot are missing from this full snapshot. */
  lostKeys: lostKeysSchema.exactOptional(),
  /** Why the changes that this task uploaded could not be checked for deletions. */
  reviewFailure: z.string().exactOptional(),
  /** Set if a verification had no key to decrypt the backups. */
  isUnreadable: z.literal(true).exactOptional(),
  /** Set while the hashes that a `witness` task has read from the members differ. */
  isDisagreement: z.literal(true).exactOptional(),
  /** Set if readers of the repository prevent garbage collection from deleting expired objects. */
  blocked: blockedSchema.exactOptional(),
  failure: failureSchema.exactOptional(),
  /** The restores that failed shortly before this one, newest first. */
  earlierFailures: earlierFailuresSchema.exactOptional(),
});

/** The newest test restore. */
const provenSchema = z.object({
  at: isoTimeSchema,
  /** `failed` means that a restore would not reproduce the cluster's data. `open` means that there is no hash to compare with yet. */
  verdict: z.string().max(32),
  revision: revisionSchema.exactOptional(),
  problem: z.string().max(4096).exactOptional(),
  /** Duration of the test restore. If etcd was started on the result, this includes the time until the first write. */
  recoveryMs: z.number().min(0).exactOptional(),
});

/**
 * The open alarms about deletions in etcd. An alarm pins a backup from before the deletion. The alarm stays open until the deletion is
 * undone, or that pin is removed.
 */
const openAlarmsSchema = z.object({
  open: z.number().int().min(1),
  newest: deletionAlarmSchema
    .pick({
      at: true,
      what: true,
      name: true,
      keys: true,
      keysBefore: true,
      timeline: true,
      revision: true,
      accident: true,
      moreDeletions: true,
      release: true,
      objects: true,
    })
    /** The id is absent if several deletions together triggered the alarm. */
    .extend({ id: deletionAlarmSchema.shape.id.exactOptional() }),
  /** The few most severe alarms. Among equally severe alarms, the newest comes first. */
  alarms: z.array(deletionAlarmSchema).exactOptional(),
});

const storedBackupSchema = z.object({
  timeMs: z.number().min(0),
  revision: z.int().min(0),
  bytes: z.int().min(0),
  /** Number of live keys in a full snapshot. */
  keys: z.int().min(0).exactOptional(),
});

/**
 * The last backups and test restores. Times are milliseconds since 1970. Zero means that the repository has none, and unknown values are
 * absent.
 */
const lastStoredSchema = z.object({
  full: storedBackupSchema.exactOptional(),
  delta: storedBackupSchema.exactOptional(),
  /** Time of the last test restore whose result matched the cluster's data. Tests from before a restore of the cluster count too. */
  provenMs: z.number().min(0).exactOptional(),
  proofFailedMs: z.number().min(0).exactOptional(),
  /** When the cluster's oldest timeline began. */
  beganMs: z.number().min(0).exactOptional(),
  /** True if the cluster's newest timeline began with a restore from a snapshot. */
  isRestored: z.boolean().exactOptional(),
});

/** What the restore service found when it last read the repository. A client skips any listed problem whose id it does not know. */
const repositoryReadingSchema = z.object({
  /** When the restorer began to read the repository. */
  at: isoTimeSchema,
  /** The time after which this result is outdated, unless it is refreshed. */
  expiresAt: isoTimeSchema.exactOptional(),
  /** The results of the repository checks `chain`, `keys` and `records`. Each is `yes`, `no` or `unknown`. */
  invariants: z.record(z.string(), z.string()).exactOptional(),
  /** The newest state that could be restored from the store when the repository was read. */
  restorable: durableStateSchema.exactOptional(),
  /** The backups are encrypted, and the restorer has no key for them. */
  lacksKey: z.literal(true).exactOptional(),
  /** The newest backups are not encrypted. */
  isPlainText: z.literal(true).exactOptional(),
  /** The newest successful test restore, which another host may have recorded. */
  proven: provenSchema.exactOptional(),
  /** The last backups and test restores, for the metrics. */
  lastStored: lastStoredSchema.exactOptional(),
  /** Set if the stored result of a test restore cannot be read. */
  hasUnreadableProof: z.literal(true).exactOptional(),
  problems: z.array(
    z.object({
      id: z.string().max(64),
      since: isoTimeSchema.exactOptional(),
      facts: z.record(z.string(), z.unknown()),
    }),
  ),
});

/** What the writer records in a repository show. Without `renewedAt`, no daemon or fleet writes there, or the records are unreadable. */
const leaseFactsSchema = z.object({
  /** The revisions at which the writers saw etcd. */
  seen: z.array(durableStateSchema),
  /** When the last daemon or fleet began to write, and when it last renewed or ended its lease. */
  since: isoTimeSchema.exactOptional(),
  renewedAt: isoTimeSchema.exactOptional(),
  renewMs: z.number().min(0).exactOptional(),
  deltaPeriodMs: z.number().min(0).exactOptional(),
  /** If etcd is down, the outage counts from this time at the latest. */
  unseenSince: isoTimeSchema.exactOptional(),
  /** A revision that should have been uploaded by now. */
  due: durableStateSchema.exactOptional(),
  /** How far the writer's clock is ahead. The times above are corrected for that. */
  aheadMs: z.number().exactOptional(),
  isSuspended: z.literal(true).exactOptional(),
});
export type LeaseFacts = z.infer<typeof leaseFactsSchema>;

/**
 * The backup status of one cluster. `capture` is the state of its watch, and `durable` is the newest uploaded revision. `last` has the last
 * finished task of each kind, and `proven` the last test restore.
 */
export const clusterReportSchema = z.object({
  cluster: nameSchema,
  labels: z.record(z.string(), z.string()).exactOptional(),
  /** The watcher that captures the cluster, if there is one. */
  watcher: nameSchema.exactOptional(),
  watchedSince: isoTimeSchema.exactOptional(),
  /** When the cluster's settings were last changed. Like `lease`, it is sent only while the backups seem to be behind. */
  registeredAt: isoTimeSchema.exactOptional(),
  lease: leaseFactsSchema.exactOptional(),
  capture: captureFactsSchema.exactOptional(),
  leaseRefusal: leaseRefusalSchema.exactOptional(),
  durable: durableStateSchema.exactOptional(),
  last: z.record(z.string(), finishedSchema),
  proven: provenSchema.exactOptional(),
  /** The location of the cluster's backup store. */
  store: storeLocationSchema.exactOptional(),
  /** Set if an upload to the store's server has failed, for any cluster, and no upload to that server has succeeded since. */
  storeOutage: z.object({ code: z.string(), at: isoTimeSchema }).exactOptional(),
  /** The secondary stores. Each has a copy of everything that was uploaded to the primary store before the time in `copiedAt`. */
  destinations: z
    .array(
      z.object({
        name: nameSchema,
        periodMs: z.number().min(0),
        copiedAt: isoTimeSchema.exactOptional(),
        store: storeLocationSchema.exactOptional(),
      }),
    )
    .exactOptional(),
  /** The stores that are local directories, although their settings look like a remote location. */
  mistakenFolders: z.array(z.object({ folder: z.string(), mistakenFor: z.string() })).exactOptional(),
  /** The machines that would be unable to take over this cluster's backups in a failover. */
  unableMachines: z.array(unableMachineSchema).exactOptional(),
  /** The mirrors that have reported their status in the last few days. */
  mirrors: z.array(mirrorReportSchema).exactOptional(),
  deletions: openAlarmsSchema.exactOptional(),
  /** The state of the cluster's backups in the store. The field is absent until the restorer service has read them. */
  repository: repositoryReadingSchema.exactOptional(),
  /** The notification channels that are failing. The field is absent if that is unknown. */
  undelivered: deliverySchema.shape.failures.exactOptional(),
  hasNoReceiver: deliverySchema.shape.hasNoReceiver,
  schedules: schedulesSchema,
  failures: z.array(standingFailureSchema),
});
export type ClusterReport = z.infer<typeof clusterReportSchema>;

/** A NATS node whose replica of at least one stream has been out of date for `forMs`. */
const natsNodeSchema = z.object({ node: z.string(), isDown: z.boolean(), forMs: z.number().min(0) });
export type DegradedNode = z.infer<typeof natsNodeSchema>;

export const fleetAnswerSchema = z.object({
  at: isoTimeSchema,
  /** Number of clusters on all pages. */
  total: z.number().int().min(0),
  clusters: z.array(clusterReportSchema),
  /** Whether each service is running, as in `etcdops.status`. The values may be up to half a minute old. */
  services: z.record(z.string(), z.boolean()).exactOptional(),
  /**
   * The NATS nodes that are down or lagging. The field is absent if the state of the nodes is unknown, or if the reply comes from etcd-ops
   * 0.7 or earlier.
   */
  degradedNodes: z.array(natsNodeSchema).exactOptional(),
  /** For a request with `confirm`: whether the stores responded in time. */
  confirmed: z.boolean().exactOptional(),
  /**
   * The outcome of the last `etcd-ops apply`. If the deployment was rebuilt, `forgotten` lists the clusters that it had before. `forgotten`
   * is absent if those clusters are unknown.
   */
  lastApply: lastApplySchema.extend({ forgotten: z.array(z.string()).exactOptional() }).exactOptional(),
  /** The value to send as `after` for the next page. It is absent on the last page. */
  next: nameSchema.exactOptional(),
});
export type FleetAnswer = z.infer<typeof fleetAnswerSchema>;
