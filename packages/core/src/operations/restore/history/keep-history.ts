import type { Revision } from '../../../formats/rows/revision.ts';

/**
 * How much revision history a restored database keeps. Only the choice `cluster` is limited by etcd's quota. The other choices are followed
 * exactly, with a warning if the result exceeds the quota.
 *
 * - `cluster`: the history that the cluster had at the restored revision. If the backups do not record how much that was, the database
 *   keeps as much recent history as fits into the size of the full snapshot.
 * - `all`: every revision in the full snapshot that etcd had not compacted, and every revision after the snapshot.
 * - `duration`, `revisions`: this much history, counted back from the restored revision.
 * - `needed`: the history since the revision `from`. This is for a temporary database that is only read. Older history is dropped only if
 *   there are many deltas.
 */
export type KeepHistory =
  | { kind: 'cluster' }
  | { kind: 'all' }
  | { kind: 'none' }
  | { kind: 'duration'; ms: number }
  | { kind: 'revisions'; count: number }
  | { kind: 'needed'; from: Revision };

/** The default of etcd's --quota-backend-bytes. Source: etcd server/storage/quota.go, DefaultQuotaBytes. */
export const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;

export interface Quota {
  /** The backend quota, or undefined if it is switched off. */
  quotaBytes: number | undefined;
  /**
   * Whether the caller gave the quota, the backups recorded it, or etcd's default is assumed. Snapshot files, and backups made by other
   * tools or by etcd-ops 0.1 and 0.2, do not record the quota.
   */
  quotaSource: 'given' | 'recorded' | 'default';
}

/**
 * What determined the compact revision of a restored database:
 * - `all`: no history was dropped.
 * - `cluster`: the original cluster had compacted there.
 * - `size`: more history would have made the file larger than the cluster's was.
 * - `quota`: more history would have left too little of the backend quota.
 * - `request`: the caller's options, such as `keepHistory`.
 */
export type KeptBy = 'all' | 'cluster' | 'size' | 'quota' | 'request';

/** The size and history of a restored database, together with the quota that etcd will apply to it. */
export interface DatabaseOutcome extends Quota {
  /** Size of the file. */
  bytes: number;
  /** The compact revision, or -1 if the database was never compacted. */
  compactRevision: Revision;
  keptBy: KeptBy;
  /** The rows in the backups that the restored database does not contain. */
  dropped?: { rows: number; bytes: number };
  /** The size that the file would have without any history. It is known only if the rows were read up to the restored revision. */
  liveBytes?: number;
  /** Set only in a forecast: the disk space for the unpacked full snapshot, which is needed until the database file is written. */
  unpackedBytes?: number;
  /**
   * Set if etcd would refuse writes because of its quota: with the requested history (`history`), or even without any history
   * (`live-keys`).
   */
  overQuota?: 'history' | 'live-keys';
}
