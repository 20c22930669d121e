import { z } from 'zod';
import {
  decodeDocument,
  DOCUMENT_BYTES_MAX,
  encodeDocument,
  LaterFormatError,
  recordKind,
} from '../base/checked-json.ts';
import { countField, timeField } from '../base/document-fields.ts';
import { isEtcdOpsError } from '../base/errors.ts';
import { lazily } from '../base/lazily.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { clusterPrefix } from './keys/object-key.ts';
import { isMissingOrDamaged } from './unusable-record.ts';

/** A `receipt` records the last complete copy to a secondary store. Both stores keep one, and no backup depends on it. */
const receiptSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('receipt'),
    /** A counter that increases with each copy. */
    sequence: countField(),
    host: z.string().max(1_000),
    /** Everything that was uploaded before this time has been copied. */
    startedAt: timeField(),
    /**
     * This list is always written empty, and exists only because version 0.7 requires it. Version 0.7 uses it to track copied pins. When a
     * listed pin disappears from the source store, that version deletes it from the secondary store too.
     */
    pins: z.array(z.string().regex(/^\d{13}-[0-9a-f]{8}$/)),
    /** Set if the secondary store has been promoted to a primary store. */
    isPromoted: z.boolean().exactOptional(),
  }),
);
export type CopyReceipt = z.infer<ReturnType<typeof receiptSchema>>;

const RECEIPT = recordKind('receipt', receiptSchema);

/** Returns the key of a copy receipt: the one in the source store if `destination` is given, and otherwise the one in the copy. */
export function receiptKey(cluster: string, destination?: string): string {
  return `${clusterPrefix(cluster)}receipt/${destination === undefined ? 'received' : `sent-${destination}`}.json`;
}

export function isReceiptKey(key: string): boolean {
  return /^[^/]+\/receipt\/(?:received|sent-[\w-]+)\.json$/.test(key);
}

/** Reads a copy receipt. A damaged receipt counts as absent, so that the next copy replaces it. */
export async function readReceipt(
  store: ObjectStore,
  key: string,
  signal?: AbortSignal,
): Promise<CopyReceipt | undefined> {
  try {
    return decodeDocument(RECEIPT, await store.get(key, { bytesMax: DOCUMENT_BYTES_MAX, ...(signal && { signal }) }));
  } catch (error) {
    // A receipt that a later release wrote must not be replaced as if it were damaged.
    if (!isMissingOrDamaged(error) || error instanceof LaterFormatError) throw error;
    return undefined;
  }
}

/** Returns the receipt of the last completed copy, or undefined if this repository is not a copy of another store's repository. */
export async function readReplicaReceipt(
  store: ObjectStore,
  cluster: string,
  signal?: AbortSignal,
): Promise<CopyReceipt | undefined> {
  // Tolerate a denied read, because the credentials may be limited to the folder of another cluster.
  const receipt = await readReceipt(store, receiptKey(cluster), signal).catch((error: unknown) => {
    if (!isEtcdOpsError(error, 'STORE_DENIED')) throw error;
    return undefined;
  });
  // A store that has been promoted is no longer a copy.
  return receipt?.isPromoted === true ? undefined : receipt;
}

export async function writeReceipt(
  store: ObjectStore,
  key: string,
  receipt: CopyReceipt,
  signal?: AbortSignal,
): Promise<void> {
  await store.put(key, encodeDocument(RECEIPT, receipt), signal && { signal });
}
