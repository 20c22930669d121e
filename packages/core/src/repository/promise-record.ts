import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import {
  decodeDocument,
  DOCUMENT_BYTES_MAX,
  encodeDocument,
  LaterFormatError,
  recordKind,
} from '../base/checked-json.ts';
import { countField, revisionField, timelineField } from '../base/document-fields.ts';
import { orError } from '../base/errors.ts';
import { lazily } from '../base/lazily.ts';
import { isArchived } from '../base/unavailable-object.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { clusterPrefix } from './keys/object-key.ts';
import { parseRetentionKey, retentionRecordId, retentionRecordKey } from './keys/retention-key.ts';
import { isMissingOrDamaged } from './unusable-record.ts';

/**
 * A `promise` record stores which revisions were left restorable by the last garbage collection or copy. With it, history that was deleted
 * on purpose can be distinguished from history that was lost.
 */
const promiseRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('promise'),
    /** For each timeline, the revisions up to `through` that should be restorable are in `spans`. All captured later ones should be too. */
    timelines: z.array(z.object({ timeline: timelineField(), through: countField() })),
    spans: z.array(z.object({ timeline: timelineField(), from: revisionField(), to: revisionField() })),
    /** The full snapshots that the retention policy keeps. If one is lost, the policy determines how long the loss is reported. */
    fulls: z.array(z.object({ timeline: timelineField(), revision: revisionField(), reachedMs: countField() })),
  }),
);
export type PromiseRecord = z.infer<ReturnType<typeof promiseRecordSchema>>;

export interface StoredPromise {
  /** The object keys of the `promise` records, in ascending order. Only the newest record applies. */
  keys: string[];
  /** The content of the newest record. It is absent if that record cannot be read. */
  record?: PromiseRecord;
  isOfLaterFormat?: boolean;
}

const KIND = recordKind('promise', promiseRecordSchema);

export async function listPromises(
  store: ObjectStore,
  cluster: string,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const listed = await Array.fromAsync(store.list(`${clusterPrefix(cluster)}promise/`, signal && { signal }));
  return listed.map(({ key }) => key).filter((key) => parseRetentionKey(key) !== undefined);
}

/** Reads the newest promise. A record that is damaged or archived counts as absent, and the next garbage collection replaces it. */
export async function readPromise(
  store: ObjectStore,
  keys: string[],
  signal: AbortSignal | undefined,
): Promise<StoredPromise | undefined> {
  if (keys.length === 0) return undefined;
  try {
    const body = await store.get(keys.at(-1)!, { bytesMax: DOCUMENT_BYTES_MAX, ...(signal && { signal }) });
    return { keys, record: decodeDocument(KIND, body) };
  } catch (error) {
    if (isArchived(error)) return { keys };
    if (!isMissingOrDamaged(error)) throw error;
    return { keys, isOfLaterFormat: error instanceof LaterFormatError };
  }
}

/** Writes a promise. Each record gets a new name, so that this also works in stores where objects cannot be overwritten. */
export async function writePromise(
  store: ObjectStore,
  { cluster, promise: earlier }: { cluster: string; promise?: StoredPromise },
  record: PromiseRecord,
  nowMs: number,
): Promise<void> {
  // Never replace the record of a later release, or write the same content again.
  if (earlier?.isOfLaterFormat === true || isDeepStrictEqual(earlier?.record, record)) return;
  // The name must sort last, even if the previous record was written by a host whose clock was ahead.
  const lastMs = Number.parseInt(parseRetentionKey(earlier?.keys.at(-1) ?? '')?.id ?? '0', 10);
  const id = retentionRecordId(Math.max(nowMs, lastMs + 1), randomBytes(4).toString('hex'));
  await store.put(retentionRecordKey({ kind: 'promise', cluster, id }), encodeDocument(KIND, record));
  // Keep the previous record until the next change, because a reader may have just listed it. Older records are deleted; it does no harm if
  // an object lock prevents that.
  // An unreadable previous record is of no use to a reader, so it is deleted too.
  const replaced = earlier?.keys.slice(0, earlier.record === undefined ? undefined : -1) ?? [];
  if (replaced.length > 0) await orError(() => store.delete(replaced));
}
