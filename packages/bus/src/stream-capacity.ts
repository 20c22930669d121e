/**
 * Measures the free JetStream storage. NATS reserves the size limit of each stream, and reports the remaining storage only to its system
 * account. So this code asks NATS to create a stream with an invalid configuration. The creation always fails, and the error shows whether
 * a stream of that size would have fitted.
 *
 * A single server checks its storage limits before it validates the configuration (`jsStreamCreateRequest` in server/jetstream_api.go). A
 * NATS cluster lists every reason why it found too few nodes (`selectPeerGroup` in server/jetstream_cluster.go). Any other answer means
 * that the free storage is unknown.
 */
import { isEtcdOpsError } from '@etcd-ops/core';
import { StorageType, type StreamConfig } from 'nats';
import { API_ERROR, apiErrorText, isApiError, isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';

const MIB = 1024 * 1024;
const PROBE_STREAM = 'ETCDOPS_ROOM_PROBE';
/** `StreamMaxReplicas` of nats-server. */
export const REPLICAS_MAX = 5;
/**
 * A stream configuration that NATS always refuses, because its duplicate window exceeds its maximum age. The field `storage` must be set,
 * or the server would not check its storage limits.
 */
const INVALID: Partial<StreamConfig> = { storage: StorageType.File, max_age: 1e9, duplicate_window: 2e9 };

/** Returns whether NATS refused a stream because it has too little storage to reserve the stream's size limit. */
export function isOverCapacity(error: unknown): boolean {
  const cause = isEtcdOpsError(error) ? error.cause : error;
  if (isApiError(cause, API_ERROR.noPeers)) return apiErrorText(cause).includes('insufficient storage');
  return isApiError(cause, API_ERROR.insufficientStorage);
}

/** Checks whether JetStream runs on a single server, which cannot replicate streams. */
export async function checkStandalone(bus: Bus): Promise<boolean> {
  if (bus.nc.info?.cluster !== undefined) return false;
  // A server that is not in a cluster may still be a leaf node of a cluster.
  return isApiError(await requestRefusal(bus, { num_replicas: REPLICAS_MAX }), API_ERROR.replicasNotSupported);
}

/**
 * Checks whether the streams have reserved more than the storage limit, as after a restart with less free disk space. NATS then refuses to
 * create or update any stream, even to shrink it (`checkBytesLimits` in server/jetstream.go). A NATS cluster reveals this state only when
 * it refuses an update. Older servers such as 2.10 never reach it, because they load only the streams that fit.
 */
export async function checkOverReserved(bus: Bus): Promise<boolean> {
  return isOverCapacity(await requestRefusal(bus, { ...INVALID, max_bytes: 0 }));
}

/**
 * Returns how much JetStream storage is still unreserved, up to `wantedBytes`. The amount is found by a binary search, to within 1 MiB, and
 * nothing is reserved. Returns undefined if the amount is unknown. For example, it is unknown in a NATS cluster with more nodes than
 * replicas, because NATS then chooses the nodes for each stream.
 */
export async function measureUnreservedBytes(
  bus: Bus,
  wantedBytes: number,
  replicas: number,
): Promise<number | undefined> {
  const isStandalone = await checkStandalone(bus);
  // `connect_urls` lists the nodes. The probe asks for more replicas than there are nodes, so that it always fails.
  // The list is missing with `no_advertise`, which the official NATS Helm chart sets.
  if (!isStandalone && (replicas >= REPLICAS_MAX || bus.nc.info?.connect_urls?.length !== replicas)) return undefined;
  // Returns undefined if NATS refuses the probe for an unexpected reason.
  const fits = async (bytes: number): Promise<boolean | undefined> => {
    const impossible = isStandalone ? INVALID : { num_replicas: REPLICAS_MAX };
    const refusal = await requestRefusal(bus, { ...impossible, max_bytes: bytes });
    const expected = isStandalone ? [API_ERROR.invalidStream, API_ERROR.insufficientStorage] : [API_ERROR.noPeers];
    return expected.some((code) => isApiError(refusal, code)) ? !isOverCapacity(refusal) : undefined;
  };
  let [fittingBytes, tooManyBytes] = [0, wantedBytes];
  let bytes = wantedBytes;
  do {
    const doesFit = await fits(bytes);
    if (doesFit === undefined) return undefined;
    if (doesFit) fittingBytes = bytes;
    else tooManyBytes = bytes;
    bytes = Math.floor((fittingBytes + tooManyBytes) / 2);
  } while (tooManyBytes - fittingBytes > MIB);
  return fittingBytes;
}

/** Tries to create the probe stream, and returns the error with which NATS refuses it, or undefined if NATS accepts it. */
async function requestRefusal(bus: Bus, config: Partial<StreamConfig>): Promise<unknown> {
  const { streams } = await bus.slowJsm();
  try {
    await streams.add({ ...config, name: PROBE_STREAM });
    // The probe stream was created after all, because the NATS cluster has more nodes than it advertises. Delete the stream again.
    await streams.delete(PROBE_STREAM);
    return undefined;
  } catch (error) {
    if (isDefiniteRefusal(error)) return error;
    throw toBusError(error, 'Checking the free storage of NATS');
  }
}
