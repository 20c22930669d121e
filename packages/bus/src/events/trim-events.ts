import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { eventsStream } from '../names.ts';
import { lastMessageAtReplica } from './stored-message.ts';
import { hasNoHole, type StreamFacts } from './stream-facts.ts';

/**
 * Deletes the messages up to `throughSequence`, which MUST already be stored durably elsewhere, and returns how many were deleted. The last
 * message is always kept, for two reasons: the next writer resumes from that message, and a purge past the end would change the stream's
 * last sequence. `facts` is the state of the stream as read on this same connection. If `facts` is not given, the last message is looked
 * up.
 */
export async function trimEvents(
  bus: Bus,
  cluster: string,
  throughSequence: number,
  facts?: StreamFacts,
): Promise<number> {
  const last = await readLastSequence(bus, cluster, facts);
  if (last === undefined) return 0;
  const keepFrom = Math.min(throughSequence + 1, last);
  if (keepFrom <= 1) return 0;
  const jsm = await bus.slowJsm();
  try {
    const { purged } = await jsm.streams.purge(eventsStream(cluster), { seq: keepFrom });
    return purged;
  } catch (error) {
    throw toBusError(error, `Trimming the event stream of ${cluster}`);
  }
}

/** Returns the sequence of the last message, or a lower sequence. A lower sequence is safe, because fewer messages are then deleted. */
async function readLastSequence(
  bus: Bus,
  cluster: string,
  facts: StreamFacts | undefined,
): Promise<number | undefined> {
  // If no message is missing, the last message has the stream's last sequence. Otherwise it may have a lower one.
  if (facts !== undefined && facts.messages > 0 && hasNoHole(facts)) return facts.lastSequence;
  return (await lastMessageAtReplica(bus, cluster))?.sequence;
}
