import { createHash } from 'node:crypto';
import type { NotifiedEvent } from '@etcd-ops/bus';
import { backoffMs, describeError, monotonicMs } from '@etcd-ops/core';
import { retryDelayMs, type Clock, type LogFields, type Logger } from '@etcd-ops/service-kit';
import type { Channel } from './deliver.ts';
import { DeliveryError } from './delivery-error.ts';
import type { Notifications } from './notification-settings.ts';

/** The maximum number of events in one call to a receiver, as the notification schema defines it. */
export const EVENTS_MAX = 100;
/**
 * The maximum number of queued events per channel. Further events are dropped. NATS delivers at most 1,000 unacknowledged messages, and one
 * channel must not use up that limit.
 */
export const QUEUED_EVENTS_MAX = 500;
const RATE_LIMIT_PAUSE_MS_FIRST = 10_000;
const RATE_LIMIT_PAUSE_MS_MAX = 400_000;
/** The longest backoff. After a receiver recovers, it gets the firing alerts within this time. */
const OFFER_PAUSE_MS_MAX = 30_000;

export interface QueueOptions {
  settings: Notifications;
  logger: Logger;
  clock: Clock;
}

/** A notification channel whose last delivery has failed. */
export interface DeliveryFailure {
  channel: string;
  /** The time of the first failure since the last success. */
  since: string;
  /** The cause of the last failure, without secrets. */
  reason: string;
  /** Whether a retry cannot succeed, for example after HTTP status 410. */
  isPermanent: boolean;
}

interface Batch {
  events: NotifiedEvent[];
  signal: AbortSignal;
  isDelivered: Promise<boolean>;
}

/**
 * Queues the notifications of one channel, and sends them in order, with at most one call per interval. There are two channels: the
 * configured webhook, and the configured notification command. `deliver` sends one-time events, and retries them itself. `offer` sends
 * alerts, which the caller retries.
 */
export class ChannelQueue {
  readonly #name: string;
  readonly #channel: Channel;
  readonly #options: QueueOptions;
  #lastQueued: Promise<unknown> = Promise.resolve();
  /** The newest batch. Events are added to it until it is sent. */
  #openBatch: Batch | undefined;
  #queuedEvents = 0;
  #lastCallMs = -Infinity;
  #pausedUntilMs = -Infinity;
  #failedOffers = 0;
  #failure: DeliveryFailure | undefined;

  constructor(name: string, channel: Channel, options: QueueOptions) {
    this.#name = name;
    this.#channel = channel;
    this.#options = options;
  }

  get failure(): DeliveryFailure | undefined {
    return this.#failure;
  }

