import { createHash } from 'node:crypto';
import type { DeltaReader } from './delta-reader.ts';
import { RevisionDigest } from '../rows/row-block.ts';
import type { Revision } from '../rows/revision.ts';

type RevisionSpan = Record<'from' | 'to', Revision>;

/** Computes the digest of one revision's rows in a delta. Delta footers and snapshot manifests record this kind of digest. */
export async function digestOfRevisionIn(
  reader: DeltaReader,
  revision: Revision,
  signal: AbortSignal | undefined,
): Promise<RevisionDigest> {
  const digest = new RevisionDigest();
  for await (const block of reader.rowBlocks({ fromRevision: revision, toRevision: revision, signal })) {
    for (let row = block.firstRowAbove(revision - 1); row < block.firstRowAbove(revision); row++) {
      digest.update(block.key(row), block.value(row));
    }
  }
  return digest;
}

/**
 * Hashes the rows in a range of revisions, in order to compare two deltas. The hash does not depend on how the rows are divided into
 * blocks. This is faster than using `RevisionDigest`, because many rows are hashed per call. The result is never stored.
 */
export async function digestOfSpan(
  reader: DeltaReader,
  { from, to }: RevisionSpan,
  signal: AbortSignal | undefined,
): Promise<string> {
  const bytesHash = createHash('sha256');
  const lengthsHash = createHash('sha256');
  for await (const block of reader.rowBlocks({ fromRevision: from, toRevision: to, signal })) {
    const { data, offsets } = block;
    const [first, end] = [block.firstRowAbove(from - 1), block.firstRowAbove(to)];
    const lengths = new Uint32Array(end - first);
    for (let row = first; row < end; row++) {
      // Also hash the length of each change, and whether it is a delete. Otherwise a delete and a put could get the same hash, because they
      // can consist of the same bytes and differ only in where the key ends.
      lengths[row - first] = (offsets[row + 1]! - offsets[row]!) * 2 + (block.isTombstone(row) ? 1 : 0);
    }
    bytesHash.update(data.subarray(offsets[first], offsets[end]));
    lengthsHash.update(lengths);
  }
  return bytesHash.digest('hex') + lengthsHash.digest('hex');
}

/** Returns the first revision in a range at which two deltas have different changes, or undefined if they agree. */
export async function firstDifference(
  one: DeltaReader,
  other: DeltaReader,
  span: RevisionSpan,
  signal: AbortSignal | undefined,
): Promise<Revision | undefined> {
  const agree = async (part: RevisionSpan): Promise<boolean> =>
    (await digestOfSpan(one, part, signal)) === (await digestOfSpan(other, part, signal));
  if (await agree(span)) return undefined;
  // Use a binary search. Throughout, the two deltas agree up to revision `low - 1`, and differ at or before `high`.
  let [low, high] = [span.from, span.to];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (await agree({ from: low, to: middle })) low = middle + 1;
    else high = middle;
  }
  return low;
}
