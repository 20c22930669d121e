import { monotonicMs } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import type { CaptureMemory } from './capture-memory.ts';
import type { CaptureWatch } from './capture-watch.ts';
import type { FramePublisher } from './frame-publisher.ts';
import type { LeaseTracker } from '../leases/lease-tracker.ts';
import type { CaptureTelemetry } from '../metrics.ts';

const PERIOD_MS = 1_000;

/** A watch is cancelled when its lag has exceeded the limit for this many consecutive seconds. */
const BEHIND_SECONDS_MAX = 5;

/**
 * Updates the lag metrics of a watch once a second, and runs the periodic work of the lease tracker and the pause detector. It also cancels
 * a watch that stays far behind. etcd serves a lagging watch only in periodic batches, so that watch would never catch up. The watcher then
 * reconnects and chooses a faster way to catch up.
 */
export class WatchGauge {
  readonly #timer: NodeJS.Timeout;
  readonly #updateMetrics: () => void;

  constructor(options: {
    watch: CaptureWatch;
    publisher: FramePublisher;
    leases: LeaseTracker;
    telemetry: CaptureTelemetry;
    clock: Clock;
    memory: CaptureMemory;
    revisionsBehindMax: number;
  }) {
    const { watch, publisher, leases, telemetry, clock, memory, revisionsBehindMax } = options;
    const { metrics } = telemetry;
    const labels = { cluster: telemetry.cluster };
    let droppedReported = 0;
    let behindSeconds = 0;
    /** The revision at which the last update found nothing left to capture. */
    let idleAtRevision: number | undefined;
    this.#updateMetrics = () => {
      const { timeline, revision: captured } = publisher.point;
      const head = Math.max(watch.headRevision, memory.headRevision, captured);
      const oldestMs = watch.gatherer.oldestObservedMs;
      // This count of outstanding lease TTLs goes into the capture's status.
      memory.ttls.asking = leases.pendingCount + leases.recordCount;
      const isIdle = head === captured && oldestMs === undefined && watch.assembler.droppedCount === droppedReported;
      // Skip idle clusters. A large fleet runs a thousand of these updates a second, and nearly all of them would set unchanged values.
      if (isIdle && idleAtRevision === captured) return;
      idleAtRevision = isIdle ? captured : undefined;
      memory.lag.noteHead(head, monotonicMs(clock));
      memory.lag.noteCaptured(timeline, captured);
      metrics.headRevision.set(labels, head);
      metrics.capturedRevision.set(labels, captured);
      metrics.lagRevisions.set(labels, head - captured);
      metrics.lagSeconds.set(labels, oldestMs === undefined ? 0 : Math.max(0, clock.now() - oldestMs) / 1_000);
      metrics.dropped.add(labels, watch.assembler.droppedCount - droppedReported);
      droppedReported = watch.assembler.droppedCount;
    };
    let isAsking = false;
    const askHead = async (): Promise<void> => {
      isAsking = true;
      const onHead = memory.pauses.asking(clock.now());
      // The watch reports an outage of etcd itself.
      const head = await watch.member.linearizableRead().catch(() => undefined);
      if (head !== undefined) onHead(head.revision);
      isAsking = false;
    };
    this.#timer = setInterval(() => {
      this.#updateMetrics();
      memory.pauses.published(publisher.point.revision, clock.now());
      const state = { received: watch.assembler.lastCompleted, isHeldUp: watch.isHeldUp };
      if (memory.pauses.check(state, clock.now()) && !isAsking) void askHead();
      behindSeconds = watch.headRevision - watch.assembler.lastCompleted > revisionsBehindMax ? behindSeconds + 1 : 0;
      if (behindSeconds === BEHIND_SECONDS_MAX) watch.giveUp('behind');
      void leases.listIfDue();
    }, PERIOD_MS);
    this.#updateMetrics();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#updateMetrics();
  }
}
