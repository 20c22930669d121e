import { integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

const KIB = 1024;
const MIB = 1024 * KIB;
export const LINGER_MS_DEFAULT = 5;

/** The shared descriptions of related settings. Settings with the same description share a line in docs/SETTINGS.md. */
const PLAIN =
  'Two limits for how far the watcher is behind etcd: a number of revisions, and a number of bytes. Within these limits, the watcher reads the missed changes with a single watch.';
const SEGMENTS =
  'Two limits for how far the watcher is behind etcd: a number of revisions, and a number of bytes. Within these limits, the watcher can read the missed changes with several short watches (segments). Beyond them, it reads the missed changes from a full snapshot.';
const LEASE_ASKS =
  'Two limits for requests to etcd for lease TTLs: the number of concurrent requests, and the number of requests per second.';
const ANCHOR =
  'Two timeouts that apply while a new watch has not delivered any changes. After the first timeout, the watcher checks whether etcd has compacted the requested revision. After the second timeout, the watch fails.';
const RECONNECT =
  'Delay before a failed capture is restarted: the initial delay, and the maximum delay after repeated failures.';

/** The settings of the watcher. Each of them limits memory, time or load. */
export const watcherSettings = z.object({
  frameBytesTarget: integerSetting({ min: 1, max: 64 * MIB, default: 384 * KIB }).describe(
    'Target size of a NATS message with captured changes. Whole revisions are added to a message until it reaches this size.',
  ),
  lingerMs: integerSetting({ min: 0, max: 1_000, default: LINGER_MS_DEFAULT }).describe(
    'How long changes are batched into one NATS message under steady load. After a few seconds of load, the interval grows to at least 50 ms. If this setting is below 5 ms, the interval grows to four times the setting instead.',
  ),
  gatheredBytesMax: integerSetting({ min: KIB, max: 1024 * MIB, default: 8 * MIB }).describe(
    'Maximum size of the changes that are buffered in memory for one cluster before its watch is paused. All clusters together use at most a quarter of the memory limit.',
  ),
  fragmentRowBytesMin: integerSetting({ min: 0, max: 1024 * MIB, default: 4 * KIB }).describe(
    'This setting is accepted, but has no effect. The watcher asks etcd to split watch responses into fragments only after a response was too large to send.',
  ),
  plainRevisionsMax: integerSetting({ min: 1, max: 1_000_000, default: 10_000 }).describe(PLAIN),
  plainBytesMax: integerSetting({ min: 1, max: 1024 * MIB, default: 16 * MIB }).describe(PLAIN),
  segmentsRevisionsMax: integerSetting({ min: 1, max: 10_000_000, default: 100_000 }).describe(SEGMENTS),
  segmentsBytesMax: integerSetting({ min: 1, max: 1024 * MIB, default: 64 * MIB }).describe(SEGMENTS),
  segmentRevisions: integerSetting({ min: 1, max: 1_000, default: 1_000 }).describe(
    'When the watcher is behind etcd, it catches up by using several short watches, called segments. This setting is the number of revisions in each segment. etcd sends up to 1,000 revisions in one batch, so a smaller value wastes part of each batch.',
  ),
  segmentsMax: integerSetting({ min: 1, max: 512, default: 16 }).describe(
    'Maximum number of short watches (segments) that run at the same time while the watcher catches up with etcd. With a higher value, the watcher catches up sooner, but writes to etcd are blocked for longer.',
  ),
  segmentsWaitingBytesMax: integerSetting({ min: MIB, max: 1024 * MIB, default: 16 * MIB }).describe(
    'Maximum number of bytes that are buffered for the short watches (segments) while the watcher catches up with etcd.',
  ),
  revisionBytesGuess: integerSetting({ min: 1, max: 64 * MIB, default: 4 * KIB }).describe(
    'The initial estimate for the average size of a revision. The watcher uses this estimate until it has measured the sizes of real revisions.',
  ),
  stalledMsMax: integerSetting({ min: 100, max: 600_000, default: 10_000 }).describe(
    'The watcher pauses its watch on etcd when NATS cannot keep up. If the pause lasts this long, the watch is cancelled.',
  ),
  catchUpPollMs: integerSetting({ min: 10, max: 60_000, default: 500 }).describe(
    'A watcher that is far behind etcd requests a full snapshot to catch up. This setting is how often it checks whether that snapshot has been uploaded.',
  ),
  catchUpGraceMs: integerSetting({ min: 1_000, max: 3_600_000, default: 120_000 }).describe(
    "How long the watcher waits for a full snapshot that it needs to catch up with etcd. This time is added to the snapshot's own timeout.",
  ),
  leaseAsksMax: integerSetting({ min: 1, max: 1_000, default: 32 }).describe(LEASE_ASKS),
  leaseAsksPerSecondMax: integerSetting({ min: 1, max: 100_000, default: 500 }).describe(LEASE_ASKS),
  leasesKnownMax: integerSetting({ min: 1, max: 10_000_000, default: 200_000 }).describe(
    'Maximum number of leases whose TTL is cached. This is also the maximum number of leases that are queued for a TTL request to etcd.',
  ),
  leaseRecordsPerFrameMax: integerSetting({ min: 1, max: 16_384, default: 4_096 }).describe(
    'Maximum number of lease records in one NATS message.',
  ),
  anchorWaitMs: integerSetting({ min: 10, max: 60_000, default: 1_000 }).describe(ANCHOR),
  anchorWaitMsMax: integerSetting({ min: 100, max: 600_000, default: 30_000 }).describe(ANCHOR),
  reconnectDelayMs: integerSetting({ min: 1, max: 60_000, default: 250 }).describe(RECONNECT),
  reconnectDelayMsMax: integerSetting({ min: 1, max: 600_000, default: 5_000 }).describe(RECONNECT),
  authPollMs: integerSetting({ min: 100, max: 86_400_000, default: 3_000 }).describe(
    'Interval between checks for changed etcd users and roles. One watcher runs at most 50 checks per second. If etcd has received a write since the last check, the check causes a raft proposal.',
  ),
  fullRequestDelayMs: integerSetting({ min: 10, max: 600_000, default: 2_000 }).describe(
    'When a new backup history begins, the watcher requests a full snapshot. If the task queue is busy, the watcher repeats the request after this delay.',
  ),
  durabilityCheckMs: integerSetting({ min: 100, max: 3_600_000, default: 30_000 }).describe(
    'Interval between checks that captured changes are being uploaded.',
  ),
  flushTimeoutMs: integerSetting({ min: 0, max: 600_000, default: 5_000 }).describe(
    'When the watcher stops capturing a cluster, it waits at most this long for the changes in its memory to be published to NATS.',
  ),
  writerRenewMs: integerSetting({ min: 500, max: 3_600_000, default: 60_000 }).describe(
    'Interval at which the active daemon renews its lease in the backup store, to show standbys that it is still running. The interval is extended if one watcher captures more than 60 clusters. After a crash, the lease expires within three intervals, and a standby then takes over.',
  ),
  ownerRenewMs: integerSetting({ min: 100, max: 60_000, default: 1_500 }).describe(
    'Interval at which a watcher sends its heartbeat and renews its claim on the clusters whose changes it captures.',
  ),
  ownerContendMs: integerSetting({ min: 50, max: 60_000, default: 500 }).describe(
    'How often a watcher tries to take over a cluster that no other watcher is capturing.',
  ),
});

export type WatcherSettings = z.output<typeof watcherSettings> & {
  /** Set for a one-off backup, whose end is not recorded as a stop of the capture. */
  isOneOff?: boolean;
};
