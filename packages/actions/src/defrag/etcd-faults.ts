// The faults of etcd's releases that make a defragmentation dangerous. Sources: CHANGELOG-3.3.md to CHANGELOG-3.7.md of etcd, and `defrag`
// in backend.go at the tags on both sides of each fix.
//
// Two later fixes are no reason to skip a member:
// - etcd-io/etcd#20553 (3.4.38, 3.5.23, 3.6.5) needs a member that receives a Raft snapshot during its defragmentation. Only a member that
//   lags far behind receives one, and `healthProblems` lets no defragmentation start then.
// - etcd-io/etcd#22999 (3.5.37, 3.6.18, 3.7.5) syncs the directory after the final rename. Without it, a power failure can bring back the
//   complete former file, but never a partly written one.

type Release = readonly [major: number, minor: number, patch: number];
/** The first release that has a fault, and the first that has the fix. */
type Affected = readonly [from: Release, fixedIn: Release];

const CORRUPTED_BY_INTERRUPTION: readonly Affected[] = [
  // The next defragmentation reuses the leftover db.tmp, which brings back deleted leases, members and users (etcd-io/etcd#11613).
  [
    [0, 0, 0],
    [3, 3, 19],
  ],
  [
    [3, 4, 0],
    [3, 4, 4],
  ],
  // The consistent index is not saved, so the restarted member applies some entries twice (etcd-io/etcd#14733).
  [
    [3, 5, 0],
    [3, 5, 6],
  ],
];

/** After a failed copy, `defrag` leaves the backend without a transaction, and the next one panics (etcd-io/etcd#18842 and #18843). */
const CRASHED_BY_FULL_DISK: readonly Affected[] = [
  [
    [0, 0, 0],
    [3, 4, 35],
  ],
  [
    [3, 5, 0],
    [3, 5, 17],
  ],
];

/**
 * Returns the worst fault that a version of etcd has in its defragmentation, or undefined if it has none. The fault is `unknown` for a
 * version that cannot be parsed, and for a pre-release, which may be missing any fix of its release.
 */
export function defragFaultOf(version: string): 'unknown' | 'corrupts' | 'crashes' | undefined {
  const parts = /^v?(\d+)\.(\d+)\.(\d+)(?!\d|-(?:alpha|beta|rc|pre))/.exec(version);
  if (parts === null) return 'unknown';
  const [major = 0, minor = 0, patch = 0] = parts.slice(1).map(Number);
  const isBefore = (other: Release): boolean => (major - other[0] || minor - other[1] || patch - other[2]) < 0;
  const isAffected = ([from, fixedIn]: Affected): boolean => !isBefore(from) && isBefore(fixedIn);
  if (CORRUPTED_BY_INTERRUPTION.some(isAffected)) return 'corrupts';
  return CRASHED_BY_FULL_DISK.some(isAffected) ? 'crashes' : undefined;
}
