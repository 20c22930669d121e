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
  /** Transactions with a read that fails. They are skipped, because no client received an acknowledgement. */
  failedRead?: number;
  /** Requests whose outcome depends on whether etcd was restarted during an alarm, or on its patch release. */
  duringAlarm?: number;
  /**
   * Writes that a user other than root sent with a range that ends before it begins. They are applied if the user has permission for the
   * first key of the range.
   */
  reversedRange?: number;
  /**
   * Repeated grants of a permission to a role that has many permissions, including others on the same key. etcd may have replaced the
   * permission, or kept both.
   */
  repeatedGrant?: number;
  /** Leases that are used, but whose grant is in neither the log nor the backups. They are assumed to exist. */
  unknownLease?: number;
  /** Requests whose auth revision is higher than that of the users and roles known to the replay. */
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
