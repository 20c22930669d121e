import { isEtcdOpsError } from '@etcd-ops/core';
import type { EtcdMember } from './etcd-member.ts';
import type { CallOptions } from './grpc/connection.ts';
import { encodeRange, LOWEST_KEY } from './wire/requests.ts';
import { decodeResponseHeader } from './wire/responses.ts';

/**
 * Finds a member's compact revision, and also returns the member's current revision. etcd has no cheap call for this: HashKV reads all key
 * versions, and so does a watch from an uncompacted revision. But a read below the compact revision fails (`rangeKeys` in
 * mvcc/kvstore_txn.go), so a binary search with single-key reads finds the compact revision. If it still equals the argument `known`, the
 * search takes one read. Otherwise it takes about 20 reads for a million revisions.
 * @returns -1 for a member that was never compacted. A compaction at revision 1 removes nothing, and also gives -1.
 */
export async function findCompactRevision(
  member: Pick<EtcdMember, 'request'>,
  known: number,
  options: CallOptions = {},
): Promise<{ compactRevision: number; revision: number }> {
  /** Tries a read at `revision`. Returns the member's current revision, or undefined if `revision` is compacted. */
  const readAt = async (revision: number): Promise<number | undefined> => {
    const request = encodeRange({ key: LOWEST_KEY, countOnly: true, serializable: true, revision });
    try {
      return decodeResponseHeader(await member.request({ service: 'KV', name: 'Range' }, request, options)).revision;
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_COMPACTED')) return undefined;
      throw error;
    }
  };
  // The loop repeats only if another compaction happened during the search.
  for (let lowest = Math.max(1, known); ;) {
    const revision = await readAt(lowest);
    if (revision !== undefined) return { compactRevision: lowest === 1 ? -1 : lowest, revision };
    let highest = (await readAt(0)) ?? lowest;
    lowest++;
    while (lowest < highest) {
      const middle = Math.floor((lowest + highest) / 2);
      if ((await readAt(middle)) === undefined) lowest = middle + 1;
      else highest = middle;
    }
  }
}
