import type { KeyEvent, KeyWrite } from '@etcd-ops/undo/deletions';
import type { ClusterReads } from './cluster-reads.ts';
import type { Removal } from './unexplained-removals.ts';

/** The lease ID that etcd reports for a key without a lease. */
const NO_LEASE = 0n;
const LEASES_CHECKED_MAX = 16;

/** The last write of a deleted key, by the key's tombstone. Only the keys that were read from etcd have an entry. */
export type LastWrites = ReadonlyMap<KeyEvent, KeyEvent & { write: KeyWrite }>;

/** The lease that all keys of a removal had. It is `none` also if they had different leases. */
type SharedLease = bigint | 'none' | 'unread';

/**
 * Returns the last writes of the deleted keys, in which a lease means that the key has probably expired. Keys that were not read get a
 * made-up write if they resemble expired keys that were.
 */
export async function inferExpiries(
  removals: readonly Removal[],
  readWrites: LastWrites,
  cluster: ClusterReads,
): Promise<KeyEvent[]> {
  const hasLeases = [...readWrites.values()].some(({ write }) => write.lease !== NO_LEASE);
  if (!hasLeases) return [...readWrites.values()];
  const plainKeyRemovals = removals.filter(({ isObject }) => !isObject);
  // A key whose lease still exists has not expired, so it is treated as a key without a lease.
  const writes = withoutLeases(readWrites, await findLiveLeases(plainKeyRemovals, readWrites, cluster));
  const folders = [...Map.groupBy(plainKeyRemovals, ({ folder }) => folder).values()];
  return [...writes.values(), ...folders.flatMap((ofFolder) => assumeWrites(ofFolder, writes))];
}

/** Returns the leases that still exist in etcd. Their keys cannot have expired, so a client must have deleted them. */
async function findLiveLeases(
  removals: readonly Removal[],
  writes: LastWrites,
  cluster: ClusterReads,
): Promise<Set<bigint>> {
  const largestFirst = removals.toSorted((left, right) => right.events.length - left.events.length);
  const leases = largestFirst.map((removal) => sharedLease(removal, writes)).filter((one) => typeof one === 'bigint');
  const asked = [...new Set(leases)].slice(0, LEASES_CHECKED_MAX);
  const areLive = await Promise.all(asked.map((lease) => cluster.isLeaseLive(lease)));
  return new Set(asked.filter((_, index) => areLive[index] === true));
}

function withoutLeases(writes: LastWrites, leases: ReadonlySet<bigint>): LastWrites {
  const cleared = new Map(writes);
  for (const [tombstone, last] of writes) {
    if (leases.has(last.write.lease)) cleared.set(tombstone, { ...last, write: { ...last.write, lease: NO_LEASE } });
  }
  return cleared;
}

/**
 * Makes up a write for each unread key of one folder that has probably expired. The key gets the lease of its removal. If no key of that
 * removal was read, it gets a lease of the folder, provided that all of the folder's sampled removals had one.
 */
function assumeWrites(ofFolder: readonly Removal[], writes: LastWrites): KeyEvent[] {
  const sampled = ofFolder.map((removal) => sharedLease(removal, writes)).filter((one) => one !== 'unread');
  const folderLease = sampled.includes('none') ? 'none' : (sampled[0] ?? 'none');
  return ofFolder.flatMap((removal) => {
    const shared = sharedLease(removal, writes);
    const lease = shared === 'unread' ? folderLease : shared;
    if (lease === 'none') return [];
    // `created: 0` means that the revision of the creation is unknown.
    const write: KeyWrite = { created: 0, lease };
    const unread = removal.events.filter((event) => !writes.has(event));
    return unread.map(({ key, revision }) => ({ key, revision: revision - 1, write }));
  });
}

/** Judges by the first and the last key, because only those are read. */
function sharedLease({ events }: Removal, writes: LastWrites): SharedLease {
  const [first, last] = [writes.get(events[0]!)?.write, writes.get(events.at(-1)!)?.write];
  if (first === undefined || last === undefined) return 'unread';
  return first.lease === last.lease && first.lease !== NO_LEASE ? first.lease : 'none';
}
