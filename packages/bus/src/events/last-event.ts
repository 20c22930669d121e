import type { Bus } from '../connection.ts';
import type { Expectation } from './accept-event.ts';
import type { Skipped, WholeEvent } from './part-joiner.ts';
import type { StoredEvent } from './stored-message.ts';
import { storedMessages } from './stored-range.ts';
import { StreamFollower, wholeEvents, type Beginning, type LastEvent } from './stream-follower.ts';
import { streamFacts, type StreamFacts } from './stream-facts.ts';

export interface TailState {
  /** The stream's last sequence, which a writer uses for its sequence check. The last remaining message may have a lower sequence. */
  lastSequence: number;
  /** Size limit of the stream; -1 for none. */
  bytesMax: number;
  last?: LastEvent;
  /**
   * The newest scanned start event that requires a new full snapshot. Such an event marks the first capture, a new timeline, or lost
   * revisions.
   */
  beginning?: Beginning;
  /** The position after the last message that readers accept. */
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
 * Number of newest messages that are scanned first. A stream has far fewer messages than this when all its changes are uploaded. More
 * messages are scanned only if no complete message is found.
 */
const SCANNED_MESSAGES_MAX = 1_024;
const SCAN_GROWTH = 8;

/**
 * Finds where the captured history ends in an event stream, so that a writer can resume there. Like every reader, it ignores a split
 * message whose last parts are missing, and all messages that follow missing revisions.
 */
export async function readTailState(
  bus: Bus,
  cluster: string,
  options: { signal?: AbortSignal; scannedMessagesMax?: number } = {},
): Promise<TailState> {
  const facts = await streamFacts(bus, cluster);
  const { lastSequence, bytesMax, messages, firstSequence } = facts;
  if (messages === 0) return { lastSequence, bytesMax, all: { facts, events: [] } };
  for (let scanned = options.scannedMessagesMax ?? SCANNED_MESSAGES_MAX; ; scanned *= SCAN_GROWTH) {
    const from = Math.max(firstSequence, lastSequence - scanned + 1);
    const range = { from, to: lastSequence, facts, headersOnly: true };
    const signal = options.signal === undefined ? {} : { signal: options.signal };
    const { follower, events } = await followMessages(
      storedMessages(bus, cluster, { ...range, ...signal }),
      firstSequence,
    );
    const { last, expected, beginning } = follower;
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
