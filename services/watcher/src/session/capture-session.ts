import { EventWriter, type ClusterSpec } from '@etcd-ops/bus';
import { describeError, monotonicMs, storedQuota, type EtcdOpsError } from '@etcd-ops/core';
import {
  findCompactRevision,
  listMembers,
  readMemberQuota,
  type EtcdMember,
  type MemberStatus,
  type ResponseHeader,
} from '@etcd-ops/etcd-client';
import type { Pace, ServiceContext } from '@etcd-ops/service-kit';
import type { RepositoryLeaseKeeper, ObservedCluster } from '@etcd-ops/writer';
import { backlogNeedsGuard } from '../capture/backlog-guard.ts';
import { FactsRecorder } from '../capture/facts-recorder.ts';
import { awaitStore } from '../resume/absent-store.ts';
import { beginHistory } from '../resume/begin-history.ts';
import type { CaptureMemory } from '../capture/capture-memory.ts';
import { CaptureWatch } from '../capture/capture-watch.ts';
import type { MemoryBudget } from '../capture/memory-budget.ts';
import { readRepositoryPoint } from '../resume/captured-points.ts';
import type { WatcherSettings } from '../settings.ts';
import { DeltaTrigger } from '../capture/delta-trigger.ts';
import { DurabilityCheck } from './durability-check.ts';
import { busyLingerOf, FramePublisher, type PublishEnd } from '../capture/frame-publisher.ts';
import { resumeCapture } from '../resume/resume-capture.ts';
import { LeaseTracker } from '../leases/lease-tracker.ts';
import type { ClusterRecorder } from '../resume/cluster-recorder.ts';
import type { CaptureTelemetry } from '../metrics.ts';
import { askMissedLeases, leaveLeases } from '../resume/missed-leases.ts';
import { isBaseMissing, type RepositoryPoint } from '../resume/resume-point.ts';
import type { NewHistory, OpenWatch, SessionTools, Tools, WatchInSegments } from '../resume/session-tools.ts';
import { BackgroundWork } from './background-work.ts';
import { WatchGauge } from '../capture/watch-gauge.ts';
import { findCaptureEnd, type StreamTail } from '../resume/find-capture-end.ts';

export interface SessionOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  settings: WatcherSettings;
  telemetry: CaptureTelemetry;
  /** Hints that this process kept from its earlier attempts to watch the cluster. */
  memory: CaptureMemory;
  budget: MemoryBudget;
  repositoryLease: RepositoryLeaseKeeper;
  recorder: ClusterRecorder;
  member: EtcdMember;
  /** The header of the linearizable read that selected the member. */
  head: ResponseHeader;
  /** Rate-limits low-priority work, which can wait until the captures of other clusters have started. */
  later: Pace;
  /** Called if the member does not continue the captured history. It can throw to prevent a new timeline on this connection. */
  beforeNewHistory: () => Promise<void>;
  /** Called when etcd's changes are being captured. */
  onWatching: () => void;
  /** Called when etcd's changes are not being captured, with the reason as one line of text for display. */
  onWaiting: (what: string) => void;
  signal: AbortSignal;
}

/**
 * Runs one capture session, which is one attempt to watch a cluster. The session finds the last captured revision, and checks that the
 * cluster's history continues from it. If not, the session begins a new history. It then publishes events until the watch ends. Each
 * session determines the last captured revision again, and takes only hints from earlier sessions.
 * @throws EtcdOpsError for failures of etcd, NATS or the store; CANCELLED if the signal was aborted before any changes were captured.
 */
