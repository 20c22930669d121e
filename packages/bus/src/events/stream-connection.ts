import { Semaphore, type Revision } from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import type { Expectation } from './accept-event.ts';
import { decodeHeaders } from './event-codec.ts';
import type { EventHeaders } from './event-message.ts';
import type { StreamHeaders } from './last-event.ts';
import { messageAtLeader } from './stored-message.ts';
import { storedMessages } from './stored-range.ts';
import { StreamFollower, wholeEvents, type LastEvent } from './stream-follower.ts';
import { hasNoHole, streamFacts, type StreamFacts } from './stream-facts.ts';

/**
 * Limits concurrent reads. After a reconnect, a watcher reads one message of up to 1 MB for each of its clusters. Too many of these reads
 * at once would break the connection, because NATS closes a connection that has 64 MB of pending data (`max_pending`).
 */
const PAYLOAD_READS = new Semaphore(8);

/** The point up to which etcd's history is already available outside the event stream, for example in the uploaded backups. */
export interface KnownPoint {
  timeline: number;
  revision: Revision;
  /** If undefined, the cluster id found in the stream is accepted. */
  clusterId?: bigint | undefined;
}

/**
 * Describes how far the changes in the event stream continue the uploaded backups without a missing revision. Despite the name, this type
 * has nothing to do with a network connection.
 */
export interface StreamConnection {
  /** The first complete message that the stream still holds. */
  first?: EventHeaders;
  /** The last message that a reader reaches without a missing revision, if it starts at the `KnownPoint`. Undefined if there is none. */
  last?: LastEvent;
  /** The position of a reader that has read the whole stream. Undefined if the reader had no starting position and accepted no message. */
  expected?: Expectation;
  /** The part of the stream that was checked, so that the next check can skip it. It is set only if no message is missing. */
  seen?: SeenStream;
}

/** A range of a stream that was checked and has no missing messages. */
interface SeenStream {
  known: KnownPoint;
  firstSequence: number;
  first: EventHeaders;
  last: LastEvent;
  expected: Expectation;
}

/**
 * Checks a whole stream for missing revisions, by reading its headers like a reader that starts at the known position. An `EventWriter`
 * never skips revisions, but a damaged block, lost and reused sequences, or a manual purge can leave a hole. Readers never accept rows
 * after a hole. Without this check, the writer would not notice the hole, because it reads only the end of the stream.
 *
 * A stream grows long while uploads fail, so `earlier` lets this call skip the range that a previous call checked. The range is skipped
 * only if its first and last messages are unchanged and no message is missing anywhere. Pass `all` if the headers have just been read.
 */
export async function connectStream(
  bus: Bus,
  cluster: string,
  known: KnownPoint | undefined,
  options: { signal?: AbortSignal; earlier?: StreamConnection | undefined; all?: StreamHeaders | undefined } = {},
): Promise<StreamConnection> {
  const { all } = options;
  const facts = all?.facts ?? (await streamFacts(bus, cluster));
  const { firstSequence, lastSequence: to, messages } = facts;
  if (messages === 0) return {};
  const seen = all === undefined ? options.earlier?.seen : undefined;
  const skipsSeenRange =
    seen !== undefined && (await isSeenRangeUnchanged(bus, cluster, { seen, known, facts }, options.signal));
  const from = skipsSeenRange ? seen.last.sequence + 1 : firstSequence;
  let reader: StreamFollower | undefined;
  let first: EventHeaders | undefined;
  if (skipsSeenRange) {
    reader = new StreamFollower(seen.expected);
    reader.last = seen.last;
    first = seen.first;
  }
  const signal = options.signal === undefined ? {} : { signal: options.signal };
  const stored =
    from > to ? noMessages() : storedMessages(bus, cluster, { ...signal, from, to, facts, headersOnly: true });
  // The second argument accepts a first message whose earlier parts were purged. That can only happen at the start of the stream.
  for await (const event of all?.events ?? wholeEvents(stored, skipsSeenRange ? 0 : from)) {
    first ??= event.headers;
    // A reader that has no earlier history accepts only a start event, which marks where capturing begins. Rows are useless without a
    // history to add them to.
    if (reader === undefined && known === undefined && event.headers.kind !== 'start') continue;
    reader ??= new StreamFollower(expectationAt(known, event.headers));
    // When the uploader purges an uploaded multi-part message, it keeps the last part. A missing first part is therefore normally harmless.
    // But if NATS has lost its newest messages, the purge can also delete the first part of a message that is not uploaded yet. The changes
    // in that message then cannot be read.
    const isUnreadable = event.firstSequence < firstSequence && event.headers.last > (known?.revision ?? 0);
    if (!isUnreadable) reader.push(event);
  }
  const { last, expected, isWhole = false } = reader ?? {};
  const connection = {
    ...(first === undefined ? {} : { first }),
    ...(last === undefined ? {} : { last }),
    ...(expected === undefined ? {} : { expected }),
  };
  // Only a stream without any hole is remembered as `seen`, so that the next check can skip it.
  if (!isWhole || !hasNoHole(facts) || known === undefined) return connection;
  if (first === undefined || last === undefined || expected === undefined) return connection;
  return { ...connection, seen: { known, firstSequence, first, last, expected } };
}

/**
 * Checks whether the messages that were read earlier are still in the stream. It is enough to check the last of these messages. The server
 * loses messages and reuses their sequences only at the end of a stream, so if one message is unchanged, all earlier messages are unchanged
 * too.
 */
async function isSeenRangeUnchanged(
  bus: Bus,
  cluster: string,
  { seen, known, facts }: { seen: SeenStream; known: KnownPoint | undefined; facts: StreamFacts },
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const { known: knownBefore, last, expected } = seen;
  // The earlier result does not apply if the known point has moved back or to another timeline, or has passed the checked range.
  if (known === undefined || known.timeline !== knownBefore.timeline || known.revision < knownBefore.revision) {
    return false;
  }
  if (known.timeline === expected.timeline && known.revision >= expected.revision) return false;
  const isRangeKept = facts.firstSequence === seen.firstSequence && facts.lastSequence >= last.sequence;
  if (!isRangeKept || !hasNoHole(facts)) return false;
  const stored = await PAYLOAD_READS.run(() => messageAtLeader(bus, cluster, last.sequence), signal);
  try {
    const headers = decodeHeaders(stored?.headers);
    return (
      headers.epoch === last.epoch &&
      headers.first === last.first &&
      headers.last === last.last &&
      headers.part === headers.parts
    );
  } catch {
    return false;
  }
}

async function* noMessages(): AsyncGenerator<never> {}

/** Returns whether a reader of the stream gets to the given timeline and revision, or beyond, without a missing revision. */
export function isReached(
  { expected }: StreamConnection,
  { timeline, revision }: { timeline: number; revision: Revision },
): boolean {
  if (expected === undefined) return false;
  return expected.timeline === timeline ? expected.revision > revision : expected.timeline > timeline;
}

function expectationAt(known: KnownPoint | undefined, first: EventHeaders): Expectation | undefined {
  if (known === undefined) return undefined;
  const { timeline, revision, clusterId = first.clusterId } = known;
  return { timeline, clusterId, revision: revision + 1 };
}
