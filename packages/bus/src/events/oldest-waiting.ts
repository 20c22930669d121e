import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { eventsStream, positionKey } from '../names.ts';
import { positions } from '../state.ts';
import { streamFacts } from './stream-facts.ts';

/** Returns when the oldest event that is not uploaded yet was captured, or undefined if all events are uploaded. */
export async function oldestWaitingMs(bus: Bus, cluster: string): Promise<number | undefined> {
  const { messages, firstSequence, lastSequence, firstStoredAt } = await streamFacts(bus, cluster);
  const next = ((await positions(bus).get(positionKey(cluster)))?.value.sequence ?? 0) + 1;
  if (messages === 0 || next > lastSequence) return undefined;
  if (next <= firstSequence) return Date.parse(firstStoredAt);
  const { streams } = await bus.jsm();
  const { time } = await streams.getMessage(eventsStream(cluster), { seq: next }).catch((error: unknown) => {
    throw toBusError(error, `Reading the event stream of ${cluster}`);
  });
  return time.getTime();
}
