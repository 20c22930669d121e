import { readFactsOfWhole, openAgeSource, type ByteSource } from '../formats/encryption/age-source.ts';
import type { Identities } from '../formats/encryption/identities.ts';
import { EtcdOpsError } from '../base/errors.ts';
import { DELTA_TAIL_BYTES } from '../formats/delta/delta-format.ts';
import { readDeltaFooter } from '../formats/delta/delta-footer.ts';
import { bufferDeltaSource, DeltaReader, type DeltaSource } from '../formats/delta/delta-reader.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import type { DeltaEntry } from './inventory.ts';

/** Opening an encrypted delta by ranges reads up to three chunks of 64 KiB, so a smaller one costs less as a whole. */
const OPENED_BYTES = 192 * 1024;

export interface OpenDeltaOptions {
  /** Keys to decrypt deltas; not needed for unencrypted ones. */
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
  /** Fetches the object with one read now, instead of its parts on demand. By default, only a small one is. */
  isWhole?: boolean | undefined;
}

type StoredDelta = Pick<DeltaEntry, 'key' | 'bytes' | 'encryption'>;

/** Reads the stored bytes of a delta by range; those of an encrypted delta are an age file. */
export function storedDeltaSource(
  store: ObjectStore,
  delta: Pick<DeltaEntry, 'key' | 'bytes'>,
  signal?: AbortSignal,
): DeltaSource {
  return {
    bytes: delta.bytes,
    read: async (offset, length) =>
      await store.get(delta.key, {
        offset,
        length,
        bytesMax: length,
        objectBytes: delta.bytes,
        ...(signal && { signal }),
      }),
  };
}

/**
 * Reads the plain bytes of a stored delta by range.
 * @throws EtcdOpsError IDENTITY_MISSING naming it, OBJECT_DAMAGED, and what the store throws.
 */
export async function plainDeltaSource(
  store: ObjectStore,
  delta: StoredDelta,
  { identities, signal, isWhole = delta.bytes <= OPENED_BYTES }: OpenDeltaOptions = {},
): Promise<DeltaSource> {
  const stored = storedDeltaSource(store, delta, signal);
  const source = isWhole ? bufferDeltaSource(await stored.read(0, delta.bytes)) : stored;
  return delta.encryption === undefined ? source : await openDeltaSource(delta.key, source, identities);
}

/** Reads the plain bytes of an encrypted delta; the unencrypted facts in its header must match its content. */
async function openDeltaSource(
  key: string,
  source: ByteSource,
  identities: Identities | undefined,
): Promise<DeltaSource> {
  const { facts, ...plain } = await openAgeSource(key, source, identities);
  if (facts?.delta !== undefined && facts.delta.plainBytes !== plain.bytes) {
    throw new EtcdOpsError('DELTA_DAMAGED', {
      message: `It holds ${plain.bytes} bytes, and its header says ${facts.delta.plainBytes}`,
    });
  }
  return plain;
}

/**
 * Opens a stored delta, and decrypts it if necessary. Reads header, footer and index now, the rest by range on demand, unless `isWhole`.
 * @throws EtcdOpsError DELTA_DAMAGED, OBJECT_DAMAGED, IDENTITY_MISSING naming it, STORE_NOT_FOUND when it no longer exists.
 */
export async function openStoredDelta(
  store: ObjectStore,
  delta: StoredDelta,
  options: OpenDeltaOptions = {},
): Promise<DeltaReader> {
  return await DeltaReader.open(await plainDeltaSource(store, delta, options));
}

/** The facts that are needed to continue after a delta. */
export interface DeltaEnd {
  clusterId: bigint;
  timeline: number;
  firstRevision: number;
  lastRevision: number;
  /** RevisionDigest of the rows of `lastRevision`; sealed for an encrypted delta: compare it with `digestFits`. */
  lastRevisionDigest: string;
  /** Fingerprints; empty for an unencrypted delta. */
  recipients: readonly string[];
}

/**
 * Reads the end of a stored delta, with one small read and without a key: from the footer, or from the unencrypted facts of an encrypted
 * delta.
 * @throws EtcdOpsError DELTA_DAMAGED, OBJECT_DAMAGED, and STORE_NOT_FOUND when it no longer exists.
 */
export async function readDeltaEnd(store: ObjectStore, delta: StoredDelta, signal?: AbortSignal): Promise<DeltaEnd> {
  const source = storedDeltaSource(store, delta, signal);
  if (delta.encryption === undefined) {
    const offset = Math.max(0, delta.bytes - DELTA_TAIL_BYTES);
    return { ...readDeltaFooter(await source.read(offset, delta.bytes - offset), delta.bytes), recipients: [] };
  }
  const { delta: facts, recipients = [] } = (await readFactsOfWhole(source)) ?? {};
  if (facts === undefined) throw new EtcdOpsError('DELTA_DAMAGED', { message: `${delta.key} says nothing in clear` });
  return { ...facts, clusterId: BigInt(`0x${facts.clusterId}`), recipients };
}
