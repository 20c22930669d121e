import { createHash } from 'node:crypto';
import type { ErrorCode } from '../base/error-codes.ts';
import { isEtcdOpsError } from '../base/errors.ts';
import { decodeDelta, type DecodedDelta } from '../formats/delta/decode-delta.ts';
import { deltaContentSha256 } from '../formats/delta/delta-content.ts';
import type { DeltaFacts } from '../formats/delta/delta-format.ts';
import { readSourceFacts } from '../formats/encryption/age-source.ts';
import type { ClearDeltaFacts } from '../formats/encryption/clear-facts.ts';
import { digestFits } from '../formats/encryption/sealed-digest.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { storedDeltaSource } from './delta-source.ts';

interface Delta {
  bytes: Buffer;
  facts: DeltaFacts;
  contentSha256: string;
}

export interface StoredDeltaVerdict {
  /**
   * The result of the comparison. `same-rows` means that the rows are equal, but the leases, the times or the writing daemon differ.
   * `unreadable` means that the stored object is missing or damaged, or that it is encrypted and has no unencrypted metadata to compare.
   */
  verdict: 'equal' | 'same-rows' | 'other-rows' | 'unreadable';
  storedBytes: number;
  /** The reason why the stored object is unreadable. */
  error?: unknown;
}

const DAMAGE: readonly ErrorCode[] = ['DELTA_DAMAGED', 'OBJECT_DAMAGED', 'LIMIT_EXCEEDED'];

/**
 * Compares a delta with the object that is stored under its key. Encrypted deltas are compared by their metadata: the cluster, the
 * timeline, the revision range, and the digest of the final revision. If all of these are equal, the deltas are assumed to contain the same
 * changes. The daemon checks these fields too when it resumes capturing after a delta.
 */
export async function compareStoredDelta(
  store: ObjectStore,
  key: string,
  delta: Delta,
  { isEncrypted, signal }: { isEncrypted: boolean; signal?: AbortSignal | undefined },
): Promise<StoredDeltaVerdict> {
  const found = await store.stat(key);
  const storedBytes = found?.bytes ?? 0;
  if (found === undefined) return { verdict: 'unreadable', storedBytes };
  try {
    const source = { key, bytes: storedBytes };
    const verdict = isEncrypted
      ? await compareEncrypted(store, source, delta, signal)
      : await comparePlain(store, source, delta, signal);
    return { verdict, storedBytes };
  } catch (error) {
    if (isEtcdOpsError(error) && DAMAGE.includes(error.code)) return { verdict: 'unreadable', storedBytes, error };
    throw error;
  }
}

async function comparePlain(
  store: ObjectStore,
  { key, bytes }: { key: string; bytes: number },
  delta: Delta,
  signal: AbortSignal | undefined,
): Promise<StoredDeltaVerdict['verdict']> {
  const stored = await store.get(key, { bytesMax: bytes, ...(signal === undefined ? {} : { signal }) });
  if (stored.equals(delta.bytes)) return 'equal';
  const decodedStored = await decodeDelta(stored, { signal });
  // The bytes can differ although the content is the same, for example because of compression.
  if (deltaContentSha256(decodedStored) === delta.contentSha256) return 'equal';
  const decodedNew = await decodeDelta(delta.bytes, { signal });
  return isSameHistory(decodedStored.facts, decodedNew.facts) && rowsSha256(decodedStored) === rowsSha256(decodedNew)
    ? 'same-rows'
    : 'other-rows';
}

async function compareEncrypted(
  store: ObjectStore,
  found: { key: string; bytes: number },
  { facts, contentSha256 }: Delta,
  signal: AbortSignal | undefined,
): Promise<StoredDeltaVerdict['verdict']> {
  // An encrypted delta has a few unencrypted facts in its header. `digestFits` compares their sealed digests with plain ones.
  const stored = (await readSourceFacts(storedDeltaSource(store, found, signal)))?.delta;
  if (stored === undefined) return 'unreadable';
  if (digestFits(stored.content, contentSha256)) return 'equal';
  const isSame =
    isSameHistory(historyOf(stored), facts) && digestFits(stored.lastRevisionDigest, facts.lastRevisionDigest);
  return isSame ? 'same-rows' : 'other-rows';
}

type HistoryRange = Pick<DeltaFacts, 'clusterId' | 'timeline' | 'firstRevision' | 'lastRevision'>;

function historyOf({ clusterId, ...facts }: ClearDeltaFacts): HistoryRange {
  return { ...facts, clusterId: BigInt(`0x${clusterId}`) };
}

function isSameHistory(one: HistoryRange, other: HistoryRange): boolean {
  return (
    one.clusterId === other.clusterId &&
    one.timeline === other.timeline &&
    one.firstRevision === other.firstRevision &&
    one.lastRevision === other.lastRevision
  );
}

/** Hashes the rows in a delta, block by block. Block boundaries depend only on the rows, so equal rows give equal hashes. */
function rowsSha256({ rowBlocks }: DecodedDelta): string {
  return sha256(rowBlocks.map(({ bytes }) => bytes));
}

function sha256(parts: readonly Uint8Array[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest('hex');
}
