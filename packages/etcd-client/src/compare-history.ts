import { digestFits, responseTimeout, RevisionDigest, TOMBSTONE_KEY_BYTES, writeRevisionKey } from '@etcd-ops/core';
import type { EtcdMember } from './etcd-member.ts';

/** A captured revision and the digest of its rows. */
export interface HistoryPoint {
  revision: number;
  /** `RevisionDigest` of the revision's rows (its puts and deletions), in plain or sealed form; null when unknown. */
  digest: string | null;
}

/**
 * - `same`: the member holds the recorded rows
 * - `other`: it holds others, or does not know the revision yet: it was restored in the meantime, or lags
 * - `unknown`: nothing was recorded, the revision is compacted, or no answer came in time
 */
export type HistoryOutcome = 'same' | 'other' | 'unknown';

/**
 * Checks whether a member has the history that was backed up. The cluster id cannot tell, because a restore with the same token keeps it.
 * So this watches from the captured revision, hashes that revision's events, and compares the result with the recorded digest.
 */
export async function compareHistory(
  member: EtcdMember,
  { revision, digest: recorded }: HistoryPoint,
  { signal, timeoutMs }: { signal: AbortSignal; timeoutMs: number },
): Promise<HistoryOutcome> {
  if (recorded === null || revision < 2) return 'unknown';
  const settled = Promise.withResolvers<HistoryOutcome>();
  const digest = new RevisionDigest();
  const key = Buffer.alloc(TOMBSTONE_KEY_BYTES);
  let isWhole = false;
  const watch = member.watch({
    startRevision: revision,
    signal: AbortSignal.any([signal, responseTimeout(timeoutMs)]),
    sink: {
      created: (headerRevision) => {
        if (headerRevision < revision) settled.resolve('other');
      },
      row: (main, tombstone, value) => {
        isWhole ||= main > revision;
        if (isWhole || main < revision) return;
        const keyBytes = writeRevisionKey(key, 0, main, digest.rowCount, tombstone);
        digest.update(key.subarray(0, keyBytes), value.view());
      },
      batch: (complete) => {
        isWhole ||= complete && digest.rowCount > 0;
        if (isWhole) watch.cancel();
      },
      progress: () => undefined,
    },
  });
  void watch.closed.then(() => {
    // If a later revision came first, a compaction may have removed all rows of this one.
    if (!isWhole || digest.rowCount === 0) settled.resolve('unknown');
    else settled.resolve(digestFits(recorded, digest.hex()) ? 'same' : 'other');
  });
  try {
    return await settled.promise;
  } finally {
    watch.cancel();
  }
}