export async function runCaptureSession(options: SessionOptions): Promise<PublishEnd> {
  const { context, settings, telemetry, signal } = options;
  // When the service stops, buffered events get a short grace period in which they can still be published.
  const flushDeadline = new AbortController();
  const stopFlushTimer = abortLater(flushDeadline, signal, settings.flushTimeoutMs);
  const background = new BackgroundWork(options);
  const { writer, ...tail } = await EventWriter.open(context.bus, telemetry.cluster, { signal });
  let watch: CaptureWatch | undefined;
  const leases = createLeaseTracker(options, () => watch?.gatherer.wake());
  const openWatch: SessionTools['openWatch'] = (anchor, recorded, segments) => {
    watch?.[Symbol.dispose]();
    watch = createWatch(options, leases, { anchor, recorded, segments });
    return watch;
  };
  // The header from the choice of the member can be used once in place of a new read.
  let head: ResponseHeader | undefined = options.head;
  const takeHead = (): ResponseHeader | undefined => {
    const taken = head;
    head = undefined;
    return taken;
  };
  const scheduleFull: SessionTools['scheduleFull'] = (cause, pause) => background.scheduleFull(cause, pause);
  const tools: SessionTools = { ...options, takeHead, leases, writer, openWatch, scheduleFull };
  try {
    const seen = {
      ...options.head,
      headRevision: options.head.revision,
      members: () => listMembers(options.member).catch(() => undefined),
    };
    // `next` is either an open watch that continues the captured history, or the description of a new history.
    let next = await planResume(tools, background, { ...tail, seen });
    if (!('watch' in next) && next.cause !== 'first') {
      await options.beforeNewHistory();
      next.logForked?.();
    }
    // Take the right to write to the repository, which needs the store.
    if (!('isWithoutStore' in next)) await options.repositoryLease.enter(next, seen, signal);
    if (options.repositoryLease.isHeld) options.memory.awaitsAdmission = false;
    if ('watch' in next) next.logResumed?.();
    // A gap begins a new history within the same session. Any other end of the watch ends the session.
    for (;;) {
      const open = 'watch' in next ? next : await beginHistory(next, tools);
      options.onWatching();
      const { end, revision } = await publishUntilWatchEnds(open, tools, flushDeadline.signal);
      const gap = gapAfter(end, revision, options.memory);
      if (gap === undefined || open.isWithoutStore === true) return end;
      next = { cause: 'gap', timeline: open.point.timeline, after: revision, ...gap };
    }
  } finally {
    watch?.[Symbol.dispose]();
    leaveLeases({ ...options, leases });
    stopFlushTimer();
    await background.end();
    writer.close();
  }
}

/** Returns a gap if the reason why the watch ended shows that the next revisions will never arrive. */
function gapAfter(end: PublishEnd, revision: number, memory: CaptureMemory): { compacted?: number } | undefined {
  // Skipped revisions are a gap, without a known compact revision, only if the previous watch has skipped them too.
  if (end.kind === 'hole') return memory.isHolePermanent(end.hole) ? {} : undefined;
  // Detect that etcd was compacted past the last captured revision. This matters only if that revision has no recorded digest. With a
  // digest, the check at the start of the watch has already detected the compaction.
  if (end.kind !== 'watch' || end.end.kind !== 'canceled') return undefined;
  const { compactRevision = 0 } = end.end;
  return compactRevision > revision ? { compacted: compactRevision } : undefined;
}

/** Finds the last captured revision, and decides how to continue from it. */
async function planResume(
  tools: SessionTools,
  background: BackgroundWork,
  { seen, ...tail }: StreamTail & { seen: ObservedCluster },
): Promise<OpenWatch | NewHistory> {
  const { context, spec, memory, repositoryLease } = tools;
  const { last, beginning } = tail;
  const { resume, state, repository, revisionBytes, writers, storeFailure } = await findCaptureEnd(tail, tools);
  // Without the store, it is unknown who writes to the repository. Do not capture then if another writer was last seen there.
  if (storeFailure === undefined) {
    await repositoryLease.poll(writers, seen, tools.signal);
    memory.awaitsAdmission = writers.length > 0 && !repositoryLease.isHeld;
  } else if (memory.awaitsAdmission && repositoryLease.isOpposed) throw storeFailure;
  memory.hintRevisionBytes(revisionBytes);
  if (resume === undefined) return { cause: 'first', timeline: 1 };
  background.run((signal) => askMissedLeases(last, resume.revision, tools, signal));
  // Revisions have been missed, and this process does not know since when.
  if (
    seen.headRevision > resume.revision &&
    memory.pauses.currentBefore(resume.revision + 1, context.clock.now()) === 0
  ) {
    for (const atMs of await tools.recorder.timesAt(resume, writers, tools.signal)) {
      memory.pauses.note({ revision: resume.revision, atMs });
    }
  }
  const next = await resumeCapture(resume, tools);
  if (storeFailure !== undefined) return continueWithoutStore(next, storeFailure, tools, background);
  // There is no need to check for a missing full snapshot if a new history begins, or if capture has caught up from a snapshot. Both cases
  // request a full snapshot themselves.
  if (!('watch' in next) || next.point.revision !== resume.revision) return next;
  const scheduleMissingBase = (repositoryEnd: RepositoryPoint | undefined): void => {
    if (isBaseMissing(resume, repositoryEnd, state, beginning)) tools.scheduleFull(beginning?.cause ?? 'first');
  };
  // Request a full snapshot if the deltas do not follow one. With `as-named`, only the object names in the repository were listed, so this
  // check runs later.
  if (repository !== 'as-named') scheduleMissingBase(repository);
  else background.later(async () => scheduleMissingBase(await readRepositoryPoint(context, spec)));
  return next;
}

