/**
 * Counts the replayed requests whose outcome is uncertain, because the raft log does not show what etcd did with them. Each field is one
 * reason.
 */
export interface Doubts {
  /**
   * Transactions that older patch releases of etcd accept and newer ones refuse. The replay applies them, because etcd may have
   * acknowledged them.
   */
  patchRelease?: number;
  /** Transactions that contain a read operation that fails. The replay skips them, because etcd did not acknowledge them to the client. */
  failedRead?: number;
  /** Requests whose outcome depends on etcd's patch release, or on whether etcd was restarted while an alarm was active. */
  duringAlarm?: number;
  /**
   * Writes by a user other than root whose key range ends before it begins. The replay applies them if the user has permission for the
   * range's start key.
   */
  reversedRange?: number;
  /**
   * Requests that grant a role a permission that it already has. etcd may have replaced the existing permission, or kept both copies. This
   * is uncertain only if the role has many permissions, several of them on the same key.
   */
  repeatedGrant?: number;
  /** Leases that are used, but whose grant is in neither the log nor the backups. They are assumed to exist. */
  unknownLease?: number;
  /**
   * Requests whose auth revision is higher than the replay's. This means that users or roles were changed in ways that the replay has not
   * seen.
   */
  unknownUsers?: number;
}

/** The reasons found so far why the outcome of one request is uncertain. */
export type Reasons = Set<keyof Doubts>;

export function addDoubts(sum: Doubts, more: Doubts): void {
  for (const [reason, count] of Object.entries(more) as [keyof Doubts, number][]) {
    if (count > 0) sum[reason] = (sum[reason] ?? 0) + count;
  }
}

export function countDoubts(doubts: Doubts): number {
  return Object.values<number>({ ...doubts }).reduce((sum, count) => sum + count, 0);
}
