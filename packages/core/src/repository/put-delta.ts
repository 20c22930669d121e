import { describeError, EtcdOpsError, isEtcdOpsError } from '../base/errors.ts';
import { encryptBuffer } from '../formats/encryption/age-buffer.ts';
import type { ClearDeltaFacts } from '../formats/encryption/clear-facts.ts';
import type { Recipients } from '../formats/encryption/recipients.ts';
import { sealDigest } from '../formats/encryption/sealed-digest.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { compareStoredDelta } from './compare-delta.ts';
import { deltaKey, parseObjectKey } from './keys/object-key.ts';
import { DeltaEncoder, type FinishedDelta } from '../formats/delta/delta-encoder.ts';
import { decodeDelta } from '../formats/delta/decode-delta.ts';

export interface PutDeltaOptions {
  /** The recipients to encrypt for. If they are set, the object key must have the suffix of an encrypted delta. */
  recipients?: Recipients | undefined;
  signal?: AbortSignal | undefined;
  /**
   * Tolerates an existing object under the delta's object key, unless that object contradicts the delta. If the existing object has the
   * same rows, and differs only in its lease records, it is kept and the delta is not stored. If the existing object is unreadable, the
   * delta is stored under the next free name.
   */
  settle?: boolean;
}

export interface StoredDelta {
  /** `same-rows` occurs only with `settle`. A delta with the same rows existed, so this delta's lease records were not stored. */
  outcome: 'created' | 'equal' | 'same-rows';
  /** The object key under which the delta is stored. It can differ from the requested key only if the `settle` option is set. */
  key: string;
  storedBytes: number;
}

/** The maximum number of object keys to try when looking for a free name for one delta. */
const NAMES_MAX = 8;

/**
 * Uploads a delta, which is written once and never changed. If an object with the same content already exists, the upload succeeds: another
 * uploader has written it, or this uploader did before a crash. The existing object may be compressed by another library or encrypted for
 * other recipients. The comparison needs no decryption key.
 * @throws EtcdOpsError STORE_EXISTS when a different object exists.
 */
export async function putDelta(
  store: ObjectStore,
  key: string,
  delta: FinishedDelta,
  options: PutDeltaOptions = {},
): Promise<StoredDelta> {
  const { recipients, signal, settle = false } = options;
  const stored =
    recipients === undefined ? delta.bytes : await encryptBuffer(delta.bytes, recipients, await readClearFacts(delta));
  const cancel = signal === undefined ? {} : { signal };
  if ((await store.put(key, stored, { ifAbsent: true, ...cancel })) === 'created') {
    return { outcome: 'created', key, storedBytes: stored.length };
  }
  const { verdict, storedBytes, error } = await compareStoredDelta(store, key, delta, {
    isEncrypted: recipients !== undefined,
    signal,
  });
  if (verdict === 'equal') return { outcome: 'equal', key, storedBytes };
  if (settle && verdict === 'same-rows') return { outcome: 'same-rows', key, storedBytes };
  if (settle && verdict === 'unreadable') return await putUnderLaterName(store, key, delta, options);
  throw conflictError(store, key, error);
}

/**
 * Stores a delta under an alternative object key, because an unreadable object occupies the normal key. An object key contains the time at
 * which the delta's last revision was observed. This function increases that time by one millisecond, in both the key and the content,
 * until it finds a free key. The time is only an upper bound, so a later value is still correct.
 */
async function putUnderLaterName(
  store: ObjectStore,
  key: string,
  delta: FinishedDelta,
  options: PutDeltaOptions,
): Promise<StoredDelta> {
  const parsed = parseObjectKey(key);
  if (parsed?.kind !== 'delta') throw conflictError(store, key);
  let lastConflict: unknown;
  for (let laterMs = 1; laterMs < NAMES_MAX; laterMs++) {
    const later = await withLaterEnd(delta, laterMs);
    const next = deltaKey({ ...parsed, lastObservedMs: later.facts.lastObservedMs });
    try {
      return await putDelta(store, next, later, { ...options, settle: false });
    } catch (error) {
      if (!isEtcdOpsError(error, 'STORE_EXISTS')) throw error;
      lastConflict = error;
    }
  }
  throw lastConflict;
}

/** Returns the facts that an encrypted delta has in its unencrypted header, by which it can be compared without a key. */
async function readClearFacts({ bytes, facts, contentSha256 }: FinishedDelta): Promise<ClearDeltaFacts> {
  return {
    clusterId: facts.clusterId.toString(16),
    timeline: facts.timeline,
    firstRevision: facts.firstRevision,
    lastRevision: facts.lastRevision,
    plainBytes: bytes.length,
    content: await sealDigest(contentSha256),
    lastRevisionDigest: await sealDigest(facts.lastRevisionDigest),
  };
}

function conflictError(store: ObjectStore, key: string, cause?: unknown): EtcdOpsError {
  const why = cause === undefined ? '' : ` (${describeError(cause)})`;
  return new EtcdOpsError('STORE_EXISTS', {
    message: `${key} already exists in ${store.description} with different content${why}`,
    cause,
  });
}

/** Copies a delta with its newest observed time moved by `laterMs`. */
async function withLaterEnd(delta: FinishedDelta, laterMs: number): Promise<FinishedDelta> {
  const { facts, rowBlocks, leases, times } = await decodeDelta(delta.bytes);
  const { clusterId, timeline, epoch, codec } = facts;
  const encoder = new DeltaEncoder({ clusterId, timeline, epoch, codec });
  for (const block of rowBlocks) encoder.addRows(block);
  encoder.addLeases(leases);
  for (const { revision, observedMs } of times.slice(0, -1)) encoder.addTime(revision, observedMs);
  encoder.addTime(facts.lastRevision, facts.lastObservedMs + laterMs);
  return encoder.finish();
}