/**
 * Keeps capturing into NATS while the store is unreachable, because etcd might otherwise compact the revisions before they are captured.
 * When the store is reachable again, the watch is cancelled, so that the watcher reconnects and checks the repository.
 * @throws the store's error if a new history must begin. That needs the repository, both to number the new timeline and to store its first
 * full snapshot.
 */
function continueWithoutStore(
  next: OpenWatch | NewHistory,
  error: EtcdOpsError,
  tools: SessionTools,
  background: BackgroundWork,
): OpenWatch {
  if (!('watch' in next)) throw error;
  tools.telemetry.logger.warn('capture-without-store', { error });
  background.run(async (signal) => {
    if (await awaitStore({ ...tools, signal })) next.watch.cancel();
  });
  return { ...next, isWithoutStore: true };
}

/** Publishes from an open watch until it ends. */
async function publishUntilWatchEnds(
  open: OpenWatch,
  tools: SessionTools,
  flush: AbortSignal,
): Promise<{ end: PublishEnd; revision: number }> {
  const { context, spec, settings, telemetry, member, leases, writer, memory } = tools;
  const { watch } = open;
  const { clock } = context;
  const trigger = new DeltaTrigger({
    bus: context.bus,
    telemetry,
    clock,
    deltaBytesMax: spec.snapshots.deltaBytesMax,
  });
  const guardBacklogs = backlogNeedsGuard(open.version ?? (await readVersion(member)));
  const { leaseRecordsPerFrameMax, lingerMs } = settings;
  const factsRecorder = recordFacts(open.point, tools);
  const publisher = new FramePublisher(
    {
      writer,
      telemetry,
      leases,
      trigger,
      guardBacklogs,
      leaseRecordsPerFrameMax,
      lingerMs,
      isOneOff: settings.isOneOff,
      busyLingerMs: busyLingerOf(lingerMs),
      clock,
      stopping: tools.signal,
      admit: async () => {
        if (open.isWithoutStore !== true) await tools.repositoryLease.admit(tools.signal);
        memory.awaitsAdmission = false;
      },
      requireSpace: (bytes) => context.requireStreamSpace?.(spec.name, bytes),
      onLeases: (records, sequence) => memory.ttls.published(records, sequence),
      onRows: (bytes) => factsRecorder.published(bytes),
      signal: flush,
    },
    open.point,
  );
  const gauge = new WatchGauge({
    watch,
    publisher,
    leases,
    telemetry,
    clock,
    memory,
    // A catch-up that uses several segments is expected to start far behind, so it is allowed a larger lag.
    revisionsBehindMax: 2 * (open.inSegments === true ? settings.segmentsRevisionsMax : settings.plainRevisionsMax),
  });
  const periodMs = settings.durabilityCheckMs;
  const durability = new DurabilityCheck({ context, telemetry, watch, publisher, writer, ttls: memory.ttls, periodMs });
  try {
    return { end: await publisher.run(watch), revision: publisher.point.revision };
  } finally {
    gauge.stop();
    await durability.stop();
    const { rowBytes } = watch;
    const revisionCount = watch.assembler.lastCompleted - open.point.revision;
    memory.capturedRevision = publisher.point.revision;
    memory.lag.noteCaptured(publisher.point.timeline, publisher.point.revision);
    tools.recorder.noteCaptured(publisher.point);
    memory.rememberRows({ revisionCount, rowBytes });
    await factsRecorder.end({ isWatched: tools.signal.aborted });
  }
}

