import { createHash } from 'node:crypto';
import { toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { bucketStream, CLUSTERS_BUCKET } from './names.ts';

const CACHED_IDS = new WeakMap<Bus, { disconnects: number; id: Promise<string> }>();

/**
 * Returns the id of the installation, as 16 hex digits. All services on one NATS get the same id, and the id changes if NATS loses its
 * data. It is derived from the creation time of the bucket of cluster specs. nats-server stores that time in nanoseconds with the stream's
 * configuration (`FileStreamInfo.Created` in server/filestore.go), and every service may read it.
 * @throws EtcdOpsError BUS_UNREACHABLE, BUS_FAILED
 */
export async function fleetId(bus: Bus): Promise<string> {
  const cached = CACHED_IDS.get(bus);
  // Use the cached id only if there was no disconnect since it was read. After a disconnect, the server may have come back without its
  // data.
  if (cached?.disconnects === bus.disconnects) return await cached.id;
  const id = readSpecSource(bus).then(({ fleet }) => fleet);
  CACHED_IDS.set(bus, { disconnects: bus.disconnects, id });
  id.catch(() => CACHED_IDS.delete(bus));
  return await id;
}

/**
 * Returns the installation's ID (`fleetId`), and a number that increases whenever a cluster's configuration changes. After a user edits the
 * configuration, the ID is unchanged and the number is higher than before. Callers can therefore distinguish an edit from other causes of
 * changed settings: a different host, a new NATS server, or a disk that was rolled back.
 * @throws EtcdOpsError BUS_UNREACHABLE, BUS_FAILED
 */
export async function readSpecSource(bus: Bus): Promise<{ fleet: string; sequence: number }> {
  try {
    const { created, state } = await (await bus.jsm()).streams.info(bucketStream(CLUSTERS_BUCKET));
    const fleet = createHash('sha256').update(`${CLUSTERS_BUCKET} ${created}`).digest('hex').slice(0, 16);
    return { fleet, sequence: state.last_seq };
  } catch (error) {
    throw toBusError(error, 'Reading the creation time of the bucket of clusters');
  }
}
