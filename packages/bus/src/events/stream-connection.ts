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
 * After a reconnect, all clusters of a watcher read one message of up to 1 MB each. NATS closes a connection on which 64 MB wait
 * (`max_pending`), so only a few read at a time.
 */
const WHOLE_READS = new Semaphore(8);

/** Position up to which a history is known from outside the stream. */
export interface KnownPoint {
  timeline: number;
  revision: Revision;
  /** undefined: accept the cluster id in the stream. */
  clusterId?: bigint | undefined;
}

/** How far the event stream continues the already stored history without a missing revision. It is not a network connection. */
export interface StreamConnection {
  /** The first complete message that the stream still holds. */
  first?: EventHeaders;
  /** The last message that counts for a reader at the known position; undefined when none does. */
  last?: LastEvent;
  /** The position of that reader after the last message; undefined when no message counts and nothing is known. */
  expected?: Expectation;
  /** Lets the next check of the same stream continue from here where that is safe. Set only when no message is missing. */
  seen?: SeenStream;
}

/** A stretch of a stream that was checked and has no hole. */
interface SeenStream {
  known: KnownPoint;
  firstSequence: number;
  first: EventHeaders;
  last: LastEvent;
  expected: Expectation;
}

/**
 * Reads the headers of a whole stream like a reader that starts at the known position. An `EventWriter` leaves no hole, but a damaged block,
 * an overwritten lost tail or a manual purge does. Rows behind a hole never count, and the writer would not notice, because it reads only
 * the end of the stream.
 *
 * A stream that is not drained grows long. With `earlier`, the part checked then is skipped if the stream still has the same first message,
 * the same message at the end of that part, and no message missing anywhere. `all`: the headers, if they have just been read.
 * @throws EtcdOpsError of the bus, CANCELLED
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
  const isContinued = seen !== undefined && (await isStillThere(bus, cluster, { seen, known, facts }, options.signal));
  const from = isContinued ? seen.last.sequence + 1 : firstSequence;
  let reader: StreamFollower | undefined;
  let first: EventHeaders | undefined;
  if (isContinued) {
    reader = new StreamFollower(seen.expected);
    reader.last = seen.last;
    first = seen.first;
  }
  const signal = options.signal === undefined ? {} : { signal: options.signal };
  const stored = from > to ? none() : storedMessages(bus, cluster, { ...signal, from, to, facts, headersOnly: true });
  for await (const whole of all?.events ?? wholeEvents(stored, isContinued ? 0 : from)) {
    first ??= whole.headers;
    // A reader without a position accepts a start, but no rows, because they connect to nothing.
    if (reader === undefined && known === undefined && whole.headers.kind !== 'start') continue;
    reader ??= new StreamFollower(expectationAt(known, whole.headers));
    // A trim keeps the last part of a stored message. After a lost tail, it can also take the first part of a new one, which nobody can read.
    const isUnreadable = whole.firstSequence < firstSequence && whole.headers.last > (known?.revision ?? 0);
    if (!isUnreadable) reader.push(whole);
  }
  const { last, expected, isWhole = false } = reader ?? {};
  const connection = {
    ...(first === undefined ? {} : { first }),
    ...(last === undefined ? {} : { last }),
    ...(expected === undefined ? {} : { expected }),
  };
  if (!isWhole || !hasNoHole(facts) || known === undefined) return connection;
  if (first === undefined || last === undefined || expected === undefined) return connection;
  return { ...connection, seen: { known, firstSequence, first, last, expected } };
}

/**
 * Checks whether the messages that were read earlier are still in the stream. The server reuses sequences only from the end of a stream: if
 * a message is unchanged, so are all before it.
 */
async function isStillThere(
  bus: Bus,
  cluster: string,
  { seen, known, facts }: { seen: SeenStream; known: KnownPoint | undefined; facts: StreamFacts },
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const { known: before, last, expected } = seen;
  if (known === undefined || known.timeline !== before.timeline || known.revision < before.revision) return false;
  if (known.timeline === expected.timeline && known.revision >= expected.revision) return false;
  const isSameFront = facts.firstSequence === seen.firstSequence && facts.lastSequence >= last.sequence;
  if (!isSameFront || !hasNoHole(facts)) return false;
  const stored = await WHOLE_READS.run(() => messageAtLeader(bus, cluster, last.sequence), signal);
  try {
    const found = decodeHeaders(stored?.headers);
    return (
      found.epoch === last.epoch && found.first === last.first && found.last === last.last && found.part === found.parts
    );
  } catch {
    return false;
  }
}

async function* none(): AsyncGenerator<never> {}

/** Returns whether a reader reaches or passes a given point of the stream. */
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
