import type { Revision } from '../../../formats/rows/revision.ts';

/**
 * How much history a restored database keeps. Only `cluster` is bounded by the quota; the others are obeyed, with a warning above it.
 *
 * - `cluster`: what the cluster had at that revision. Where the backups do not tell, the newest history that fits the full's size.
 * - `duration`, `revisions`: counted back from the restored revision.
 * - `needed`: for scratch work that reads the revisions from `from` on. Older rows are dropped only if the chain is long.
 */
export type KeepHistory =
  | { kind: 'cluster' }
  | { kind: 'all' }
  | { kind: 'none' }
  | { kind: 'duration'; ms: number }
  | { kind: 'revisions'; count: number }
  | { kind: 'needed'; from: Revision };

/** Source: etcd server/storage/quota.go, DefaultQuotaBytes. */
export const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;

export interface Quota {
  /** The backend quota, or undefined if it is switched off. */
  quotaBytes: number | undefined;
  /** Whether the caller gave the quota, the backups recorded it, or etcd's default is assumed. */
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

/** The size and history of a restored database, beside the quota that etcd will apply to it. */
export interface DatabaseOutcome extends Quota {
  /** Size of the file. */
  bytes: number;
  /** -1: never compacted. */
  compactRevision: Revision;
  keptBy: KeptBy;
  /** Rows of the backups that were left out. */
  dropped?: { rows: number; bytes: number };
  /** Size of a file of the live keys alone; only where the rows were read up to the restored revision. */
  liveBytes?: number;
  /** Only in a forecast: room for the unpacked full, which lies beside the file until that is written. */
  unpackedBytes?: number;
  /** etcd would refuse writes: with the history that was asked for, or even without any. */
  overQuota?: 'history' | 'live-keys';
}
