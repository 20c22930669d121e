import { createHash } from 'node:crypto';
import {
  DEAD_STREAM,
  DEAD_SUBJECTS,
  DONE_SUBJECTS,
  ensureReader,
  HISTORY_STREAM,
  NOTIFY_DURABLE,
  readBatch,
  type Bus,
  type NotifiedEvent,
  type Notification,
} from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import type { Language } from '@etcd-ops/texts';
import { retry, retryDelayMs, type Clock, type Logger } from '@etcd-ops/service-kit';
import type { SchedulerMetrics } from '../metrics.ts';
import { channelsOf, type Channel } from './deliver.ts';
import { DeliveryError } from './delivery-error.ts';
import { eventsOfDead, eventsOfResult } from './notified-events.ts';
import { eventsWanted, type Notifications } from './notification-settings.ts';

const LINES_MAX = 100;
const WAIT_MS = 5_000;
const LIMITED_MS_FIRST = 10_000;
const LIMITED_MS_MAX = 400_000;
/** Longer than the default attempts of all channels together. Beyond it, an event may be sent twice. */
const ACK_WAIT_MS = 30 * 60_000;
/** Older events are not sent when notifications are switched on again. */
const AGE_MS_MAX = 86_400_000;

export interface NotifierOptions {
  bus: Bus;
  settings: Notifications;
  metrics: Pick<SchedulerMetrics, 'notifications'>;
  logger: Logger;
  clock: Clock;
  signal: AbortSignal;
}

type Reading = {
  stream: string;
  filter: string;
  read: (text: string, language: Language, at: Line) => NotifiedEvent[];
};
type Line = { subject: string; sequence: number };

const READINGS: readonly Reading[] = [
  { stream: HISTORY_STREAM, filter: DONE_SUBJECTS, read: eventsOfResult },
  { stream: DEAD_STREAM, filter: DEAD_SUBJECTS, read: eventsOfDead },
];

/**
 * Sends notifications about the history and dead letters until the signal is aborted. Any number of schedulers share the lines: each event
 * is sent at least once, by one of them, also after a crash, and always with the same id.
 */
export async function runNotifier(options: NotifierOptions): Promise<void> {
  const teller = new Teller(options);
  await Promise.all(READINGS.map(async (reading) => await follow(reading, teller, options)));
}

async function follow(reading: Reading, teller: Teller, options: NotifierOptions): Promise<void> {
  const { bus, signal, clock, logger, settings } = options;
  const reader = { stream: reading.stream, filter: reading.filter, durable: NOTIFY_DURABLE, ackWaitMs: ACK_WAIT_MS };
  const wanted = new Set<string>(eventsWanted(settings));
  const attempt = async (): Promise<void> => {
    await ensureReader(bus, reader);
    while (!signal.aborted) {
      const batch = await readBatch(bus, { ...reader, linesMax: LINES_MAX, waitMs: WAIT_MS, signal });
      const oldestMs = clock.now() - AGE_MS_MAX;
      const events = batch.lines
        .flatMap(({ text, ...at }) => reading.read(text, settings.language ?? 'en', at))
        .filter(({ what, at }) => wanted.has(what) && Date.parse(at) >= oldestMs);
      // One line can cause several notifications.
      for (let from = 0; from < events.length && !signal.aborted; from += LINES_MAX) {
        await teller.tell(events.slice(from, from + LINES_MAX));
      }
      if (signal.aborted && events.length > 0) batch.giveBack();
      else await batch.settle();
    }
  };
  await retry(attempt, {
    signal,
    clock,
    shouldRetry: () => true,
    onRetry: ({ error, delayMs }) => logger.warn({ error, delayMs }, 'Reopening the queue of notifications'),
  }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
}

/** Sends one call at a time, at most once per interval. */
class Teller {
  readonly #options: NotifierOptions;
  readonly #channels: { name: string; send: Channel }[];
  #before: Promise<void> = Promise.resolve();
  #lastMs = -Infinity;

  constructor(options: NotifierOptions) {
    this.#options = options;
    this.#channels = channelsOf(options.settings, options.clock);
  }

  async tell(events: NotifiedEvent[]): Promise<void> {
    const turn = this.#before.then(async () => await this.#tellNow(events));
    this.#before = turn.catch(() => undefined);
    await turn;
  }

  async #tellNow(events: NotifiedEvent[]): Promise<void> {
    const { clock, signal, settings, metrics } = this.#options;
    const pauseMs = this.#lastMs + settings.intervalMs - clock.now();
    if (pauseMs > 0) await clock.sleep(pauseMs, signal).catch(() => undefined);
    if (signal.aborted) return;
    this.#lastMs = clock.now();
    const notification: Notification = { version: 1, id: idOf(events), happenings: events };
    const told = await Promise.all(this.#channels.map(async (channel) => await this.#send(channel, notification)));
    if (signal.aborted) return;
    metrics.notifications.add({ result: told.every(Boolean) ? 'told' : 'dropped' }, events.length);
  }

  async #send({ name, send }: { name: string; send: Channel }, notification: Notification): Promise<boolean> {
    const { clock, signal, logger, settings } = this.#options;
    const facts = { channel: name, notification: notification.id, happenings: notification.happenings.length };
    for (let attempt = 1; ; attempt++) {
      try {
        await send(notification, signal);
        logger.info(facts, 'Notification delivered');
        return true;
      } catch (error) {
        if (signal.aborted) return false;
        const isPassing = !(error instanceof DeliveryError) || error.isPassing;
        const reason = describeError(error);
        if (!isPassing || attempt >= settings.attemptsMax) {
          const lost = notification.happenings.map(({ id }) => id);
          logger.error({ ...facts, attempt, reason, lost }, 'Notification could not be delivered');
          return false;
        }
        logger.warn({ ...facts, attempt, reason }, 'Notification failed; it is retried later');
        await clock.sleep(pauseAfter(error, attempt), signal).catch(() => undefined);
      }
    }
  }
}

/** Four pauses after a rate limit outlast the ten minutes for which DingTalk blocks a robot. */
function pauseAfter(error: unknown, attempt: number): number {
  const limitedMs = error instanceof DeliveryError ? error.limitedMs : undefined;
  if (limitedMs === undefined) return retryDelayMs(attempt);
  return Math.min(limitedMs || LIMITED_MS_FIRST * 4 ** (attempt - 1), LIMITED_MS_MAX);
}

function idOf(events: readonly NotifiedEvent[]): string {
  const ids = JSON.stringify(events.map(({ id }) => id));
  return createHash('sha256').update(ids).digest('hex').slice(0, 32);
}
