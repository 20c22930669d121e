import {
  listWriters,
  readStandbys,
  readWriters,
  type Inventory,
  type ListedWriter,
  type ObjectStore,
} from '@etcd-ops/core';
import { isInFuture } from '@etcd-ops/texts';
import { isUnattended, judgeLease, type Lease, type LeaseRecords } from './absent-daemon.ts';

/** The largest clock skew that is corrected. S3 refuses requests beyond it, so a larger one is more likely the error of a proxy. */
const SKEW_MS_MAX = 900_000;

interface LeaseOptions {
  /** How far this host's clock is ahead of the store's clock, by which the records are dated. */
  clockAheadMs: number;
  signal?: AbortSignal;
}

type LeaseReading = LeaseRecords & { lease: Lease };

/**
 * Reads a repository's lease, and the records from which it follows. A daemon may only seem to be missing, because a handover has outdated
 * the inventory's listing, or because this host's clock is fast. That result is therefore checked with a new listing and the store's clock.
 * So is a record that is dated in the future, because it shows that this host's clock is slow.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readLease(
  store: ObjectStore,
  inventory: Pick<Inventory, 'cluster' | 'writers' | 'standbys'>,
  { clockAheadMs: assumedAheadMs, signal }: LeaseOptions,
): Promise<LeaseReading> {
  const { cluster } = inventory;
  // Without `listedStandbys`, the standbys are listed again.
  const read = async (clockAheadMs: number, listedWriters: ListedWriter[], listedStandbys?: ListedWriter[]) => {
    const nowMs = Date.now() - clockAheadMs;
    const [writers, standbys] = await Promise.all([
      readWriters(store, cluster, listedWriters, { signal }),
      readStandbys(store, cluster, { ...(listedStandbys && { listed: listedStandbys }), signal }),
    ]);
    // The records are returned with times by this host's clock.
    const dated = writers.map((entry) => ({ ...entry, modifiedAtMs: entry.modifiedAtMs + clockAheadMs }));
    return { writers: dated, standbys, lease: judgeLease({ writers, standbys }, nowMs) };
  };
  const first = await read(assumedAheadMs, inventory.writers ?? [], inventory.standbys ?? []);
  const isSlow = first.writers.some(({ modifiedAtMs }) => isInFuture(modifiedAtMs, Date.now()));
  const isDoubtful = isSlow || isUnattended(first.lease);
  // A copy has no writer records, and a past state of the bucket does not change.
  if (!isDoubtful || inventory.writers === undefined || store.asOfMs !== undefined) return first;
  const bucket = await store.bucketFacts?.(signal && { signal }).catch(() => undefined);
  // The store reports how far its own clock is ahead, so the sign is reversed.
  const measuredAheadMs = -(bucket?.clockAheadMs ?? 0);
  const correctedMs = isSlow ? measuredAheadMs : Math.max(assumedAheadMs, measuredAheadMs);
  const clockAheadMs = Math.abs(measuredAheadMs) > SKEW_MS_MAX ? assumedAheadMs : correctedMs;
  return await read(clockAheadMs, await listWriters(store, cluster, { signal }));
}
