import { isEtcdOpsError, orError } from '../base/errors.ts';
import { fetchAll, prefetch } from '../base/prefetch.ts';
import { isUnavailable } from '../base/unavailable-object.ts';
import type { ObjectInfo, ObjectStore } from '../storage/common/object-store.ts';
import { DOCUMENT_BYTES_MAX, LaterFormatError } from '../base/checked-json.ts';
import { ENDED_RECORD, isEndedRecord } from './end-record.ts';
import { clusterPrefix, parseObjectKey } from './keys/object-key.ts';
import type { RetentionRecordKind } from './keys/retention-key.ts';
import { inPresentFolder } from './renamed-folder.ts';
import {
  decodeHold,
  decodeMark,
  decodePin,
  type HoldRecord,
  type MarkRecord,
  type PinRecord,
} from './retention-records.ts';
import { unusableRecord, type DamagedEntry } from './unusable-record.ts';

export interface StoredRecord<T> {
  key: string;
  /** When the record was last written, by the store's clock. */
  modifiedAtMs: number;
  record: T;
}

/** The records that control garbage collection. */
export interface RetentionRecords {
  pins: StoredRecord<PinRecord>[];
  holds: StoredRecord<HoldRecord>[];
  marks: StoredRecord<MarkRecord>[];
  /** Records that cannot be read. For an unreadable pin, it is unknown which revision it keeps. */
  damaged: (DamagedEntry & { kind: RetentionRecordKind; modifiedAtMs: number; isOfLaterFormat?: true })[];
  /** Records that no longer apply, but that an object lock still prevents from being deleted (see `endRecord`). */
  ended?: ObjectInfo[];
}

type Cancellable = { signal?: AbortSignal | undefined };

/**
 * Reads the records that control garbage collection: pins, holds and marks. Each kind is listed separately, which avoids listing all
 * objects of a large repository. If `kinds` is given, only those kinds are read.
 */
export async function readRetentionRecords(
  store: ObjectStore,
  cluster: string,
  { kinds = ['pin', 'hold', 'mark'], ...options }: Cancellable & { kinds?: readonly RetentionRecordKind[] } = {},
): Promise<RetentionRecords> {
  const list = (kind: string, signal: AbortSignal): Promise<ObjectInfo[]> =>
    Array.fromAsync(store.list(`${clusterPrefix(cluster)}${kind}/`, { signal }));
  return await readListedRecords(store, (await fetchAll(kinds, list, options)).flat(), options);
}

/** Reads the records of garbage collection that a listing has found. Records that were deleted since the listing are skipped. */
export async function readListedRecords(
  store: ObjectStore,
  listed: readonly ObjectInfo[],
  options: Cancellable = {},
): Promise<RetentionRecords> {
  const records: RetentionRecords = { pins: [], holds: [], marks: [], damaged: [] };
  const wanted = listed.flatMap((info) => {
    const kind = parseObjectKey(info.key)?.kind;
    return kind === 'pin' || kind === 'hold' || kind === 'mark' ? [{ info, kind }] : [];
  });
  const read = async ({ info, kind }: (typeof wanted)[number], signal: AbortSignal) => {
    // A locked record that no longer applies is overwritten with a short placeholder. Recognise placeholders by their size instead of
    // reading them, because an Azure container with object locks keeps thousands. Pins are the exception. They are always read, so that a
    // damaged pin that happens to have this size is not ignored.
    const isPlaceholder = kind !== 'pin' && isEndedRecord(info);
    const get = (): Promise<Buffer> => store.get(info.key, { bytesMax: DOCUMENT_BYTES_MAX, signal });
    return { info, kind, bytes: isPlaceholder ? ENDED_RECORD : await orError(get) };
  };
  for await (const { info, kind, bytes } of prefetch(wanted, read, { signal: options.signal })) {
    const { key, modifiedAtMs } = info;
    try {
      // `read` returns its error as a value, so that it is handled below together with decoding errors.
      if (bytes instanceof Error) throw bytes;
      if (bytes.equals(ENDED_RECORD)) {
        (records.ended ??= []).push(info);
        continue;
      }
      const found = { key, modifiedAtMs };
      // `inPresentFolder` updates the cluster name and the keys in a record if the repository's folder was renamed.
      if (kind === 'pin') records.pins.push({ ...found, record: inPresentFolder(key, decodePin(bytes)) });
      if (kind === 'hold') records.holds.push({ ...found, record: inPresentFolder(key, decodeHold(bytes)) });
      if (kind === 'mark') records.marks.push({ ...found, record: inPresentFolder(key, decodeMark(bytes)) });
    } catch (error) {
      // The record was deleted since the listing.
      if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) continue;
      // The store refuses to return this record. For holds and marks, throw the error. If such a record were reported as unreadable,
      // garbage collection would delete it. For a pin, only report the problem, because pins live long enough to be moved to archive
      // storage.
      if (kind !== 'pin' && isUnavailable(error)) throw error;
      records.damaged.push({
        ...unusableRecord(key, error),
        kind,
        modifiedAtMs,
        ...(error instanceof LaterFormatError && { isOfLaterFormat: true }),
      });
    }
  }
  return records;
}

/** Returns the full object keys, including the cluster's folder, that a garbage collection mark lists for deletion. */
export function markedKeys({ record }: StoredRecord<MarkRecord>): string[] {
  const prefix = clusterPrefix(record.cluster);
  return record.keys.map((key) => `${prefix}${key}`);
}
