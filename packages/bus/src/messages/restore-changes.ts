import { LEASE_MODES } from '@etcd-ops/core';
import { z } from 'zod';

/** Changes to the restored state, named like the flags of `etcd-ops restore`. Shared by requests and the task. */
export const restoreChangesShape = {
  /**
   * renew (default): every lease starts again with its full TTL. keep: the remaining TTL of the last checkpoint. drop: no leases; their
   * keys stay for ever.
   */
  leases: z.enum(LEASE_MODES).exactOptional(),
  /** TTL of a lease that a key refers to but whose TTL was never recorded; default 60. */
  leaseUnknownTtlSeconds: z.number().int().min(1).max(9_000_000_000).exactOptional(),
  /** Raises the revision by this number, as etcdutl does; used with `markCompacted`. 0 leaves it unchanged. */
  bumpRevision: z.number().int().min(0).max(Number.MAX_SAFE_INTEGER).exactOptional(),
  /** Marks all revisions below the raised one as compacted. */
  markCompacted: z.boolean().exactOptional(),
  /** Raises the revision beyond any that a watcher of the old cluster can have seen, and marks it compacted. */
  safeBump: z.boolean().exactOptional(),
  /** Omits alarms: NOSPACE would keep the new cluster read-only. */
  clearAlarms: z.boolean().exactOptional(),
  /** History in the restored database: `cluster` (default: as the cluster had it), `all`, `none`, a duration, or a number of revisions. */
  keepHistory: z.union([z.string().min(1).max(64), z.number().int().min(0)]).exactOptional(),
  /** Restores only the keys with one of these prefixes, without history. */
  onlyPrefix: z.array(z.string().min(1).max(4_096)).min(1).max(100).exactOptional(),
  /** The quota with which etcd will start; default: the one that the backups record. As for etcd, 0 is its default and -1 is none. */
  quotaBackendBytes: z.number().int().min(-1).exactOptional(),
};
export const restoreChangesSchema = z.strictObject(restoreChangesShape);
export type RestoreChanges = z.infer<typeof restoreChangesSchema>;

/** The task version that introduced each of these options. An older worker would skip the field, and restore something else. */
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
