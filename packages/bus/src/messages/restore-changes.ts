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
  /**
   * By default, the revision is bumped beyond any revision that a watch client of the old cluster can have seen, and is marked as
   * compacted. With `false`, the restored etcd continues at the restored revision, and keeps its history.
   */
  bump: z.boolean().exactOptional(),
  /** Bumps the revision by this number, as etcdutl does. It is used with `markCompacted`. 0 leaves the revision unchanged. */
  bumpRevision: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER).exactOptional(),
  /** Marks all revisions below the bumped revision as compacted. */
  markCompacted: z.boolean().exactOptional(),
  /** Another name for `bump`. */
  safeBump: z.boolean().exactOptional(),
  /** Has no effect, because a restore always clears etcd's alarms. */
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
