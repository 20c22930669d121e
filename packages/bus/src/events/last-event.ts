import type { Bus } from '../connection.ts';
import type { Expectation } from './accept-event.ts';
import type { Skipped, WholeEvent } from './part-joiner.ts';
import type { StoredEvent } from './stored-message.ts';
import { storedMessages } from './stored-range.ts';
import { StreamFollower, wholeEvents, type Beginning, type LastEvent } from './stream-follower.ts';
import { streamFacts, type StreamFacts } from './stream-facts.ts';

export interface TailState {
  /**
   * The last sequence number that the stream has assigned. A writer publishes on condition that this number is unchanged. The newest
   * message that is still in the stream may have a lower number.
   */
  lastSequence: number;
  /** Size limit of the stream; -1 for none. */
  bytesMax: number;
  last?: LastEvent;
  /**
   * The newest start event in the scanned messages that requires a new full snapshot. A snapshot is required when capturing first begins,
   * when a new timeline begins, and when revisions were lost.
   */
  beginning?: Beginning;
  /** The timeline and revision that a reader expects next, after it has read every valid message of the stream. */
  expected?: Expectation;
  /** The headers of the whole stream, if the scan covered all of it. */
  all?: StreamHeaders;
}

/** Headers of all complete messages in a stream. */
export interface StreamHeaders {
  facts: StreamFacts;
  events: readonly Omit<WholeEvent, 'payload'>[];
}

/**
 * How many of the stream's newest messages are scanned in the first attempt. Older messages are scanned only if that attempt finds no
 * complete message. If all changes are uploaded, the whole stream has far fewer messages than this.
 */
const SCANNED_MESSAGES_MAX = 1_024;
const SCAN_GROWTH = 8;

/**
 * Finds where the captured history ends in an event stream, so that a writer can resume there. Like every reader, this function ignores a
 * split message whose last parts are missing. It also ignores all messages after a gap in the revisions.
 */
export async function readTailState(
  bus: Bus,
  cluster: string,
  options: { signal?: AbortSignal; scannedMessagesMax?: number } = {},
): Promise<TailState> {
  const facts = await streamFacts(bus, cluster);
  const { lastSequence, bytesMax, messages, firstSequence } = facts;
  if (messages === 0) return { lastSequence, bytesMax, all: { facts, events: [] } };
  for (let scanCount = options.scannedMessagesMax ?? SCANNED_MESSAGES_MAX; ; scanCount *= SCAN_GROWTH) {
    const from = Math.max(firstSequence, lastSequence - scanCount + 1);
    const range = { from, to: lastSequence, facts, headersOnly: true };
    const signalOption = options.signal === undefined ? {} : { signal: options.signal };
    const { follower, events } = await followMessages(
      storedMessages(bus, cluster, { ...range, ...signalOption }),
      firstSequence,
    );
    const { last, expected, beginning } = follower;
    // No valid message was found yet, so scan further back.
    if (last === undefined && from > firstSequence) continue;
    return {
      lastSequence,
      bytesMax,
      ...(last === undefined ? {} : { last }),
      ...(expected === undefined ? {} : { expected }),
      ...(beginning === undefined ? {} : { beginning }),
      ...(from > firstSequence ? {} : { all: { facts, events } }),
    };
  }
}

async function followMessages(
  messages: AsyncIterable<StoredEvent | Skipped>,
  trimmedBelow: number,
): Promise<{ follower: StreamFollower; events: StreamHeaders['events'] }> {
  const follower = new StreamFollower();
  const events: Omit<WholeEvent, 'payload'>[] = [];
  for await (const { headers, firstSequence, lastSequence } of wholeEvents(messages, trimmedBelow)) {
    const event = { headers, firstSequence, lastSequence };
    follower.push(event);
    events.push(event);
  }
  return { follower, events };
}

/** Returns the newest message that readers accept, or undefined if the stream has none. */
export async function lastEvent(bus: Bus, cluster: string): Promise<LastEvent | undefined> {
  return (await readTailState(bus, cluster)).last;
}
