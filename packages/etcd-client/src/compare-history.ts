import { digestFits, responseTimeout, RevisionDigest, TOMBSTONE_KEY_BYTES, writeRevisionKey } from '@etcd-ops/core';
import type { EtcdMember } from './etcd-member.ts';

/** A captured revision, and a hash of the rows in that revision. */
export interface HistoryPoint {
  revision: number;
  /** The `RevisionDigest` of the revision's rows, or null if it is unknown. For encrypted backups it is a salted hash of that digest. */
  digest: string | null;
}

/**
 * The result of comparing a member's history with the backups:
 * - `same`: the member has the recorded changes.
 * - `other`: the member has different changes or has not reached the revision, because it was restored or is lagging.
 * - `unknown`: no digest was recorded, the revision is compacted, or the member did not answer in time.
 */
export type HistoryOutcome = 'same' | 'other' | 'unknown';

/**
 * Checks whether a member has the history that was backed up. Comparing cluster ids is not enough, because a cluster that is restored with
 * the same cluster token keeps its id. So this function watches from the captured revision, hashes that revision's events, and compares the
 * result with the recorded digest. With `first`, the digest covers all revisions from that one on.
 */
export async function compareHistory(
  member: EtcdMember,
  { revision, digest: recorded, first = revision }: HistoryPoint & { first?: number },
  { signal, timeoutMs }: { signal: AbortSignal; timeoutMs: number },
): Promise<HistoryOutcome> {
  // Revision 1 is the empty store, which has no events.
  if (recorded === null || first < 2) return 'unknown';
  const settled = Promise.withResolvers<HistoryOutcome>();
  const digest = new RevisionDigest();
  const key = Buffer.alloc(TOMBSTONE_KEY_BYTES);
  let isRevisionComplete = false;
  let [lastRevision, subrevision] = [0, 0];
  const watch = member.watch({
    startRevision: first,
    signal: AbortSignal.any([signal, responseTimeout(timeoutMs)]),
    sink: {
      created: (headerRevision) => {
        if (headerRevision < revision) settled.resolve('other');
      },
      row: (rowRevision, tombstone, value) => {
        // Hash only the requested rows, each with the key under which etcd stores it. The first later row shows that all were seen.
        isRevisionComplete ||= rowRevision > revision;
        if (isRevisionComplete || rowRevision < first) return;
        subrevision = rowRevision === lastRevision ? subrevision + 1 : 0;
        lastRevision = rowRevision;
        const keyBytes = writeRevisionKey(key, 0, rowRevision, subrevision, tombstone);
        digest.update(key.subarray(0, keyBytes), value.view());
      },
      batch: (complete) => {
        // `complete` is false if the last revision continues in the next response.
        isRevisionComplete ||= complete && lastRevision === revision;
        if (isRevisionComplete) watch.cancel();
      },
      progress: () => undefined,
    },
  });
  void watch.closed.then(() => {
    // Without rows of the requested revision, the outcome is unknown, because a compaction may have removed them.
    if (!isRevisionComplete || digest.rowCount === 0) settled.resolve('unknown');
    else settled.resolve(digestFits(recorded, digest.hex()) ? 'same' : 'other');
  });
  try {
    return await settled.promise;
  } finally {
    watch.cancel();
  }
}