  /** Returns false during the backoff after a failed call. */
  get isReady(): boolean {
    return monotonicMs(this.#options.clock) >= this.#pausedUntilMs;
  }

  /** Sends up to `EVENTS_MAX` events, and drops them if all attempts fail. Returns whether the receiver accepted them. */
  deliver(events: readonly NotifiedEvent[], signal: AbortSignal): Promise<boolean> {
    if (this.#queuedEvents + events.length > QUEUED_EVENTS_MAX) {
      this.#logLoss(events, {
        attempt: 0,
        reason: `More than ${QUEUED_EVENTS_MAX} events are queued for this notification channel`,
      });
      return Promise.resolve(false);
    }
    // Events join the open batch only if they share its abort signal and fit into the same call.
    if (this.#openBatch?.signal !== signal || this.#openBatch.events.length + events.length > EVENTS_MAX) {
      this.#openBatch = this.#enqueueBatch(signal);
    }
    this.#queuedEvents += events.length;
    this.#openBatch.events.push(...events);
    return this.#openBatch.isDelivered;
  }

  /**
   * Makes one delivery attempt, and returns the events that the receiver accepted. The caller retries the rest.
   * @param compose Builds the events just before they are sent, so that they cannot become outdated in the queue.
   */
  offer(compose: () => NotifiedEvent[], signal: AbortSignal): Promise<NotifiedEvent[]> {
    return this.#enqueue(signal, async () => {
      const events = signal.aborted ? [] : compose();
      try {
        if (events.length > 0) await this.#call(events, signal);
        return events;
      } catch (error) {
        if (signal.aborted) return [];
        const attempt = ++this.#failedOffers;
        const pauseMs =
          rateLimitPauseMs(error, attempt) ?? backoffMs(attempt, { firstMs: 2_000, maxMs: OFFER_PAUSE_MS_MAX });
        this.#pausedUntilMs = monotonicMs(this.#options.clock) + pauseMs;
        // Retries continue indefinitely, so only the attempts 1, 2, 4, 8 and so on are logged.
        if (Number.isInteger(Math.log2(attempt))) this.#logRetry(events, { attempt, reason: describeError(error) });
        return [];
      }
    });
  }

  /** Queues an empty batch. `deliver` fills its `events` array until the batch's turn comes. */
  #enqueueBatch(signal: AbortSignal): Batch {
    const events: NotifiedEvent[] = [];
    const isDelivered = this.#enqueue(signal, async () => {
      if (this.#openBatch?.events === events) this.#openBatch = undefined;
      return await this.#callWithRetries(events, signal).finally(() => (this.#queuedEvents -= events.length));
    });
    return { events, signal, isDelivered };
  }

  /** Runs `work` after all earlier work, and no sooner than one interval after the last call. */
  #enqueue<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    const { clock, settings } = this.#options;
    const turn = this.#lastQueued.then(async () => {
      // Use the monotonic clock, because the wall clock may have been set back since the last call.
      const pauseMs = settings.intervalMs - (monotonicMs(clock) - this.#lastCallMs);
      if (pauseMs > 0) await clock.sleep(pauseMs, signal).catch(() => undefined);
      return await work();
    });
    this.#lastQueued = turn.catch(() => undefined);
    return turn;
  }

  async #callWithRetries(events: NotifiedEvent[], signal: AbortSignal): Promise<boolean> {
    const { clock, settings } = this.#options;
    for (let attempt = 1; !signal.aborted; attempt++) {
      try {
        await this.#call(events, signal);
        return true;
      } catch (error) {
        if (signal.aborted) break;
        const facts = { attempt, reason: describeError(error) };
        if (isPermanent(error) || attempt >= settings.attemptsMax) {
          this.#logLoss(events, facts);
          break;
        }
        this.#logRetry(events, facts);
        const pauseMs = rateLimitPauseMs(error, attempt) ?? retryDelayMs(attempt);
        this.#pausedUntilMs = monotonicMs(clock) + pauseMs;
        await clock.sleep(pauseMs, signal).catch(() => undefined);
      }
    }
    return false;
  }

  /** Makes one call to the receiver, and records whether the channel is failing. */
  async #call(events: NotifiedEvent[], signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#options;
    this.#lastCallMs = monotonicMs(clock);
    try {
      await this.#channel({ version: 1, id: notificationId(events), happenings: events }, signal);
    } catch (error) {
      if (signal.aborted) throw error;
      const since = this.#failure?.since ?? new Date(clock.now()).toISOString();
      this.#failure = { channel: this.#name, since, reason: describeError(error), isPermanent: isPermanent(error) };
      throw error;
    }
    this.#failure = undefined;
    this.#failedOffers = 0;
    this.#pausedUntilMs = -Infinity;
    logger.info('notified', this.#logFields(events));
  }

  #logRetry(events: readonly NotifiedEvent[], facts: { attempt: number; reason: string }): void {
    const { logger } = this.#options;
    logger.warn('notify-retried', { ...this.#logFields(events), ...facts });
  }

  #logLoss(events: readonly NotifiedEvent[], facts: { attempt: number; reason: string }): void {
    const { logger } = this.#options;
    const lost = events.map(({ id }) => id);
    logger.error('notify-dropped', { ...this.#logFields(events), ...facts, lost });
  }

  #logFields(events: readonly NotifiedEvent[]): LogFields<'notified'> {
    return { channel: this.#name, notification: notificationId(events), happenings: events.length };
  }
}

function isPermanent(error: unknown): boolean {
  return error instanceof DeliveryError && !error.isTransient;
}

/**
 * Returns the backoff after a receiver has reported a rate limit. DingTalk blocks a bot for ten minutes, and four of these pauses add up to
 * more than that.
 */
function rateLimitPauseMs(error: unknown, attempt: number): number | undefined {
  const limitedMs = error instanceof DeliveryError ? error.limitedMs : undefined;
  if (limitedMs === undefined) return undefined;
  // The value 0 means that the receiver did not say how long to wait.
  if (limitedMs) return Math.min(limitedMs, RATE_LIMIT_PAUSE_MS_MAX);
  return backoffMs(attempt, { firstMs: RATE_LIMIT_PAUSE_MS_FIRST, maxMs: RATE_LIMIT_PAUSE_MS_MAX, factor: 4 });
}

/** Derives the id from the ids of the events, so that a retry has the same id. */
function notificationId(events: readonly NotifiedEvent[]): string {
  const ids = JSON.stringify(events.map(({ id }) => id));
  return createHash('sha256').update(ids).digest('hex').slice(0, 32);
}
