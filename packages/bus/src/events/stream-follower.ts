import { acceptEvent, type Expectation } from './accept-event.ts';
import type { EventHeaders } from './event-message.ts';
import { PartJoiner, type Skipped, type WholeEvent } from './part-joiner.ts';
import type { StoredEvent } from './stored-message.ts';

/** The last message of an event stream that readers accept. */
export type LastEvent = EventHeaders & {
  /** Stream sequence of the last part. */
  sequence: number;
};

/** A start event that begins a history. The rows after it cannot be restored without a new full snapshot. */
export type Beginning = EventHeaders & { cause: 'first' | 'fork' | 'gap' };

/** Tracks a reader's position in an event stream: applies `acceptEvent` to each complete message, and remembers the last accepted one. */
export class StreamFollower {
  /** The position at which the next message must continue. */
  expected: Expectation | undefined;
  last: LastEvent | undefined;
  /** The newest accepted start event that began a history. */
  beginning: Beginning | undefined;
  /** True while every rejected message has only repeated known rows. */
  isWhole = true;

  constructor(expected?: Expectation) {
    this.expected = expected;
  }

  push({ headers, lastSequence }: WholeEvent): void {
    const verdict = acceptEvent(this.expected, headers);
    if (verdict.verdict === 'skip') {
      if (verdict.reason !== 'overlap') this.isWhole = false;
      return;
    }
    this.expected = verdict.next;
    this.last = { ...headers, sequence: lastSequence };
    if (isBeginning(headers)) this.beginning = headers;
  }
}

/** Yields the headers of the complete messages. See `PartJoiner` for `trimmedBelow`. */
export async function* wholeEvents(
  messages: AsyncIterable<StoredEvent | Skipped>,
  trimmedBelow: number,
): AsyncGenerator<WholeEvent> {
  const joiner = new PartJoiner({ trimmedBelow });
  for await (const stored of messages) {
    const whole = 'sequence' in stored ? joiner.push(stored).whole : undefined;
    if (whole !== undefined) yield whole;
  }
}

function isBeginning(event: EventHeaders): event is Beginning {
  return event.cause === 'first' || event.cause === 'fork' || event.cause === 'gap';
}
