import {
  listWriters,
  readStandbys,
  readWriters,
  type Inventory,
  type ListedWriter,
  type ObjectStore,
} from '@etcd-ops/core';
import { isUnattended, judgeLease, type Lease, type LeaseRecords } from './absent-daemon.ts';

type LeaseReading = Omit<LeaseRecords, 'inventory'> & { lease: Lease };

/**
 * Reads a repository's lease, and the records from which it follows. The records are dated by the inventory's listing, which a handover may
 * have outdated by now. They are therefore listed again before the result says that a daemon is missing.
 * @param clockAheadMs How far this host's clock is ahead of the store's clock.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readLease(
  store: ObjectStore,
  inventory: Pick<Inventory, 'cluster' | 'timelines' | 'writers' | 'standbys'>,
  { clockAheadMs, signal }: { clockAheadMs: number; signal?: AbortSignal },
): Promise<LeaseReading> {
  const { cluster } = inventory;
  const read = async (listedWriters: ListedWriter[], listedStandbys?: ListedWriter[]): Promise<LeaseReading> => {
    const nowMs = Date.now() - clockAheadMs;
    const [writers, standbys] = await Promise.all([
      readWriters(store, cluster, listedWriters, { signal }),
      readStandbys(store, cluster, { ...(listedStandbys && { listed: listedStandbys }), signal }),
    ]);
    return { writers, standbys, lease: judgeLease({ inventory, writers, standbys }, nowMs) };
  };
  const first = await read(inventory.writers ?? [], inventory.standbys ?? []);
  // A copy has no writer records, and a past state of the bucket does not change.
  const mayBeOutdated = inventory.writers !== undefined && store.asOfMs === undefined;
  return mayBeOutdated && isUnattended(first.lease) ? await read(await listWriters(store, cluster, { signal })) : first;
}
