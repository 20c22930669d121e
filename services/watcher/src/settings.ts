import { integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

const KIB = 1024;
const MIB = 1024 * KIB;
export const LINGER_MS_DEFAULT = 5;

/** Settings with the same description share a line in docs/SETTINGS.md. */
const PLAIN = 'Up to this many revisions and bytes behind, one plain watch catches up.';
const SEGMENTS = 'Up to this many, segments on one stream catch up; beyond it, the uploader takes a full snapshot.';
const LEASE_ASKS = 'Requests for TTLs of leases: open ones, and those in a second.';
const ANCHOR =
  'How long the first rows of a watch may take before the compact revision is read, and before the watch is given up.';
const RECONNECT =
  'Pause before a failed capture is opened again: the first one, and the longest after repeated failures.';

/** The watcher's own settings: each limits memory, time or load. */
export const watcherSettings = z.object({
  frameBytesTarget: integerSetting({ min: 1, max: 64 * MIB, default: 384 * KIB }).describe(
    'A frame is closed at the first revision border at or above this size.',
  ),
  lingerMs: integerSetting({ min: 0, max: 1_000, default: LINGER_MS_DEFAULT }).describe(
    'In a steady flow, one frame is sent in this time, with everything that arrives meanwhile. After some seconds the interval is at least 50, or four times a value below 5.',
  ),
  gatheredBytesMax: integerSetting({ min: KIB, max: 1024 * MIB, default: 8 * MIB }).describe(
    'Rows of one cluster that are gathered in memory before its watch is paused. All clusters together stay within a quarter of the memory limit.',
  ),
  fragmentRowBytesMin: integerSetting({ min: 0, max: 1024 * MIB, default: 4 * KIB }).describe(
    'Accepted, and without effect: etcd is asked for fragments only after it has refused to send a response whole.',
  ),
  plainRevisionsMax: integerSetting({ min: 1, max: 1_000_000, default: 10_000 }).describe(PLAIN),
  plainBytesMax: integerSetting({ min: 1, max: 1024 * MIB, default: 16 * MIB }).describe(PLAIN),
  segmentsRevisionsMax: integerSetting({ min: 1, max: 10_000_000, default: 100_000 }).describe(SEGMENTS),
  segmentsBytesMax: integerSetting({ min: 1, max: 1024 * MIB, default: 64 * MIB }).describe(SEGMENTS),
  segmentRevisions: integerSetting({ min: 1, max: 1_000, default: 1_000 }).describe(
    'etcd sends up to 1,000 revisions in one batch: with smaller segments, part of each batch would be discarded.',
  ),
  segmentsMax: integerSetting({ min: 1, max: 512, default: 16 }).describe(
    "Segments requested at a time: more end the catch-up sooner, with a longer pause for etcd's writers.",
  ),
  segmentsWaitingBytesMax: integerSetting({ min: MIB, max: 1024 * MIB, default: 16 * MIB }).describe(
    'Maximum bytes of buffered segments.',
  ),
  revisionBytesGuess: integerSetting({ min: 1, max: 64 * MIB, default: 4 * KIB }).describe(
    'Assumed mean size of a revision until one was seen.',
  ),
  stalledMsMax: integerSetting({ min: 100, max: 600_000, default: 10_000 }).describe(
    'A watch that is blocked for this long is cancelled.',
  ),
  catchUpPollMs: integerSetting({ min: 10, max: 60_000, default: 500 }).describe(
    'Interval for checking whether the full for a catch-up exists.',
  ),
  catchUpGraceMs: integerSetting({ min: 1_000, max: 3_600_000, default: 120_000 }).describe(
    'How long a full for a catch-up may take beyond its own timeout.',
  ),
  leaseAsksMax: integerSetting({ min: 1, max: 1_000, default: 32 }).describe(LEASE_ASKS),
  leaseAsksPerSecondMax: integerSetting({ min: 1, max: 100_000, default: 500 }).describe(LEASE_ASKS),
  leasesKnownMax: integerSetting({ min: 1, max: 10_000_000, default: 200_000 }).describe(
    'Leases that are remembered, and that may wait to be asked about.',
  ),
  leaseRecordsPerFrameMax: integerSetting({ min: 1, max: 16_384, default: 4_096 }).describe(
    'Lease records in one frame.',
  ),
  anchorWaitMs: integerSetting({ min: 10, max: 60_000, default: 1_000 }).describe(ANCHOR),
  anchorWaitMsMax: integerSetting({ min: 100, max: 600_000, default: 30_000 }).describe(ANCHOR),
  reconnectDelayMs: integerSetting({ min: 1, max: 60_000, default: 250 }).describe(RECONNECT),
  reconnectDelayMsMax: integerSetting({ min: 1, max: 600_000, default: 5_000 }).describe(RECONNECT),
  authPollMs: integerSetting({ min: 100, max: 86_400_000, default: 3_000 }).describe(
    'Interval of checks for changed users and roles, at most 50 a second in one watcher. After a write, a check is a raft proposal.',
  ),
  fullRequestDelayMs: integerSetting({ min: 10, max: 600_000, default: 2_000 }).describe(
    'Delay before a busy queue is asked again for the full snapshot that a new history needs.',
  ),
  durabilityCheckMs: integerSetting({ min: 100, max: 3_600_000, default: 30_000 }).describe(
    'Interval of checks that captured rows become durable.',
  ),
  flushTimeoutMs: integerSetting({ min: 0, max: 600_000, default: 5_000 }).describe(
    'At the end, gathered rows get this long to reach the bus.',
  ),
  writerRenewMs: integerSetting({ min: 500, max: 3_600_000, default: 60_000 }).describe(
    'Renewal interval of the writer record; longer where a watcher owns more than 60 clusters. After a crash, another host takes over within three intervals.',
  ),
  ownerRenewMs: integerSetting({ min: 100, max: 60_000, default: 1_500 }).describe(
    'Heartbeat interval of a watcher, and renewal interval of its clusters.',
  ),
  ownerContendMs: integerSetting({ min: 50, max: 60_000, default: 500 }).describe(
    'Interval between attempts to take a free cluster.',
  ),
});

export type WatcherSettings = z.output<typeof watcherSettings>;
