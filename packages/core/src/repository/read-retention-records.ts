import { describeError, isEtcdOpsError } from '../base/errors.ts';
import type { ObjectInfo, ObjectStore } from '../storage/common/object-store.ts';
import { DOCUMENT_BYTES_MAX } from '../base/checked-json.ts';
import { ENDED_RECORD } from './end-record.ts';
import { clusterPrefix, parseObjectKey } from './object-key.ts';
import type { RetentionRecordKind } from './retention-key.ts';
import { inPresentFolder } from './renamed-folder.ts';
import {
  decodeHold,
  decodeMark,
  decodePin,
  type HoldRecord,
  type MarkRecord,
  type PinRecord,
} from './retention-records.ts';

export interface StoredRecord<T> {
  key: string;
  /** By the store's clock. */
  modifiedAtMs: number;
  record: T;
}

/**
 * The records that steer garbage collection. A pin keeps a revision restorable, a hold protects objects while they are read, and a mark
 * lists objects that are about to be deleted.
 */
export interface RetentionRecords {
  pins: StoredRecord<PinRecord>[];
  holds: StoredRecord<HoldRecord>[];
  marks: StoredRecord<MarkRecord>[];
  /** Records that cannot be read: for a pin it is then unknown what it keeps. */
  damaged: { key: string; kind: RetentionRecordKind; reason: string; modifiedAtMs: number }[];
  /** Records that have ended, and that the store could not delete yet (see `endRecord`). */
  ended?: ObjectInfo[];
}

type Reading = { signal?: AbortSignal | undefined };

/** Lists each kind separately, which avoids listing all objects of a large repository. */
export async function readRetentionRecords(
  store: ObjectStore,
  cluster: string,
  options: Reading = {},
): Promise<RetentionRecords> {
  const found: ObjectInfo[] = [];
  for (const kind of ['pin', 'hold', 'mark'] satisfies RetentionRecordKind[]) {
    const listed = store.list(`${clusterPrefix(cluster)}${kind}/`, withSignal(options));
    for await (const info of listed) found.push(info);
  }
  return await readListedRecords(store, found, options);
}

/** Reads listed records; skips those that were removed meanwhile. */
export async function readListedRecords(
  store: ObjectStore,
  listed: readonly ObjectInfo[],
  options: Reading = {},
): Promise<RetentionRecords> {
  const records: RetentionRecords = { pins: [], holds: [], marks: [], damaged: [] };
  for (const info of listed) {
    const { key, modifiedAtMs } = info;
    const kind = parseObjectKey(key)?.kind;
    if (kind !== 'pin' && kind !== 'hold' && kind !== 'mark') continue;
    try {
      // A locked container keeps thousands of ended holds. A pin is always read, because it must not be lost to a damage of that size.
      const isEnded = kind !== 'pin' && info.bytes === ENDED_RECORD.length;
      const bytes = isEnded
        ? ENDED_RECORD
        : await store.get(key, { bytesMax: DOCUMENT_BYTES_MAX, ...withSignal(options) });
      if (bytes.equals(ENDED_RECORD)) {
        (records.ended ??= []).push(info);
        continue;
      }
      const found = { key, modifiedAtMs };
      if (kind === 'pin') records.pins.push({ ...found, record: inPresentFolder(key, decodePin(bytes)) });
      if (kind === 'hold') records.holds.push({ ...found, record: inPresentFolder(key, decodeHold(bytes)) });
      if (kind === 'mark') records.marks.push({ ...found, record: inPresentFolder(key, decodeMark(bytes)) });
    } catch (error) {
      if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) continue;
      if (!isEtcdOpsError(error, 'MANIFEST_DAMAGED') && !isEtcdOpsError(error, 'LIMIT_EXCEEDED')) throw error;
      records.damaged.push({ key, kind, reason: describeError(error), modifiedAtMs });
    }
  }
  return records;
}

/** The full keys of the objects in a mark. */
export function markedKeys({ record }: StoredRecord<MarkRecord>): string[] {
  const prefix = clusterPrefix(record.cluster);
  return record.keys.map((key) => `${prefix}${key}`);
}

function withSignal({ signal }: Reading): { signal?: AbortSignal } {
  return signal === undefined ? {} : { signal };
}
