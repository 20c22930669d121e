import {
  clusterKey,
  clusterSpecs,
  DEAD_STREAM,
  DEAD_SUBJECTS,
  DONE_SUBJECTS,
  ensureReader,
  HISTORY_STREAM,
  NOTIFY_DURABLE,
  readBatch,
  type Bus,
} from '@etcd-ops/bus';
import { judgeProblem } from '@etcd-ops/health';
import { retry, type Clock, type Logger } from '@etcd-ops/service-kit';
import type { ProblemMonitor } from '../problems/problem-monitor.ts';
import { EVENTS_MAX } from './channel-queue.ts';
import { explainGap } from './explain-gap.ts';
import { eventsOfDead, eventsOfResult, renderEvent, isUserRequest, type LocalizedEvent } from './notified-events.ts';
import { eventsWanted, type Notifications } from './notification-settings.ts';
import type { Sender } from './sender.ts';

const LINES_MAX = 100;
const WAIT_MS = 5_000;
const STANDBY_POLL_MS = 500;
/** JetStream redelivers an unacknowledged message after this time, which covers two notifications in a row with the default retries. */
const ACK_WAIT_MS = 30 * 60_000;
/** Older events are not sent. They may be waiting in JetStream if notifications were switched off for a while. */
const AGE_MS_MAX = 86_400_000;

export interface NotifierOptions {
  bus: Bus;
  settings: Notifications;
  sender: Sender;
  monitor: Pick<ProblemMonitor, 'isActiveSender' | 'wording' | 'covers' | 'noteEvent'>;
  logger: Logger;
  clock: Clock;
  signal: AbortSignal;
}

type EventSource = {
  stream: string;
  filter: string;
  read: (text: string, position: MessagePosition) => LocalizedEvent[];
};
/** Identifies a message in a JetStream stream. `readBatch` calls such a message a line. */
type MessagePosition = { subject: string; sequence: number };

const EVENT_SOURCES: readonly EventSource[] = [
  { stream: HISTORY_STREAM, filter: DONE_SUBJECTS, read: eventsOfResult },
  { stream: DEAD_STREAM, filter: DEAD_SUBJECTS, read: eventsOfDead },
];

/**
 * Turns task results and dead letters in JetStream into notifications, until the signal is aborted. Only one scheduler, the active sender,
 * does this. It acknowledges a message (`settle`) only after the delivery, so each event is sent at least once, always with the same id.
 */
export async function runNotifier(options: NotifierOptions): Promise<void> {
  await Promise.all(EVENT_SOURCES.map(async (source) => await follow(source, options)));
}

async function follow(source: EventSource, options: NotifierOptions): Promise<void> {
  const { bus, signal, clock, logger, monitor } = options;
  const reader = { stream: source.stream, filter: source.filter, durable: NOTIFY_DURABLE, ackWaitMs: ACK_WAIT_MS };
  const unfinishedBatches = new Set<Promise<unknown>>();
  const readUntilStopped = async (): Promise<void> => {
    await ensureReader(bus, reader);
    while (!signal.aborted) {
      if (!monitor.isActiveSender) {
        await clock.sleep(STANDBY_POLL_MS, signal);
        continue;
      }
      const batch = await readBatch(bus, { ...reader, linesMax: LINES_MAX, waitMs: WAIT_MS, signal });
      const oldestMs = clock.now() - AGE_MS_MAX;
      const eventsBySequence = new Map(
        batch.lines.map(({ text, ...line }) => [
          line.sequence,
          source.read(text, line).filter(({ at }) => Date.parse(at) >= oldestMs),
        ]),
      );
      const hasEvents = (sequence: number): boolean => eventsBySequence.get(sequence)!.length > 0;
      const events = await withoutFailuresOfRemoved(bus, [...eventsBySequence.values()].flat());
      const { gaps = [], others = [] } = Object.groupBy(events, ({ what }) => (what === 'gap' ? 'gaps' : 'others'));
      const deliveries = await send(others, options);
      const deliverAndSettle = async (): Promise<void> => {
        deliveries.push(...(await send(await Promise.all(gaps.map((gap) => explainGap(gap, options))), options)));
        await Promise.all(deliveries);
        // On shutdown, the delivery may be incomplete, so the messages go back to JetStream for the next sender.
        if (signal.aborted) batch.filter(hasEvents).giveBack();
        else await batch.filter(hasEvents).settle();
      };
      // Do not await the delivery, so that later events are not delayed by a slow channel, or by a gap report that waits for a full
      // snapshot. Nothing is lost in a crash, because JetStream redelivers unacknowledged messages.
      const finished = deliverAndSettle()
        .catch(() => undefined)
        .finally(() => unfinishedBatches.delete(finished));
      unfinishedBatches.add(finished);
      // Messages without events need no delivery, and are acknowledged at once.
      await batch.filter((sequence) => !hasEvents(sequence)).settle();
    }
  };
  await retry(readUntilStopped, {
    signal,
    clock,
    shouldRetry: () => true,
    onRetry: ({ error, delayMs }) => logger.warn('notify-reopened', { error, delayMs }),
  }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
  await Promise.all(unfinishedBatches);
}

/** Drops the failures of tasks whose cluster has been removed, unless a user is waiting for the task. */
async function withoutFailuresOfRemoved(bus: Bus, events: readonly LocalizedEvent[]): Promise<LocalizedEvent[]> {
  const isObsolete = async (event: LocalizedEvent): Promise<boolean> => {
    const { what, cluster, failure } = event;
    if (what !== 'failure' || cluster === undefined || isUserRequest(event)) return false;
    // The fact `unmanaged` shows the removal even if the name has been added again since.
    if (failure?.facts?.['unmanaged'] !== undefined) return true;
    return await clusterSpecs(bus)
      .wasDeleted(clusterKey(cluster))
      .catch(() => false);
  };
  const obsolete = await Promise.all(events.map(isObsolete));
  return events.filter((_, index) => !obsolete[index]);
}

/** Waits until the fastest channel has finished, and returns the pending deliveries of all channels. */
async function send(
  candidates: readonly LocalizedEvent[],
  { settings, sender, monitor, signal }: NotifierOptions,
): Promise<Promise<void>[]> {
  const wanted = new Set<string>(eventsWanted(settings));
  const findingsOf = (event: LocalizedEvent) =>
    event.problem === undefined || isUserRequest(event)
      ? []
      : [{ cluster: event.cluster, problem: judgeProblem(event.problem, Date.parse(event.at)) }];
  // A task failure is not sent if an alert already reports its cause.
  const isCovered = (event: LocalizedEvent): boolean =>
    event.what === 'failure' && findingsOf(event).some((finding) => monitor.covers(finding));
  const events = candidates.filter((event) => wanted.has(event.what) && !isCovered(event));
  const deliveries: Promise<void>[] = [];
  // One JetStream message can produce several events.
  for (let from = 0; from < events.length && !signal.aborted; from += EVENTS_MAX) {
    const part = events.slice(from, from + EVENTS_MAX);
    const channelDeliveries = sender.deliver(
      part.map((event) => renderEvent(event, monitor.wording)),
      // The monitor records which channel has received each problem, so that it does not announce the problem there again.
      (channel) => part.flatMap(findingsOf).forEach((finding) => monitor.noteEvent(finding, [channel])),
      signal,
    );
    deliveries.push(...channelDeliveries);
    await Promise.race(channelDeliveries);
  }
  return deliveries;
}
