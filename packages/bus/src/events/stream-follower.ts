import { acceptEvent, type Expectation } from './accept-event.ts';
import type { EventHeaders } from './event-message.ts';
import { PartJoiner, type Skipped, type WholeEvent } from './part-joiner.ts';
import type { StoredEvent } from './stored-message.ts';

/** The last valid message of an event stream. A valid message is one that readers accept as continuing the history (`acceptEvent`). */
export type LastEvent = EventHeaders & {
  /** Stream sequence of the last part. */
  sequence: number;
};

/** A marker that begins a new stretch of history. The changes after it cannot be restored until a new full snapshot is taken. */
export type Beginning = EventHeaders & { cause: 'first' | 'fork' | 'gap' };

/** Tracks a reader's position in an event stream: applies `acceptEvent` to each complete message, and remembers the last accepted one. */
export class StreamFollower {
  /** The timeline and revision with which the next message must continue. */
  expected: Expectation | undefined;
  last: LastEvent | undefined;
  /** The newest accepted start event that requires a new full snapshot. */
  beginning: Beginning | undefined;
  /** True as long as the only rejected messages were duplicates of changes that the reader already had. */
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
    // A `Skipped` range has no `sequence`. It stands for messages that are missing from the stream.
    const whole = 'sequence' in stored ? joiner.push(stored).whole : undefined;
    if (whole !== undefined) yield whole;
  }
}

function isBeginning(event: EventHeaders): event is Beginning {
  return event.cause === 'first' || event.cause === 'fork' || event.cause === 'gap';
}
