import { createHash, type Hash } from 'node:crypto';
import { isEtcdOpsError, keyText, orError, responseTimeout, scanKeyValue } from '@etcd-ops/core';
import { findCompactRevision, type CallOptions, type EtcdMember, type WatchSink } from '@etcd-ops/etcd-client';
import type { SideWrites } from './member-facts.ts';

/** How many past revisions are compared in a split brain, counted back from the lowest current revision of the sides. */
const COMPARED_REVISIONS_MAX = 10_000;
const READ_BYTES_MAX = 64 * 1024 * 1024;
const KEYS_NAMED_MAX = 5;

/** The rows of one revision. */
export interface RevisionRows {
  digest: string;
  keys: string[];
}

/**
 * Finds what each side of a split brain has written since they diverged, so that the user can choose which to keep. The sides' recent
 * revisions are replayed with a watch and compared.
 * @returns undefined if a side's history cannot be read, because it has no quorum or the user may not watch all keys.
 */
export async function readSideWrites(
  sides: readonly { client: EtcdMember; revision: number }[],
  call: CallOptions,
): Promise<SideWrites[] | undefined> {
  const histories = await orError(async () => {
    // -1 means that no compact revision is known yet.
    const compactions = await Promise.all(sides.map(({ client }) => findCompactRevision(client, -1, call)));
    const lowest = Math.min(...sides.map(({ revision }) => revision));
    const compacted = Math.max(1, ...compactions.map(({ compactRevision }) => compactRevision));
    const after = Math.max(compacted, lowest - COMPARED_REVISIONS_MAX);
    const read = sides.map(({ client, revision }) => readRevisions(client, { after, to: revision }, call));
    return { after, rows: await Promise.all(read) };
  });
  if (isEtcdOpsError(histories)) return undefined;
  const { after, rows } = histories;
  return compareSides(
    after,
    sides.map(({ revision }, index) => ({ revision, rows: rows[index]! })),
  );
}

/**
 * Finds the first revision at which the sides of a split brain differ. This function sends no requests.
 * @param after The given changes of each side begin after this revision. They may end before that side's newest revision.
 */
export function compareSides(
  after: number,
  sides: readonly { revision: number; rows: readonly RevisionRows[] }[],
): SideWrites[] | undefined {
  let sharedCount = 0;
  const isShared = (digest: string | undefined): boolean =>
    digest !== undefined && sides.every(({ rows }) => rows[sharedCount]?.digest === digest);
  while (isShared(sides[0]!.rows[sharedCount]?.digest)) sharedCount++;
  const since = after + sharedCount;
  // Give up if the rows of a side end before the first difference could be seen.
  if (sides.some(({ revision, rows }) => revision > since && rows.length <= sharedCount)) return undefined;
  return sides.map(({ revision, rows }) => {
    const keys = [...new Set(rows.slice(sharedCount).flatMap((one) => one.keys))];
    // If the first compared revision already differs, the sides may have diverged earlier. Revision 1 is the start of every history.
    const isExact = sharedCount > 0 || after === 1;
    return {
      since,
      isExact,
      revisions: Math.max(0, revision - since),
      keys: keys.slice(0, KEYS_NAMED_MAX),
      hasMoreKeys: keys.length > KEYS_NAMED_MAX || !isExact || after + rows.length < revision,
    };
  });
}

/** Returns the complete revisions that arrive within the limits of time and size. */
async function readRevisions(
  client: EtcdMember,
  { after, to }: { after: number; to: number },
  { signal, timeoutMs = 5_000 }: CallOptions,
): Promise<RevisionRows[]> {
  if (to <= after) return [];
  const read: { hash: Hash; keys: string[] }[] = [];
  const stop = new AbortController();
  let [completeCount, bytesRead] = [0, 0];
  const sink: WatchSink = {
    created: () => undefined,
    progress: () => undefined,
    row: (revision, _isTombstone, { bytes, start, end }) => {
      if (revision > to) return;
      const row = bytes.subarray(start, end);
      const entry = (read[revision - after - 1] ??= { hash: createHash('sha256'), keys: [] });
      entry.hash.update(row);
      // One key more than is named shows that there are more.
      if (entry.keys.length <= KEYS_NAMED_MAX) entry.keys.push(keyText(Buffer.from(scanKeyValue(row).key)));
      bytesRead += row.length;
    },
    batch: (isComplete) => {
      if (isComplete) completeCount = read.length;
      if (after + completeCount >= to || bytesRead > READ_BYTES_MAX) stop.abort();
    },
  };
  const limits = [stop.signal, responseTimeout(timeoutMs), ...(signal === undefined ? [] : [signal])];
  await client.watch({ startRevision: after + 1, sink, signal: AbortSignal.any(limits) }).closed;
  // A revision without rows leaves a hole in the array.
  return Array.from(read.slice(0, completeCount), (one) => ({
    digest: one?.hash.digest('hex') ?? '',
    keys: one?.keys ?? [],
  }));
}
