import { EventAssembler, eventsStream, eventsSubject, followStream, type Bus } from '@etcd-ops/bus';
import { setTimeout as delay } from 'node:timers/promises';

export interface Acknowledged {
  timeline: number;
  /** The last revision that JetStream has stored for this timeline. */
  revision: number;
}

/**
 * Reads a cluster's event stream as it is written, beside the uploaders: every message in it was acknowledged, so it must become
 * restorable. It is stricter than normal readers, which tolerate messages that a broken fence lets through.
 */
export class StreamAudit implements AsyncDisposable {
  readonly acknowledged: Acknowledged[] = [];
  /** Contents that a fenced stream must never have. */
  readonly violations: string[] = [];
  readonly epochs = new Set<string>();
  events = 0;
  /** Number of events that came in several messages. */
  split = 0;
  readonly #bus: Bus;
  readonly #cluster: string;
  #assembler = new EventAssembler();
  #lastSequence = 0;
  #disconnects = 0;
  #forgiving = false;
  #running: Promise<void> = Promise.resolve();
  #stop = new AbortController();

  constructor(world: { bus: Bus; auditBus?: Bus; cluster: string }, cluster = world.cluster) {
    this.#bus = world.auditBus ?? world.bus;
    this.#cluster = cluster;
  }

  start(): void {
    this.#stop = new AbortController();
    this.#running = this.#follow(this.#stop.signal);
  }

  /**
   * Reads the stream from the start again. A NATS server that has lost its last messages reuses their sequence numbers, and messages that
   * it had acknowledged may be repeated.
   */
  async restart(): Promise<void> {
    await this.#end();
    this.#forgiving = true;
    this.#lastSequence = 0;
    this.start();
  }

  /** Ends the tolerance after `restart`. */
  trust(): void {
    this.#forgiving = false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#end();
  }

  async #end(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.#read(signal);
      } catch {
        // The server is unavailable: continue from the last position.
      }
      await delay(100, undefined, { signal }).catch(() => undefined);
    }
  }

  async #read(signal: AbortSignal): Promise<void> {
    const from = this.#lastSequence + 1;
    const stream = { stream: eventsStream(this.#cluster), filter: eventsSubject(this.#cluster), from };
    for await (const { sequence, headers, data } of followStream(this.#bus, { ...stream, signal })) {
      // A jump in the sequence means that uploaders trimmed messages before they were read here. And a lone server that was killed may have
      // lost a message after delivering it: another message then has the same sequence.
      const { disconnects } = this.#bus;
      const continues = sequence === this.#lastSequence + 1 && disconnects === this.#disconnects;
      if (!continues) this.#assembler = new EventAssembler();
      this.#disconnects = disconnects;
      this.#lastSequence = sequence;
      this.#judge({ sequence, headers, payload: Buffer.from(data) });
      if (signal.aborted) return;
    }
  }

  #judge(stored: Parameters<EventAssembler['push']>[0]): void {
    const knew = this.#assembler.expected !== undefined;
    const { event, skipped } = this.#assembler.push(stored);
    for (const { reason, firstSequence, lastSequence, detail } of skipped) {
      // A writer crashed between two parts. Without an expectation, starting in the middle of a group looks the same.
      if (reason === 'incomplete' || !knew || this.#forgiving) continue;
      this.violations.push(
        `sequences ${firstSequence} to ${lastSequence}: ${reason}${detail === undefined ? '' : `, ${detail}`}`,
      );
    }
    if (event === undefined) return;
    this.events++;
    this.epochs.add(event.epoch);
    if (event.lastPartSequence !== event.sequence) this.split++;
    const { timeline } = event;
    const revision = event.kind === 'rows' ? event.last : event.revision;
    const known = this.acknowledged.find((found) => found.timeline === timeline);
    if (known === undefined) this.acknowledged.push({ timeline, revision });
    else known.revision = Math.max(known.revision, revision);
  }
}