/** Reads the member's etcd version. If the version is unknown, the watcher applies all its workarounds for older etcd versions. */
async function readVersion(member: EtcdMember): Promise<string> {
  return member.status().then(
    ({ version }) => version,
    () => '',
  );
}

function createWatch(
  { member, settings, memory, budget, context, telemetry, signal }: SessionOptions,
  leases: LeaseTracker,
  { anchor, recorded, segments }: { anchor: number; recorded: string | null; segments: WatchInSegments | undefined },
): CaptureWatch {
  const { segmentRevisions, segmentsWaitingBytesMax: bytesMax } = settings;
  let pausedAtMs = 0;
  return new CaptureWatch({
    member,
    anchor,
    recorded,
    limits: settings,
    budget,
    memory,
    ...(segments === undefined
      ? {}
      : {
          segments: {
            headRevision: segments.headRevision,
            limits: { segmentRevisions, segmentsMax: segments.segmentsMax, bytesMax, tailRevisions: segmentRevisions },
          },
        }),
    pauses: memory.pauses,
    stalledMsMax: settings.stalledMsMax,
    leases,
    now: () => context.clock.now(),
    onPressure: (paused) => {
      if (paused) pausedAtMs = monotonicMs(context.clock);
      else {
        const seconds = (monotonicMs(context.clock) - pausedAtMs) / 1_000;
        telemetry.metrics.blockedSeconds.add({ cluster: telemetry.cluster }, seconds);
      }
    },
    signal,
  });
}

function createLeaseTracker(
  { member, settings, spec, context, telemetry }: SessionOptions,
  onRecord: () => void,
): LeaseTracker {
  return new LeaseTracker({
    ...settings,
    leaseListPeriodMs: Math.max(spec.snapshots.deltaPeriodMs, 1_000),
    source: member,
    now: () => monotonicMs(context.clock),
    onRecord,
    onError: (error) => telemetry.logger.warn('leases-unseen', { reason: describeError(error) }),
  });
}

/** Aborts `target` `delayMs` after `signal` is aborted. Returns a function that cancels this. */
function abortLater(target: AbortController, signal: AbortSignal, delayMs: number): () => void {
  let timer: NodeJS.Timeout | undefined;
  const begin = (): void => {
    timer = setTimeout(() => target.abort(signal.reason), delayMs);
  };
  if (signal.aborted) begin();
  else signal.addEventListener('abort', begin, { once: true });
  return () => {
    signal.removeEventListener('abort', begin);
    clearTimeout(timer);
  };
}

/** Starts recording the compact revision and database size of the watched member, beginning at the last captured revision. */
function recordFacts(
  { timeline, revision }: { timeline: number; revision: number },
  {
    spec,
    context,
    member,
    repositoryLease,
    telemetry,
  }: Tools<'spec' | 'context' | 'member' | 'repositoryLease' | 'telemetry'>,
): FactsRecorder {
  let status: MemberStatus | undefined;
  return new FactsRecorder({
    cluster: spec.name,
    timeline,
    revision,
    deltaPeriodMs: spec.snapshots.deltaPeriodMs,
    sample: async (knownCompactRevision, signal) => {
      // Keep the order of these two reads. Otherwise a database size from before a defragmentation could be recorded for a revision after
      // it.
      const compaction = await findCompactRevision(member, knownCompactRevision, { signal });
      status = await member.status({ signal });
      return { ...compaction, databaseBytes: status.dbBytes };
    },
    describeMember: async () => ({
      memberId: (status?.memberId ?? 0n).toString(16),
      ...storedQuota(await readMemberQuota(member.endpoint, await context.etcd.accessOf(spec), status)),
    }),
    openStore: async () => (repositoryLease.isHeld ? await context.openStore(spec.store) : undefined),
    clock: context.clock,
    logger: telemetry.logger,
  });
}
