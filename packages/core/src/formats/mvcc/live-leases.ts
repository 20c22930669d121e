import { Yielder } from '../../base/yielding.ts';
import type { BoltFile } from '../bolt/bolt-file.ts';
import { KeyHash, KeyTable } from './key-table.ts';
import type { Revision } from '../rows/revision.ts';
import { isTombstoneRow, rowMain } from './row-key.ts';
import { hashUserKey, leaseOfRow } from './row-value.ts';
import { ROW_BUCKET } from './store-info.ts';

/** The index of the lease 0n, which stands for no lease. */
const NO_LEASE = 0;

/**
 * Returns the leases of all keys that exist at `revision`. A restored database must contain these leases. The function reads all rows once,
 * and needs 12 to 40 bytes for each key that ever had a lease.
 */
export async function leasesOfLiveKeys(
  file: BoltFile,
  revision: Revision,
  options: { signal?: AbortSignal | undefined } = {},
): Promise<Set<bigint>> {
  const yielder = new Yielder({ signal: options.signal });
  yielder.throwIfCancelled();
  // The table holds only 32-bit values, so it maps each key to an index into `leases`. `indexOfLease` is the reverse mapping.
  const leases: bigint[] = [0n];
  const indexOfLease = new Map<bigint, number>([[0n, NO_LEASE]]);
  const leaseIndexOfKey = new KeyTable();
  const hash = new KeyHash();
  scan: for (const leaf of file.bucket(ROW_BUCKET)?.leaves() ?? []) {
    for (let entry = 0; entry < leaf.count; entry++) {
      if (rowMain(leaf, entry) > revision) break scan;
      const lease = isTombstoneRow(leaf, entry) ? 0n : leaseOfRow(leaf, entry);
      // Keys that never had a lease need no place in the table. While the table is empty, they need not even be hashed.
      if (lease === 0n && leaseIndexOfKey.size === 0) continue;
      hashUserKey(leaf, entry, hash);
      const slot = leaseIndexOfKey.find(hash);
      if (lease === 0n && slot === -1) continue;
      let leaseIndex = indexOfLease.get(lease);
      if (leaseIndex === undefined) {
        leaseIndex = leases.push(lease) - 1;
        indexOfLease.set(lease, leaseIndex);
      }
      if (slot === -1) leaseIndexOfKey.insert(hash, leaseIndex);
      else leaseIndexOfKey.set(slot, leaseIndex);
    }
    if (yielder.due(leaf.byteLength)) await yielder.turn();
  }
  const liveLeases = new Set<bigint>();
  for (const leaseIndex of leaseIndexOfKey.values()) if (leaseIndex !== NO_LEASE) liveLeases.add(leases[leaseIndex]!);
  return liveLeases;
}
