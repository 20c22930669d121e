import { z } from 'zod';
import { failureSchema } from './failure.ts';
import { isoTimeSchema, nameSchema, revisionSchema, timelineSchema } from './tasks/task-base.ts';

/** The health of an etcd cluster, as last observed by its watcher. */
const etcdFactsSchema = z.object({
  at: isoTimeSchema,
  members: z
    .array(
      z.object({
        name: z.string().max(200),
        /** The member's first peer URL. */
        peerUrl: z.string().max(2_048).exactOptional(),
        /** The member's first client URL. */
        clientUrl: z.string().max(2_048).exactOptional(),
        /** If the member is not responding, the time at which it last responded to this watcher. */
        answeredAt: isoTimeSchema.exactOptional(),
        /** The member's etcd version. It is absent if the member does not answer. */
        version: z.string().max(64).exactOptional(),
        /** The state of the member, as in `etcd-ops members -o json`. */
        state: z.string().max(64).exactOptional(),
        /** The member's data has diverged from the majority. */
        differs: z.literal(true).exactOptional(),
        /** The member accepts connections, but does not respond to requests. */
        hangs: z.literal(true).exactOptional(),
        /** A member of another etcd cluster is running at this member's address. */
        foreign: z.literal(true).exactOptional(),
        /** The member has not started yet, and reuses the address of a removed member. */
        replacement: z.literal(true).exactOptional(),
        /** The peer URLs at which the member actually runs, if they differ from `peerUrl`. */
        actualPeerUrls: z.array(z.string().max(2_048)).max(64).exactOptional(),
        leader: z.literal(true).exactOptional(),
        learner: z.literal(true).exactOptional(),
        databaseBytes: z.number().int().min(0).exactOptional(),
        inUseBytes: z.number().int().min(0).exactOptional(),
        /** Number of raft entries that the member still has to apply. */
        raftLag: z.number().int().min(0).exactOptional(),
        /** Latency of a linearizable read through this member. */
        latencyMs: z.number().min(0).exactOptional(),
      }),
    )
    .max(64),
  alarms: z.array(z.object({ kind: z.string().max(64), member: z.string().max(200).exactOptional() })).max(64),
  /** The lowest quota of the members. */
  quotaBytes: z.number().int().min(0).exactOptional(),
  /** In a split brain, the names of the members on each side. */
  sides: z
    .array(z.array(z.string().max(200)).max(64))
    .max(64)
    .exactOptional(),
  /**
   * Whether the cluster has a quorum, whether its members have `equal` data, and whether it has free space (`room`) below its quota. Each
   * is `yes`, `no` or `unknown`.
   */
  verdict: z
    .object({
      quorum: z.string().max(64),
      equal: z.string().max(64),
      room: z.string().max(64),
      voters: z.number().int().min(0),
    })
    .exactOptional(),
  /** The names of members that were removed from the cluster and still run. */
  removed: z.array(z.string().max(200)).max(64).exactOptional(),
  /** The certificate that expires first: `client`, `server`, `peer` or `ca`. For the client certificate, the endpoint is empty. */
  certificate: z
    .object({ kind: z.string().max(64), endpoint: z.string().max(2_048), endsAt: isoTimeSchema })
    .exactOptional(),
  /** A TLS file that the watcher can no longer read. Its open connections still use the earlier contents. */
  unreadableFile: z.string().max(4_096).exactOptional(),
  /** The names of members that still form a majority, but that cannot be reached through any configured endpoint. */
  elsewhere: z.array(z.string().max(200)).max(64).exactOptional(),
  /**
   * The time since which no member has responded. While this field is set, the other fields show the result of the last successful poll.
   */
  silentSince: isoTimeSchema.exactOptional(),
  /** The error of the last poll, while `silentSince` is set. */
  silentBecause: failureSchema.exactOptional(),
  /** When this watcher first saw each problem of the members, by the id of the problem. */
  problemsSince: z.record(z.string(), isoTimeSchema).exactOptional(),
});
export type EtcdFacts = z.infer<typeof etcdFactsSchema>;

/**
 * The status of the etcd watch that captures a cluster's changes. The watcher stores this status each time it renews the record that
 * assigns the cluster to it.
 */
export const captureFactsSchema = z.object({
  at: isoTimeSchema,
  /** True while changes are being captured from etcd. If false, `waitsFor` gives the reason. */
  watching: z.boolean(),
  waitsFor: z.string().max(4096).exactOptional(),
  timeline: timelineSchema.exactOptional(),
  /** The last revision in the event stream. */
  revision: revisionSchema.exactOptional(),
  /** The newest revision that etcd reported. */
  headRevision: revisionSchema.exactOptional(),
  /** The revision that etcd last reported, and when. It is updated even while capture is paused. */
  seen: z.object({ revision: revisionSchema, at: isoTimeSchema }).exactOptional(),
  /**
   * How far capturing lags behind etcd. It is the time since the watcher learned of the oldest revision that is not captured yet. It is 0
   * when all revisions are captured.
   */
  lagMs: z.number().int().min(0).exactOptional(),
  /** Number of lease TTLs being requested from etcd, if there are any. */
  ttlsAsked: z.number().int().min(0).exactOptional(),
  /** Number of lease TTLs that were captured, but whose upload is not yet confirmed. The field is absent if there are none. */
  ttlsWaiting: z.number().int().min(0).exactOptional(),
  etcd: etcdFactsSchema.exactOptional(),
  /**
   * Number of revisions written in each of the last 24 hours, ending with the current hour. Hours that this watcher did not observe are
   * null.
   */
  written: z.array(z.number().int().min(0).nullable()).max(24).exactOptional(),
  /** The last long period without writes: when it ended, and etcd's revision during that period. */
  idle: z.object({ revision: revisionSchema, until: isoTimeSchema }).exactOptional(),
  /** How far the watcher's clock is ahead of the backup store's clock. The field is set only if the clocks differ by more than a minute. */
  clockSkew: z.object({ host: z.string(), aheadSeconds: z.number().int() }).exactOptional(),
  /** When the current series of failed attempts to capture changes began. */
  failingSince: isoTimeSchema.exactOptional(),
  /** When etcd-ops noticed that all full snapshots have disappeared from a local backup directory. */
  repositoryGoneSince: isoTimeSchema.exactOptional(),
  /** The error that ended the most recent failed attempt to capture changes. */
  failure: failureSchema.extend({ at: isoTimeSchema }).exactOptional(),
});
export type CaptureFacts = z.infer<typeof captureFactsSchema>;

/** Since when and why the store refuses to renew the writer's lease. */
export const leaseRefusalSchema = z.object({
  since: isoTimeSchema,
  host: z.string().max(1_000),
  reason: failureSchema,
});
export type LeaseRefusal = z.infer<typeof leaseRefusalSchema>;

/**
 * The watcher that captures a cluster. Ownership only distributes the clusters among the watchers. Correctness does not depend on it,
 * because `EventWriter` keeps two watchers from mixing their events.
 */
export const ownerSchema = z.object({
  version: z.literal(1),
  /** The name of the watcher, which is unique per process. */
  watcher: nameSchema,
  since: isoTimeSchema,
  capture: captureFactsSchema.exactOptional(),
  /** A cluster without deltas has an owner only while this field is set. */
  leaseRefusal: leaseRefusalSchema.exactOptional(),
});
export type Owner = z.infer<typeof ownerSchema>;
