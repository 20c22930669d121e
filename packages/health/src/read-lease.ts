import {
  listWriters,
  readStandbys,
  readWriters,
  type Inventory,
  type ListedWriter,
  type ObjectStore,
} from '@etcd-ops/core';
import { isUnattended, judgeLease, type Lease, type LeaseRecords } from './absent-daemon.ts';

/** A smaller skew is not corrected. A store gives its time in whole seconds, and a busy host reads the response late. */
const SKEW_MS_MIN = 10_000;
/** The largest clock skew that is corrected. S3 refuses requests beyond it, so a larger one is more likely the error of a proxy. */
const SKEW_MS_MAX = 900_000;

interface LeaseOptions {
  /** How far this host's clock is ahead of the store's clock, by which the records are dated, if the store does not report its time. */
  clockAheadMs: number;
  signal?: AbortSignal;
}

type LeaseReading = LeaseRecords & { lease: Lease };

/**
 * Reads a repository's lease by the store's clock, and the records from which it follows. A daemon may only seem to be missing, because a
 * handover has outdated the inventory's listing. That result is therefore checked with a new listing.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readLease(
  store: ObjectStore,
  inventory: Pick<Inventory, 'cluster' | 'writers' | 'standbys'>,
  { clockAheadMs: assumedAheadMs, signal }: LeaseOptions,
): Promise<LeaseReading> {
  const { cluster } = inventory;
  const clockAheadMs = measureSkewMs(store) ?? assumedAheadMs;
  // Without `listedStandbys`, the standbys are listed again.
  const read = async (listedWriters: ListedWriter[], listedStandbys?: ListedWriter[]) => {
    const nowMs = Date.now() - clockAheadMs;
    const [writers, standbys] = await Promise.all([
      readWriters(store, cluster, listedWriters, { signal }),
      readStandbys(store, cluster, { ...(listedStandbys && { listed: listedStandbys }), signal }),
    ]);
    // The records are returned with times by this host's clock.
    const dated = writers.map((entry) => ({ ...entry, modifiedAtMs: entry.modifiedAtMs + clockAheadMs }));
    return { writers: dated, standbys, lease: judgeLease({ writers, standbys }, nowMs) };
  };
  const first = await read(inventory.writers ?? [], inventory.standbys ?? []);
  // A copy has no writer records, and a past state of the bucket does not change.
  if (!isUnattended(first.lease) || inventory.writers === undefined || store.asOfMs !== undefined) return first;
  return await read(await listWriters(store, cluster, { signal }));
}

/** Returns how far this host's clock is ahead of the store's, or undefined if the store has not reported a credible time. */
function measureSkewMs(store: ObjectStore): number | undefined {
  const storeAheadMs = store.clockAheadMs?.();
  if (storeAheadMs === undefined || Math.abs(storeAheadMs) > SKEW_MS_MAX) return undefined;
  return Math.abs(storeAheadMs) < SKEW_MS_MIN ? 0 : -storeAheadMs;
}
