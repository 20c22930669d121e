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
import type { ObjectInfo, ObjectStore } from '../storage/common/object-store.ts';
import { isEndedRecord } from './end-record.ts';
import { clusterPrefix } from './keys/object-key.ts';
import { currentOf, positionField, rewriteRecord } from './rewritten-record.ts';
import { isMissingOrDamaged } from './unusable-record.ts';

/** A `receipt` records the last complete copy to a secondary store. Both stores keep one, and no backup depends on it. */
const receiptSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('receipt'),
    position: positionField(),
    /** A counter that increases with each copy. */
    sequence: countField(),
    host: z.string().max(1_000),
    /** Everything that was uploaded before this time has been copied. */
    startedAt: timeField(),
    /** Nothing reads this list. It is still written, empty, because version 0.11 requires it. */
    pins: z.array(z.string().regex(/^\d{13}-[0-9a-f]{8}$/)).exactOptional(),
    /** Set if the secondary store has been promoted to a primary store. */
    isPromoted: z.boolean().exactOptional(),
  }),
);
export type CopyReceipt = z.infer<ReturnType<typeof receiptSchema>>;

const RECEIPT = recordKind('receipt', receiptSchema);

/** Names a copy receipt: the one in the source store if `destination` is given, and otherwise the one in the copy. */
export interface ReceiptName {
  cluster: string;
  destination?: string | undefined;
}

interface ReadOptions {
  /** A recent listing that includes the folder `receipt`. It saves a request, unless the receipt has moved since. */
  listed?: Iterable<ObjectInfo> | undefined;
  signal?: AbortSignal | undefined;
}

const KEY = /^[^/]+\/receipt\/(received|sent-[\w-]+)(?:\.(\d{1,15}))?\.json$/;

export function receiptKey(cluster: string, destination?: string, generation = 0): string {
  return `${clusterPrefix(cluster)}receipt/${stemOf(destination)}${generation === 0 ? '' : `.${generation}`}.json`;
}

function stemOf(destination: string | undefined): string {
  return destination === undefined ? 'received' : `sent-${destination}`;
}

export function isReceiptKey(key: string): boolean {
  return KEY.test(key);
}

/** Returns whether a listed object is the receipt in a copy. */
export function isReceivedReceipt(info: ObjectInfo): boolean {
  return isReceiptFor(undefined, info);
}

function isReceiptFor(destination: string | undefined, info: ObjectInfo): boolean {
  return KEY.exec(info.key)?.[1] === stemOf(destination) && !isEndedRecord(info);
}

/** Returns the key that a copy receipt has at present, even if the receipt is damaged. */
export async function findReceiptKey(
  store: ObjectStore,
  { cluster, destination }: ReceiptName,
  { listed, signal }: ReadOptions = {},
): Promise<string | undefined> {
  const all = listed ?? (await Array.fromAsync(store.list(`${clusterPrefix(cluster)}receipt/`, signal && { signal })));
  const generationOf = ({ key }: ObjectInfo): number => Number(KEY.exec(key)?.[2] ?? 0);
  const keys = [...all].filter((info) => isReceiptFor(destination, info));
  return currentOf(keys, (left, right) => generationOf(left) - generationOf(right))?.key;
}

/** Reads a copy receipt. A damaged receipt counts as absent, so that the next copy replaces it. */
export async function readReceipt(
  store: ObjectStore,
  name: ReceiptName,
  options: ReadOptions = {},
): Promise<CopyReceipt | undefined> {
  const { listed, signal } = options;
  const key = await findReceiptKey(store, name, options);
  if (key === undefined && listed === undefined) return undefined;
  const receipt = key === undefined ? undefined : await readReceiptAt(store, key, signal);
  if (receipt !== undefined) return receipt;
  // The receipt may have been written or moved since the listing.
  const currentKey = await findReceiptKey(store, name, { signal });
  return currentKey === undefined || currentKey === key ? undefined : await readReceiptAt(store, currentKey, signal);
}

async function readReceiptAt(store: ObjectStore, key: string, signal?: AbortSignal): Promise<CopyReceipt | undefined> {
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
  const receipt = await readReceipt(store, { cluster }, { signal }).catch((error: unknown) => {
    if (!isEtcdOpsError(error, 'STORE_DENIED')) throw error;
    return undefined;
  });
  // A store that has been promoted is no longer a copy.
  return receipt?.isPromoted === true ? undefined : receipt;
}

/** Writes a copy receipt, whose `position` must be that of the receipt that it replaces. */
export async function writeReceipt(
  store: ObjectStore,
  { cluster, destination }: ReceiptName,
  receipt: CopyReceipt,
  signal?: AbortSignal,
): Promise<void> {
  await rewriteRecord(store, {
    position: receipt.position,
    keyOf: (generation) => receiptKey(cluster, destination, generation),
    encode: (position) => encodeDocument(RECEIPT, { ...receipt, position }),
    signal,
  });
}

/** Returns a receipt that is to replace the stored receipt `before`, and therefore has its position. */
export function replacing(before: CopyReceipt | undefined, receipt: CopyReceipt): CopyReceipt {
  const { position: _, ...content } = receipt;
  return { ...content, ...(before?.position && { position: before.position }) };
}
