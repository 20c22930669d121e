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

/** `receipt`: the last complete copy to a replica. Both stores have it, and no backup depends on it. */
const receiptSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('receipt'),
    /** It grows with each copy. */
    sequence: countField(),
    host: z.string().max(1_000),
    /** What was stored before this time has been copied. */
    startedAt: timeField(),
    /** Written empty: 0.7 requires the field, and removes a listed pin from the replica once the source lacks it. */
    pins: z.array(z.string().regex(/^\d{13}-[0-9a-f]{8}$/)),
    /** The replica has become a first store. */
    isPromoted: z.boolean().exactOptional(),
  }),
);
export type CopyReceipt = z.infer<ReturnType<typeof receiptSchema>>;

const RECEIPT = recordKind('receipt', receiptSchema);

/** Returns the key of the source's receipt for a destination, or without a destination that of the replica's own. */
export function receiptKey(cluster: string, destination?: string): string {
  return `${clusterPrefix(cluster)}receipt/${destination === undefined ? 'received' : `sent-${destination}`}.json`;
}

export function isReceiptKey(key: string): boolean {
  return /^[^/]+\/receipt\/(?:received|sent-[\w-]+)\.json$/.test(key);
}

/** A damaged receipt counts as absent, so that the next copy replaces it. */
export async function readReceipt(
  store: ObjectStore,
  key: string,
  signal?: AbortSignal,
): Promise<CopyReceipt | undefined> {
  try {
    return decodeDocument(RECEIPT, await store.get(key, { bytesMax: DOCUMENT_BYTES_MAX, ...(signal && { signal }) }));
  } catch (error) {
    if (!isMissingOrDamaged(error) || error instanceof LaterFormatError) throw error;
    return undefined;
  }
}

/** Returns the receipt of a repository that is the replica of another store, and otherwise undefined. */
export async function readReplicaReceipt(
  store: ObjectStore,
  cluster: string,
  signal?: AbortSignal,
): Promise<CopyReceipt | undefined> {
  // The credentials may be limited to the folder of another cluster.
  const receipt = await readReceipt(store, receiptKey(cluster), signal).catch((error: unknown) => {
    if (!isEtcdOpsError(error, 'STORE_DENIED')) throw error;
    return undefined;
  });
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
