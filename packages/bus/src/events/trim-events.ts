import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { eventsStream } from '../names.ts';
import { lastMessageAtReplica } from './stored-message.ts';
import { hasNoHole, type StreamFacts } from './stream-facts.ts';

/**
 * Removes the messages up to `throughSequence`, which MUST be durable elsewhere. The last message always stays, because it tells the next
 * writer where to resume. A purge past the end would even move the stream's last sequence. Returns the number of messages removed. `facts`:
 * stream facts requested on this very connection; without them the last message is looked up.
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

/** Sequence of the last message or of an earlier one. An earlier one keeps more messages, which is safe. */
async function readLastSequence(
  bus: Bus,
  cluster: string,
  facts: StreamFacts | undefined,
): Promise<number | undefined> {
  // The last message may lie below the stream's last sequence, but not if no message is missing.
  if (facts !== undefined && facts.messages > 0 && hasNoHole(facts)) return facts.lastSequence;
  return (await lastMessageAtReplica(bus, cluster))?.sequence;
}
