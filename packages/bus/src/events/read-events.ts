import type { Bus } from '../connection.ts';
import type { Expectation } from './accept-event.ts';
import { EventAssembler, type EventRead } from './event-assembler.ts';
import type { Skipped } from './part-joiner.ts';
import { storedMessages } from './stored-range.ts';
import type { StreamFacts } from './stream-facts.ts';

export interface ReadEventsOptions {
  /** The range of stream sequences to read, inclusive. The range MUST NOT begin or end in the middle of a multi-part message. */
  from: number;
  to: number;
  /** The state of the stream, if the caller has just read it. Otherwise it is requested from NATS. */
  facts?: StreamFacts;
  /** The timeline and revision that the reader expects next. If this is omitted, reading begins with the first readable message. */
  expected?: Expectation;
  /** Called for every range of skipped messages, before the next event. Use `isAlarming` to check whether the range indicates a problem. */
  onSkipped?: (skipped: Skipped) => void;
  signal?: AbortSignal;
}

/**
 * Yields a cluster's captured changes between two sequences of its event stream. Messages that are duplicated, incomplete or do not
 * continue the history are skipped (see `acceptEvent`), and reported to `onSkipped`.
 */
export async function* readEvents(bus: Bus, cluster: string, options: ReadEventsOptions): AsyncGenerator<EventRead> {
  const assembler = new EventAssembler(options.expected);
  let unreported: Skipped | undefined;
  const flushSkipped = (next?: Skipped): void => {
    if (unreported !== undefined) options.onSkipped?.(unreported);
    unreported = next;
  };
  for await (const stored of storedMessages(bus, cluster, options)) {
    // `storedMessages` yields a `Skipped` range, which has no `sequence`, for messages that are missing from the stream.
    const { event, skipped } = 'sequence' in stored ? assembler.push(stored) : { event: undefined, skipped: [stored] };
    for (const range of skipped) {
      if (unreported !== undefined && isAdjacent(unreported, range)) {
        unreported = { ...unreported, lastSequence: range.lastSequence };
      } else flushSkipped(range);
    }
    if (event === undefined) continue;
    flushSkipped();
    yield event;
  }
  flushSkipped();
}

/**
 * Returns whether `next` continues a range of skipped messages. Ranges are merged, so that thousands of skipped messages after one missing
 * revision are reported only once.
 */
function isAdjacent(previous: Skipped, next: Skipped): boolean {
  return previous.reason === next.reason && previous.lastSequence + 1 === next.firstSequence;
}

/** Returns whether skipped messages indicate damage or an unknown writer. Duplicate and unfinished messages are normal after a crash. */
export function isAlarming(skipped: Skipped): boolean {
  return skipped.reason !== 'overlap' && skipped.reason !== 'incomplete';
}
