import { LEASE_MODES } from '@etcd-ops/core';
import { z } from 'zod';

/** Options that modify the restored database, named like the flags of `etcd-ops restore`. Restore requests and restore tasks share them. */
export const restoreChangesShape = {
  /**
   * What happens to leases:
   * - `renew` (default): every lease restarts with its full TTL.
   * - `keep`: every lease gets the remaining TTL of its last checkpoint.
   * - `drop`: leases are removed, so their keys never expire.
   */
  leases: z.enum(LEASE_MODES).exactOptional(),
  /** TTL of a lease that a key refers to but whose TTL was never recorded; default 60. */
  leaseUnknownTtlSeconds: z.number().int().min(1).max(9_000_000_000).exactOptional(),
  /** Bumps the revision by this number, as etcdutl does. It is used with `markCompacted`. 0 leaves the revision unchanged. */
  bumpRevision: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER).exactOptional(),
  /** Marks all revisions below the bumped revision as compacted. */
  markCompacted: z.boolean().exactOptional(),
  /**
   * Bumps the revision beyond any revision that a watch client of the old cluster can have seen, and marks the new revision as compacted.
   */
  safeBump: z.boolean().exactOptional(),
  /** Clears etcd's alarms, because a NOSPACE alarm would keep the restored cluster read-only. */
  clearAlarms: z.boolean().exactOptional(),
  /**
   * How much revision history the restored database keeps: `cluster` (the default, as much as the original cluster had), `all`, `none`, a
   * duration, or a number of revisions.
   */
  keepHistory: z.union([z.string().min(1).max(64), z.number().int().min(0)]).exactOptional(),
  /** Restores only the keys with one of these prefixes, without history. */
  onlyPrefix: z.array(z.string().min(1).max(4_096)).min(1).max(100).exactOptional(),
  /**
   * The quota with which etcd will start. The default is the quota recorded in the backups. As in etcd, 0 means etcd's default and -1 means
   * no quota.
   */
  quotaBackendBytes: z.number().int().min(-1).exactOptional(),
};
export const restoreChangesSchema = z.strictObject(restoreChangesShape);
export type RestoreChanges = z.infer<typeof restoreChangesSchema>;

/**
 * The version of the task format that introduced each of these options. A task that uses an option is marked with at least that version, so
 * that an older worker does not run the task. An older worker would ignore the option and restore the wrong data.
 */
export const CHANGES_SINCE = {
  leases: 2,
  leaseUnknownTtlSeconds: 1,
  bumpRevision: 2,
  markCompacted: 2,
  safeBump: 2,
  clearAlarms: 2,
  keepHistory: 4,
  onlyPrefix: 4,
  quotaBackendBytes: 4,
} as const satisfies Record<keyof RestoreChanges, number>;
