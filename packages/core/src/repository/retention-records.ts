import { z } from 'zod';
import { decodeDocument, encodeDocument, recordKind } from '../base/checked-json.ts';
import { countField, revisionField, timeField, timelineField } from '../base/document-fields.ts';
import { lazily } from '../base/lazily.ts';

const clusterField = lazily(() => z.string().min(1).max(200));
const idField = lazily(() => z.string().regex(/^\d{13}-[0-9a-f]{8}$/));
const keyField = lazily(() => z.string().min(1).max(1_000));
/** The maximum TTL of a hold. */
const HOLD_TTL_MS_MAX = 86_400_000;
/** The maximum number of object keys in one mark. It keeps the record below the size limit for stored JSON documents. */
export const MARK_KEYS_MAX = 4_000;

/** A `pin` record protects one point in time from deletion, regardless of the retention policy. */
export const pinRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('pin'),
    id: idField(),
    cluster: clusterField(),
    timeline: timelineField(),
    revision: revisionField(),
    /** The full snapshot from which the revision would have been restored when the pin was created. */
    full: keyField(),
    /** The requested time, if the pin was made for a time. */
    time: timeField().exactOptional(),
    /** A name for this point in time, which is unique among the current pins. */
    name: z.string().min(1).max(200).exactOptional(),
    reason: z.string().min(1).max(500),
    createdAt: timeField(),
    /** When the pin expires. Without this field, the pin stays until it is removed. */
    until: timeField().exactOptional(),
    /** Set if etcd-ops created this pin to protect the end of a timeline. The value is the timeline that began next. */
    endedBy: timelineField().exactOptional(),
    /** Set if etcd-ops created this pin because many keys were deleted after the revision. The value is the id of that mass deletion. */
    deletion: z.string().min(1).max(64).exactOptional(),
    /**
     * The id of a mass deletion whose keys have been restored. A record with this field only serves to end the alarm for that deletion. It
     * expires when the alarm would have expired.
     */
    undone: z.string().min(1).max(64).exactOptional(),
    /**
     * Set on the pins of both histories in a dispute. `host` originally ran the active daemon. `rival` is the host that took over, although
     * it backs up a different etcd. `timeline` is the timeline that `rival` writes.
     */
    dispute: z
      .object({ host: z.string().max(1_000), rival: z.string().max(1_000), timeline: timelineField() })
      .exactOptional(),
  }),
);
export type PinRecord = z.infer<ReturnType<typeof pinRecordSchema>>;

/** A `hold` protects objects that are being read. Garbage collection does not delete them as long as the reader renews the hold. */
export const holdRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('hold'),
    cluster: clusterField(),
    /** Why the objects are being read, such as `restore` or `copy`. It is shown to users. */
    purpose: z.string().min(1).max(100),
    /** The host and process that are reading the protected objects. */
    holder: z.string().min(1).max(200),
    createdAt: timeField(),
    /** The hold expires this long after it was last written, by the store's clock. */
    ttlMs: z.int().min(1_000).max(HOLD_TTL_MS_MAX),
    /** The full snapshot and the deltas up to `to` that are being read. Without this field, the hold covers the whole repository. */
    chain: z.object({ timeline: timelineField(), full: keyField(), to: revisionField() }).exactOptional(),
  }),
);
export type HoldRecord = z.infer<ReturnType<typeof holdRecordSchema>>;

/** A `mark` record lists the objects that a later run of garbage collection will delete. */
export const markRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('mark'),
    cluster: clusterField(),
    markedAt: timeField(),
    /** The object keys, relative to the cluster's folder. */
    keys: z.array(keyField()).min(1).max(MARK_KEYS_MAX),
    /** The object keys in `keys` that the store refused to delete, and the time of the last attempt. */
    refused: z
      .array(z.object({ key: keyField(), at: timeField(), times: countField() }))
      .max(MARK_KEYS_MAX)
      .exactOptional(),
  }),
);
export type MarkRecord = z.infer<ReturnType<typeof markRecordSchema>>;

const PIN = recordKind('pin', pinRecordSchema);
const HOLD = recordKind('hold', holdRecordSchema);
const MARK = recordKind('mark', markRecordSchema);

export function encodePin(record: PinRecord): Buffer {
  return encodeDocument(PIN, record);
}

/** @throws EtcdOpsError MANIFEST_DAMAGED, which names the failed check. The other decoders throw the same error. */
export function decodePin(bytes: Uint8Array): PinRecord {
  return decodeDocument(PIN, bytes);
}

export function encodeHold(record: HoldRecord): Buffer {
  return encodeDocument(HOLD, record);
}

export function decodeHold(bytes: Uint8Array): HoldRecord {
  return decodeDocument(HOLD, bytes);
}

export function encodeMark(record: MarkRecord): Buffer {
  return encodeDocument(MARK, record);
}

export function decodeMark(bytes: Uint8Array): MarkRecord {
  return decodeDocument(MARK, bytes);
}
