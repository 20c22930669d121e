import { z } from 'zod';
import { deletionAlarmSchema } from '../deletion-alarm.ts';
import { failureSchema } from '../failure.ts';
import { unableMachineSchema } from '../instance.ts';
import { mirrorReportSchema } from '../mirror-report.ts';
import { lastApplySchema } from '../last-apply.ts';
import { deliverySchema } from '../notice.ts';
import { captureFactsSchema } from '../owner.ts';
import { durableStateSchema, schedulesSchema, standingFailureSchema } from './status-api.ts';
import { isoTimeSchema, nameSchema, revisionSchema } from '../tasks/task-base.ts';

/** `server` is the host of the endpoint, or else the account or the region. */
const storeLocationSchema = z.object({ bucket: z.string(), server: z.string().exactOptional() });
export type StoreLocation = z.infer<typeof storeLocationSchema>;

/** `etcdops.fleet`: returns a status report for each cluster, in the order of their names. */
export const fleetRequestSchema = z.strictObject({
  /** `next` of the page before. */
  after: nameSchema.exactOptional(),
  /** First checks the cached state of repositories against their stores: that of the named cluster, or with `true` the 20 oldest. */
  confirm: z.union([z.literal(true), nameSchema]).exactOptional(),
});
export type FleetRequest = z.infer<typeof fleetRequestSchema>;

/** Says that readers of the repository keep garbage collection from removing full snapshots that were due at `since`. */
export const blockedSchema = z.object({
  since: isoTimeSchema,
  fulls: z.number().int().min(0),
  by: z.string().max(400),
});

/** The last finished task of a kind, without most of its summary. */
const finishedSchema = z.object({
  at: isoTimeSchema,
  ok: z.boolean(),
  /** For a failed task, this is the scheduled time of the last run that succeeded. */
  tick: isoTimeSchema.exactOptional(),
  bytes: z.number().min(0).exactOptional(),
  revision: revisionSchema.exactOptional(),
  /** For a full, this is the size of its database. */
  plainBytes: z.number().min(0).exactOptional(),
  /** It is set if a full lacks most keys of the previous one. */
  lostKeys: z.object({ before: z.number(), now: z.number() }).exactOptional(),
  /** It is set if a verification had no key for the backups. */
  isUnreadable: z.literal(true).exactOptional(),
  /** It is set if readers keep garbage collection from removing objects that were due at `since`. */
  blocked: blockedSchema.exactOptional(),
  failure: failureSchema.exactOptional(),
});

/** The newest state that was compared with the cluster's own hashes. */
const provenSchema = z.object({
  at: isoTimeSchema,
  /** `failed`: a restore would not have given the state of the cluster. `open`: nothing to compare it with yet. */
  verdict: z.string().max(32),
  revision: revisionSchema.exactOptional(),
  problem: z.string().max(4096).exactOptional(),
  /** Duration of its restore; where an etcd was started on it, until the first write. */
  recoveryMs: z.number().min(0).exactOptional(),
});

/** The alarms of deletions that are neither undone nor ended by releasing their pin. */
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
    /** Without an id, several deletions added up to the alarm. */
    .extend({ id: deletionAlarmSchema.shape.id.exactOptional() }),
  /** The few alarms with the highest weight, and of equal ones the newest. Restorers up to 0.3 do not send them. */
  alarms: z.array(deletionAlarmSchema).exactOptional(),
});

const storedBackupSchema = z.object({
  timeMs: z.number().min(0),
  revision: z.int().min(0),
  bytes: z.int().min(0),
  /** The live keys of a full snapshot. */
  keys: z.int().min(0).exactOptional(),
});

/** Times are milliseconds since 1970. Zeros mean that the repository has none, and what is unknown is absent. */
const lastStoredSchema = z.object({
  full: storedBackupSchema.exactOptional(),
  delta: storedBackupSchema.exactOptional(),
  /** The last test restore that the cluster confirmed, of any timeline. */
  provenMs: z.number().min(0).exactOptional(),
  proofFailedMs: z.number().min(0).exactOptional(),
  /** When the oldest timeline began. */
  beganMs: z.number().min(0).exactOptional(),
  /** The cluster of the newest timeline was restored from a snapshot. */
  isRestored: z.boolean().exactOptional(),
});

