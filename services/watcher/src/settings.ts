import { integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

const KIB = 1024;
const MIB = 1024 * KIB;
export const LINGER_MS_DEFAULT = 5;

/** The shared descriptions of related settings. Settings with the same description share a line in docs/SETTINGS.md. */
const PLAIN = 'Maximum lag, in revisions and in bytes, at which capture catches up with a single watch.';
const SEGMENTS =
  'Maximum lag, in revisions and in bytes, at which capture catches up with several short watches (segments). With a larger lag, it catches up from a full snapshot.';
const LEASE_ASKS = 'Maximum number of requests to etcd for lease TTLs: at the same time, and per second.';
const ANCHOR =
  'Two timeouts for the first changes from a new watch. After the first, the watcher checks for a compaction. After the second, the watch fails.';
const RECONNECT =
  'Delay before a failed capture is restarted: the initial delay, and the maximum delay after repeated failures.';

/** The settings of the watcher. Each of them limits memory, time or load. */
export const watcherSettings = z.object({
  frameBytesTarget: integerSetting({ min: 1, max: 64 * MIB, default: 384 * KIB }).describe(
    'Target size of a NATS message with captured changes. A message ends with the first revision that brings it to this size.',
  ),
  lingerMs: integerSetting({ min: 0, max: 1_000, default: LINGER_MS_DEFAULT }).describe(
    'How long changes are batched into one NATS message under steady load. After a few seconds of load, the interval grows to at least 50 ms, or to four times this setting if the setting is below 5 ms.',
  ),
  gatheredBytesMax: integerSetting({ min: KIB, max: 1024 * MIB, default: 8 * MIB }).describe(
    'Maximum size of the changes that are buffered in memory for one cluster before its watch is paused. All clusters together use at most a quarter of the memory limit.',
  ),
  fragmentRowBytesMin: integerSetting({ min: 0, max: 1024 * MIB, default: 4 * KIB }).describe(
    'Accepted, but has no effect. Fragmented watch responses are requested only after etcd has failed to send an oversized response.',
  ),
  plainRevisionsMax: integerSetting({ min: 1, max: 1_000_000, default: 10_000 }).describe(PLAIN),
  plainBytesMax: integerSetting({ min: 1, max: 1024 * MIB, default: 16 * MIB }).describe(PLAIN),
  segmentsRevisionsMax: integerSetting({ min: 1, max: 10_000_000, default: 100_000 }).describe(SEGMENTS),
  segmentsBytesMax: integerSetting({ min: 1, max: 1024 * MIB, default: 64 * MIB }).describe(SEGMENTS),
  segmentRevisions: integerSetting({ min: 1, max: 1_000, default: 1_000 }).describe(
    'Number of revisions in one segment, which is one of the short watches with which capture catches up. etcd sends up to 1,000 revisions in one batch, so with smaller segments, part of each batch is discarded.',
  ),
  segmentsMax: integerSetting({ min: 1, max: 512, default: 16 }).describe(
    "Maximum number of segments that are requested at the same time. More segments catch up sooner, but block etcd's writes for longer.",
  ),
  segmentsWaitingBytesMax: integerSetting({ min: MIB, max: 1024 * MIB, default: 16 * MIB }).describe(
    'Maximum number of bytes that are buffered for the segments of a catch-up.',
  ),
  revisionBytesGuess: integerSetting({ min: 1, max: 64 * MIB, default: 4 * KIB }).describe(
    'Assumed mean size of a revision, until real revisions have been measured.',
  ),
  stalledMsMax: integerSetting({ min: 100, max: 600_000, default: 10_000 }).describe(
    'A watch that has been paused for this long is cancelled.',
  ),
  catchUpPollMs: integerSetting({ min: 10, max: 60_000, default: 500 }).describe(
    'Interval for checking whether the full snapshot for a catch-up has been uploaded.',
  ),
  catchUpGraceMs: integerSetting({ min: 1_000, max: 3_600_000, default: 120_000 }).describe(
    "How long to wait for the full snapshot of a catch-up, in addition to the snapshot's own timeout.",
  ),
  leaseAsksMax: integerSetting({ min: 1, max: 1_000, default: 32 }).describe(LEASE_ASKS),
  leaseAsksPerSecondMax: integerSetting({ min: 1, max: 100_000, default: 500 }).describe(LEASE_ASKS),
  leasesKnownMax: integerSetting({ min: 1, max: 10_000_000, default: 200_000 }).describe(
    'Maximum number of leases that are cached, and of leases that are queued for a TTL request.',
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
    'Delay before the request for the first full snapshot of a new history is retried, if the task queue is busy.',
  ),
  durabilityCheckMs: integerSetting({ min: 100, max: 3_600_000, default: 30_000 }).describe(
    'Interval between checks that captured changes are being uploaded.',
  ),
  flushTimeoutMs: integerSetting({ min: 0, max: 600_000, default: 5_000 }).describe(
    'How long buffered changes may take to be published to NATS when capture stops.',
  ),
  writerRenewMs: integerSetting({ min: 500, max: 3_600_000, default: 60_000 }).describe(
    'Interval at which the active daemon renews its record in the repository. It is longer if one watcher owns more than 60 clusters. After a crash, a standby takes over within three intervals.',
  ),
  ownerRenewMs: integerSetting({ min: 100, max: 60_000, default: 1_500 }).describe(
    'Interval at which a watcher sends its heartbeat and renews the ownership of its clusters.',
  ),
  ownerContendMs: integerSetting({ min: 50, max: 60_000, default: 500 }).describe(
    'Interval between attempts to acquire a cluster that no watcher owns.',
  ),
});

export type WatcherSettings = z.output<typeof watcherSettings>;
