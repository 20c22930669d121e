import { connectStream, isReached, lastDone, lastDoneKey, streamFacts, type EventWriter } from '@etcd-ops/bus';
import { comparePositions, describeError } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { readDurablePoint } from '../resume/captured-points.ts';
import type { TtlBacklog } from '../leases/ttl-backlog.ts';
import type { CaptureWatch } from '../capture/capture-watch.ts';
import type { FramePublisher } from '../capture/frame-publisher.ts';
import type { CaptureTelemetry } from '../metrics.ts';

export interface DurabilityCheckOptions {
  context: Pick<ServiceContext, 'bus' | 'clock'>;
  telemetry: CaptureTelemetry;
  watch: CaptureWatch;
  publisher: FramePublisher;
  writer: Pick<EventWriter, 'usable' | 'lastSequence'>;
  ttls: TtlBacklog;
  periodMs: number;
}

/**
 * Checks, alongside capture, that the captured events are being uploaded. If delta tasks succeed but the last uploaded revision does not
 * advance, messages may be missing from the middle of the event stream. The uploader cannot read past the missing messages. The watch is
 * then cancelled, and the next watch resumes before them. This check ignores deltas that fail because the store is unreachable.
 */
export class DurabilityCheck {
  readonly #options: DurabilityCheckOptions;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  /** The number of NATS disconnects at the time when the end of the stream was last verified. */
  #verifiedDisconnects: number | undefined;

  constructor(options: DurabilityCheckOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { context, telemetry, periodMs } = this.#options;
    let before: Poll | undefined;
    while (!this.#stop.signal.aborted) {
      try {
        await context.clock.sleep(periodMs, this.#stop.signal);
        // An idle cluster needs no new poll.
        const now = before !== undefined && this.#isAtRest(before) ? before : await this.#poll();
        const hasHole = before !== undefined && isStuck(before, now) && (await this.#hasHole(before.captured));
        if (hasHole || (await this.#hasLostTail())) {
          this.#options.watch.giveUp('hole');
          return;
        }
        before = now;
      } catch (error) {
        if (!this.#stop.signal.aborted) {
          telemetry.logger.debug('durability-unseen', { reason: describeError(error) });
        }
      }
    }
  }

  /** Returns whether the poll found that everything was uploaded, and nothing has been captured since. */
  #isAtRest({ durable }: Poll): boolean {
    const { publisher, ttls } = this.#options;
    const { timeline, revision } = publisher.point;
    return durable?.timeline === timeline && durable.revision === revision && ttls.waiting === 0;
  }

  async #poll(): Promise<Poll> {
    const { context, telemetry, publisher } = this.#options;
    const captured = publisher.point;
    const [durable, delta] = await Promise.all([
      readDurablePoint(context.bus, telemetry.cluster),
      lastDone(context.bus).get(lastDoneKey('delta', telemetry.cluster)),
    ]);
    if (durable !== undefined) this.#options.ttls.durable(durable.sequence);
    return { captured, durable, cut: delta?.value.ok === true ? delta.value.finishedAt : undefined };
  }

  /** Checks after a reconnect whether NATS has lost its newest messages. The next event would show it, but an idle cluster has none. */
  async #hasLostTail(): Promise<boolean> {
    const { context, telemetry, writer } = this.#options;
    const { disconnects } = context.bus;
    // A usable writer has seen no disconnect. After one, the stream is checked only once.
    if (writer.usable || disconnects === this.#verifiedDisconnects) return false;
    const { lastSequence, messages } = await streamFacts(context.bus, telemetry.cluster);
    if (messages === 0 || lastSequence < writer.lastSequence) return true;
    this.#verifiedDisconnects = disconnects;
    return false;
  }

  async #hasHole(captured: Point): Promise<boolean> {
    const { context, telemetry } = this.#options;
    const durableBefore = await readDurablePoint(context.bus, telemetry.cluster);
    const connection = await connectStream(context.bus, telemetry.cluster, durableBefore, {
      signal: this.#stop.signal,
    });
    if (isReached(connection, captured)) return false;
    // Messages that were uploaded and trimmed in the meantime are not lost. In that case, the uploaded position has changed.
    const durableAfter = await readDurablePoint(context.bus, telemetry.cluster);
    return durableAfter?.revision === durableBefore?.revision && durableAfter?.timeline === durableBefore?.timeline;
  }
}

interface Point {
  timeline: number;
  revision: number;
}

interface Poll {
  captured: Point;
  durable: Point | undefined;
  /** When a delta task last succeeded. */
  cut: string | undefined;
}

/** Returns whether the previous poll found events to upload and a delta task has succeeded since, but the position has not moved. */
function isStuck(before: Poll, { durable, cut: lastDeltaAt }: Poll): boolean {
  const hasNewDelta = lastDeltaAt !== undefined && lastDeltaAt !== before.cut;
  const isUnmoved = durable?.revision === before.durable?.revision && durable?.timeline === before.durable?.timeline;
  const isBehind = durable === undefined || comparePositions(durable, before.captured) < 0;
  return hasNewDelta && isUnmoved && isBehind;
}