/** What a restorer found when it last read the repository. Readers leave out a problem whose id they do not know. */
const repositoryReadingSchema = z.object({
  /** When the reading began. */
  at: isoTimeSchema,
  /** After this time the reading is no evidence, unless it is confirmed. Restorers up to 0.5 send neither this nor `invariants`. */
  expiresAt: isoTimeSchema.exactOptional(),
  /** What the repository shows of `chain`, `keys` and `records`: `yes`, `no` or `unknown`. */
  invariants: z.record(z.string(), z.string()).exactOptional(),
  /** The newest state that the store could restore then. */
  restorable: durableStateSchema.exactOptional(),
  /** The backups are encrypted, and the restorer has no key for them. */
  lacksKey: z.literal(true).exactOptional(),
  /** The newest backups are not encrypted. */
  isPlainText: z.literal(true).exactOptional(),
  /** The newest successful proof, which may have been recorded from another host. */
  proven: provenSchema.exactOptional(),
  /** The last backups and test restores, for the metrics. Restorers up to 0.9 do not send them. */
  lastStored: lastStoredSchema.exactOptional(),
  /** The record of a test restore cannot be read. */
  hasUnreadableProof: z.literal(true).exactOptional(),
  problems: z.array(
    z.object({
      id: z.string().max(64),
      since: isoTimeSchema.exactOptional(),
      facts: z.record(z.string(), z.unknown()),
    }),
  ),
});

/**
 * The backup status of one cluster. `capture` is the state of its watch, and `durable` the newest revision in its store. `last` has the
 * last finished task of each kind, and `proven` the last test restore.
 */
export const clusterReportSchema = z.object({
  cluster: nameSchema,
  labels: z.record(z.string(), z.string()).exactOptional(),
  /** The watcher that captures the cluster, if there is one. */
  watcher: nameSchema.exactOptional(),
  watchedSince: isoTimeSchema.exactOptional(),
  capture: captureFactsSchema.exactOptional(),
  durable: durableStateSchema.exactOptional(),
  last: z.record(z.string(), finishedSchema),
  proven: provenSchema.exactOptional(),
  /** Restorers up to 0.5 do not send the store. */
  store: storeLocationSchema.exactOptional(),
  /** A backup of this or another cluster has failed at that server, and none was stored there since. */
  storeOutage: z.object({ code: z.string(), at: isoTimeSchema }).exactOptional(),
  /** The further stores. Everything that was stored before `copiedAt` is there. */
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
  /** The stores that are local folders, although their settings seem to mean a remote place. */
  mistakenFolders: z.array(z.object({ folder: z.string(), mistakenFor: z.string() })).exactOptional(),
  /** The machines that cannot stand in for this cluster. Restorers up to 0.8 do not send them. */
  unableMachines: z.array(unableMachineSchema).exactOptional(),
  /** Mirrors that reported within the last days. */
  mirrors: z.array(mirrorReportSchema).exactOptional(),
  deletions: openAlarmsSchema.exactOptional(),
  /** It is absent until the repository has been read. Restorers up to 0.3 never send it. */
  repository: repositoryReadingSchema.exactOptional(),
  /** The notification channels that are failing. The field is absent if that is unknown. */
  undelivered: deliverySchema.shape.failures.exactOptional(),
  hasNoReceiver: deliverySchema.shape.hasNoReceiver,
  schedules: schedulesSchema,
  failures: z.array(standingFailureSchema),
});
export type ClusterReport = z.infer<typeof clusterReportSchema>;

/** A NATS node that has not held a current copy of some stream for the last `forMs`. */
const natsNodeSchema = z.object({ node: z.string(), isDown: z.boolean(), forMs: z.number().min(0) });
export type DegradedNode = z.infer<typeof natsNodeSchema>;

export const fleetAnswerSchema = z.object({
  at: isoTimeSchema,
  /** Number of clusters on all pages. */
  total: z.number().int().min(0),
  clusters: z.array(clusterReportSchema),
  /** As in `etcdops.status`, but up to half a minute old. */
  services: z.record(z.string(), z.boolean()).exactOptional(),
  /** The NATS nodes that are down or behind. It is absent while that is unknown, and from restorers up to 0.7. */
  degradedNodes: z.array(natsNodeSchema).exactOptional(),
  /** For a request with `confirm`, it says whether the stores answered in time. */
  confirmed: z.boolean().exactOptional(),
  /** `forgotten` has the clusters that the fleet had before it was rebuilt, and is absent while that is unknown. */
  lastApply: lastApplySchema.extend({ forgotten: z.array(z.string()).exactOptional() }).exactOptional(),
  /** Name to ask for the next page with; absent on the last one. */
  next: nameSchema.exactOptional(),
});
export type FleetAnswer = z.infer<typeof fleetAnswerSchema>;
