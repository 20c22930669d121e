import { readFactsOfWhole, openAgeSource, type ByteSource } from '../formats/encryption/age-source.ts';
import type { Identities } from '../formats/encryption/identities.ts';
import { EtcdOpsError } from '../base/errors.ts';
import { DELTA_TAIL_BYTES } from '../formats/delta/delta-format.ts';
import { readDeltaFooter } from '../formats/delta/delta-footer.ts';
import { bufferDeltaSource, DeltaReader, type DeltaSource } from '../formats/delta/delta-reader.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import type { DeltaEntry } from './inventory.ts';

/** Deltas up to this size are downloaded whole. Opening an encrypted one by ranges would read up to three 64 KiB chunks anyway. */
const WHOLE_BYTES_MAX = 192 * 1024;

export interface OpenDeltaOptions {
  /** Keys to decrypt deltas; not needed for unencrypted ones. */
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
  /** Whether to download the object with one request, instead of in parts on demand. By default, only small objects are read whole. */
  isWhole?: boolean | undefined;
}

type StoredDelta = Pick<DeltaEntry, 'key' | 'bytes' | 'encryption'>;

/** Reads byte ranges of a delta as it is stored. An encrypted delta is stored as an age file. */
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
 * Reads byte ranges of a stored delta, and decrypts them if necessary.
 * @throws EtcdOpsError IDENTITY_MISSING with the delta's key, OBJECT_DAMAGED, and the errors of the store.
 */
export async function plainDeltaSource(
  store: ObjectStore,
  delta: StoredDelta,
  { identities, signal, isWhole = delta.bytes <= WHOLE_BYTES_MAX }: OpenDeltaOptions = {},
): Promise<DeltaSource> {
  const stored = storedDeltaSource(store, delta, signal);
  const source = isWhole ? bufferDeltaSource(await stored.read(0, delta.bytes)) : stored;
  return delta.encryption === undefined ? source : await decryptingSource(delta.key, source, identities);
}

/** Reads the plaintext of an encrypted delta. The unencrypted metadata in its header must match its content. */
async function decryptingSource(
  key: string,
  source: ByteSource,
  identities: Identities | undefined,
): Promise<DeltaSource> {
  const { facts, ...plain } = await openAgeSource(key, source, identities);
  if (facts?.delta !== undefined && facts.delta.plainBytes !== plain.bytes) {
    throw new EtcdOpsError('DELTA_DAMAGED', {
      message: `The delta has ${plain.bytes} bytes, but its header says ${facts.delta.plainBytes}`,
    });
  }
  return plain;
}

/**
 * Opens a stored delta, and decrypts it if necessary. The header, footer and index are read at once. The rest is read on demand, unless
 * `isWhole` is set.
 * @throws EtcdOpsError DELTA_DAMAGED, OBJECT_DAMAGED, IDENTITY_MISSING, and STORE_NOT_FOUND if the delta no longer exists.
 */
export async function openStoredDelta(
  store: ObjectStore,
  delta: StoredDelta,
  options: OpenDeltaOptions = {},
): Promise<DeltaReader> {
  return await DeltaReader.open(await plainDeltaSource(store, delta, options));
}

/** The metadata that is needed to resume capturing after a delta. */
export interface DeltaEnd {
  clusterId: bigint;
  timeline: number;
  firstRevision: number;
  lastRevision: number;
  /** The digest of the rows in `lastRevision`. In an encrypted delta, the digest is sealed, so always compare it with `digestFits`. */
  lastRevisionDigest: string;
  /** The fingerprints of the recipients. The list is empty for an unencrypted delta. */
  recipients: readonly string[];
}

/**
 * Reads where a stored delta ends, with one small request and without a decryption key. The values come from the footer, or from the
 * unencrypted metadata of an encrypted delta.
 * @throws EtcdOpsError DELTA_DAMAGED, OBJECT_DAMAGED, and STORE_NOT_FOUND when it no longer exists.
 */
export async function readDeltaEnd(store: ObjectStore, delta: StoredDelta, signal?: AbortSignal): Promise<DeltaEnd> {
  const source = storedDeltaSource(store, delta, signal);
  if (delta.encryption === undefined) {
    const offset = Math.max(0, delta.bytes - DELTA_TAIL_BYTES);
    return { ...readDeltaFooter(await source.read(offset, delta.bytes - offset), delta.bytes), recipients: [] };
  }
  // The header of an encrypted delta repeats these fields unencrypted.
  const { delta: facts, recipients = [] } = (await readFactsOfWhole(source)) ?? {};
  if (facts === undefined) {
    throw new EtcdOpsError('DELTA_DAMAGED', { message: `${delta.key} has no unencrypted metadata in its header` });
  }
  return { ...facts, clusterId: BigInt(`0x${facts.clusterId}`), recipients };
}
