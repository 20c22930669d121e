import { connectStream, isReached, lastDone, lastDoneKey, streamFacts, type EventWriter } from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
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
 * Checks, beside the capture, whether captured events become durable. If deltas are cut but the position does not change, messages may be
 * missing in the middle of the stream, and no reader can reach its end. Then the watch is ended, and the next session continues before the
 * gap. Deltas that fail because the store is unavailable are not this check's concern.
 */
export class DurabilityCheck {
  readonly #options: DurabilityCheckOptions;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  /** The `disconnects` of the bus at which the end of the stream was last found intact. */
  #intactAt: number | undefined;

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
        const now = before !== undefined && this.#isAtRest(before) ? before : await this.#poll();
        const hasHole = before !== undefined && isStuck(before, now) && (await this.#hasHole(before.captured));
        if (hasHole || (await this.#hasLostTail())) {
          this.#options.watch.giveUp('hole');
          return;
        }
        before = now;
      } catch (error) {
        if (!this.#stop.signal.aborted) {
          telemetry.logger.debug(
            { reason: describeError(error) },
            'Could not check whether captured rows become durable',
          );
        }
      }
    }
  }

  /** Returns whether the poll found everything durable, and nothing was captured since. */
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

  /** Checks after a reconnect whether NATS has lost its newest messages. The next event would show that, but an idle cluster has none. */
  async #hasLostTail(): Promise<boolean> {
    const { context, telemetry, writer } = this.#options;
    const { disconnects } = context.bus;
    if (writer.usable || disconnects === this.#intactAt) return false;
    const { lastSequence, messages } = await streamFacts(context.bus, telemetry.cluster);
    if (messages === 0 || lastSequence < writer.lastSequence) return true;
    this.#intactAt = disconnects;
    return false;
  }

  async #hasHole(captured: Point): Promise<boolean> {
    const { context, telemetry } = this.#options;
    const known = await readDurablePoint(context.bus, telemetry.cluster);
    const connection = await connectStream(context.bus, telemetry.cluster, known, { signal: this.#stop.signal });
    if (isReached(connection, captured)) return false;
    // Messages that were stored and trimmed meanwhile are no gap: in that case the position has changed.
    const after = await readDurablePoint(context.bus, telemetry.cluster);
    return after?.revision === known?.revision && after?.timeline === known?.timeline;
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

/** True when a delta was cut since the last check, there were captured events to store, and the durable position has not changed. */
function isStuck(before: Poll, { durable, cut }: Poll): boolean {
  const isCut = cut !== undefined && cut !== before.cut;
  const isSame = durable?.revision === before.durable?.revision && durable?.timeline === before.durable?.timeline;
  const isBehind =
    durable === undefined ||
    durable.timeline < before.captured.timeline ||
    (durable.timeline === before.captured.timeline && durable.revision < before.captured.revision);
  return isCut && isSame && isBehind;
}
