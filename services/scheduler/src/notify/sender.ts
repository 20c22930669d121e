import { createHash } from 'node:crypto';
import type { Notification, NotifiedEvent } from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import { retryDelayMs, type Clock, type Logger } from '@etcd-ops/service-kit';
import type { SchedulerMetrics } from '../metrics.ts';
import { channelsOf, type Channel } from './deliver.ts';
import { DeliveryError } from './delivery-error.ts';
import type { Notifications } from './notification-settings.ts';
import { readWebhook } from './webhook.ts';

/** The schema allows this many events in a call. */
export const EVENTS_MAX = 100;
const LIMITED_MS_FIRST = 10_000;
const LIMITED_MS_MAX = 400_000;
/** A receiver that returns has the open problems within this time. */
const OFFER_PAUSE_MS_MAX = 30_000;

interface SenderOptions {
  settings: Notifications;
  logger: Logger;
  clock: Clock;
}

/** Sends one call at a time, at most once per interval. */
export class Sender {
  readonly #options: SenderOptions;
  readonly #channels: ReadonlyMap<string, Channel>;
  /** The channels whose last offers have failed. */
  readonly #away = new Map<string, { attempt: number; untilMs: number }>();
  #counter: SchedulerMetrics['notifications'] | undefined;
  #before: Promise<unknown> = Promise.resolve();
  #lastMs = -Infinity;

  constructor(options: SenderOptions) {
    this.#options = options;
    this.#channels = new Map(channelsOf(options.settings, options.clock).map(({ name, send }) => [name, send]));
  }

  get channels(): string[] {
    return [...this.#channels.keys()];
  }

  /** Returns the channels that people read. The address in a webhook's file may decide that, and may change. */
  async findChats(): Promise<string[]> {
    const { webhook } = this.#options.settings;
    // A file that cannot be read is reported by the call that needs it.
    const read = webhook && (await readWebhook(webhook).catch(() => undefined));
    return read?.chat === undefined ? [] : ['webhook'];
  }

  /** A daemon has new metrics after each restart of its services. */
  countIn(counter: SchedulerMetrics['notifications']): void {
    this.#counter = counter;
  }

  /** Sends events to every channel, and drops them after the last attempt. Returns the channels that took them. */
  async deliver(events: NotifiedEvent[], signal: AbortSignal): Promise<string[]> {
    const taken = await this.#inTurn(this.channels, signal, (channel) => this.#deliverTo(channel, events, signal));
    const result = taken.length === this.#channels.size ? 'told' : 'dropped';
    if (!signal.aborted) this.#counter?.add({ result }, events.length);
    return taken;
  }

  /** Returns false during the pause after a failed offer. */
  isReady(channel: string): boolean {
    return this.#options.clock.now() >= (this.#away.get(channel)?.untilMs ?? -Infinity);
  }

  /** Makes one attempt for each channel, for a caller that keeps its events until they are taken. Returns the channels that took theirs. */
  async offer(events: ReadonlyMap<string, NotifiedEvent[]>, signal: AbortSignal): Promise<string[]> {
    const { clock, logger } = this.#options;
    const taken = await this.#inTurn([...events.keys()], signal, async (channel) => {
      try {
        await this.#send(channel, events.get(channel)!, signal);
        return true;
      } catch (error) {
        if (signal.aborted) return false;
        const attempt = (this.#away.get(channel)?.attempt ?? 0) + 1;
        const pauseMs = limitPause(error, attempt) ?? Math.min(1_000 * 2 ** attempt, OFFER_PAUSE_MS_MAX);
        this.#away.set(channel, { attempt, untilMs: clock.now() + pauseMs });
        const facts = { ...factsOf(channel, events.get(channel)!), attempt, reason: describeError(error) };
        // The attempts have no end, so ever fewer of them are logged.
        if (Number.isInteger(Math.log2(attempt))) logger.warn(facts, 'Notification failed; it is retried later');
        return false;
      }
    });
    this.#counter?.add({ result: 'told' }, Math.max(0, ...taken.map((channel) => events.get(channel)!.length)));
    return taken;
  }

  async #inTurn(
    channels: string[],
    signal: AbortSignal,
    call: (channel: string) => Promise<boolean>,
  ): Promise<string[]> {
    const { clock, settings } = this.#options;
    const turn = this.#before.then(async () => {
      const pauseMs = this.#lastMs + settings.intervalMs - clock.now();
      if (pauseMs > 0) await clock.sleep(pauseMs, signal).catch(() => undefined);
      if (signal.aborted) return [];
      this.#lastMs = clock.now();
      const areTaken = await Promise.all(channels.map(call));
      return channels.filter((_, index) => areTaken[index]);
    });
    this.#before = turn.catch(() => undefined);
    return await turn;
  }

  async #deliverTo(channel: string, events: NotifiedEvent[], signal: AbortSignal): Promise<boolean> {
    const { clock, logger, settings } = this.#options;
    for (let attempt = 1; ; attempt++) {
      try {
        await this.#send(channel, events, signal);
        return true;
      } catch (error) {
        if (signal.aborted) return false;
        const isPassing = !(error instanceof DeliveryError) || error.isPassing;
        const facts = { ...factsOf(channel, events), attempt, reason: describeError(error) };
        if (!isPassing || attempt >= settings.attemptsMax) {
          logger.error({ ...facts, lost: events.map(({ id }) => id) }, 'Notification could not be delivered');
          return false;
        }
        logger.warn(facts, 'Notification failed; it is retried later');
        await clock.sleep(limitPause(error, attempt) ?? retryDelayMs(attempt), signal).catch(() => undefined);
      }
    }
  }

  async #send(channel: string, events: NotifiedEvent[], signal: AbortSignal): Promise<void> {
    const notification: Notification = { version: 1, id: idOf(events), happenings: events };
    await this.#channels.get(channel)!(notification, signal);
    this.#away.delete(channel);
    this.#options.logger.info(factsOf(channel, events), 'Notification delivered');
  }
}

/** Four pauses after a rate limit outlast the ten minutes for which DingTalk blocks a robot. */
function limitPause(error: unknown, attempt: number): number | undefined {
  const limitedMs = error instanceof DeliveryError ? error.limitedMs : undefined;
  return limitedMs === undefined
    ? undefined
    : Math.min(limitedMs || LIMITED_MS_FIRST * 4 ** (attempt - 1), LIMITED_MS_MAX);
}

function factsOf(channel: string, events: readonly NotifiedEvent[]) {
  return { channel, notification: idOf(events), happenings: events.length };
}

function idOf(events: readonly NotifiedEvent[]): string {
  const ids = JSON.stringify(events.map(({ id }) => id));
  return createHash('sha256').update(ids).digest('hex').slice(0, 32);
}
