import { pidNamespaceId, processState } from '../../base/process-start.ts';
import type { ObjectInfo, ObjectStore } from '../../storage/common/object-store.ts';
import { DOCUMENT_BYTES_MAX } from '../../base/checked-json.ts';
import { deleteUnlessLocked, isEndedRecord } from '../end-record.ts';
import { currentOf, rewriteRecord } from '../rewritten-record.ts';
import { isNoRecord } from '../unusable-record.ts';
import { readFence, type FenceRecord } from './fence-record.ts';
import {
  compareWriterKeys,
  decodeWriter,
  encodeWriter,
  isKeyOfWriter,
  isStandbyKey,
  parseWriterKey,
  writerKey,
  writerOfKey,
  writerPrefix,
  type WriterRecord,
} from './writer-record.ts';

/**
 * The listing entry of a writer record, which is renewed regularly with the state `claims` (about to start), `writes` or `ended`. Its key
 * changes over time, so use `isKeyOfWriter` to find out whose record it is.
 */
export type ListedWriter = ObjectInfo;

export interface WriterEntry extends ListedWriter {
  writer: string;
  record: WriterRecord;
  /** Set if the daemon that wrote this record has fenced the local daemon. The local daemon then treats the record as never expiring. */
  fence?: FenceRecord;
}

type Cancellable = { signal?: AbortSignal | undefined };
type OwnWriter = { cluster: string; writer: string } & Cancellable;

/** Lists the current record of each writer of a cluster with one request. */
export async function listWriters(
  store: ObjectStore,
  cluster: string,
  { signal }: Cancellable = {},
): Promise<ListedWriter[]> {
  const listed = await Array.fromAsync(store.list(writerPrefix(cluster), signal && { signal }));
  return currentWriters(listed.filter(({ key }) => parseWriterKey(key) !== undefined));
}

/** Returns one entry for each writer in a listing of the folder `writer`. It leaves out standbys, and keys from which a record has moved. */
export function currentWriters(listed: readonly ObjectInfo[]): ListedWriter[] {
  const records = listed.filter((info) => !isStandbyKey(info.key) && !isEndedRecord(info));
  return [...Map.groupBy(records, ({ key }) => writerOfKey(key)).values()].map((keys) =>
    currentOf(keys, (left, right) => compareWriterKeys(left.key, right.key))!,
  );
}

/**
 * Reads the listed writer records, and follows those that have moved since the listing. Records that were deleted in the meantime, are
 * damaged, or were copied from another cluster's folder are skipped, because they do not indicate a running daemon.
 */
export async function readWriters(
  store: ObjectStore,
  cluster: string,
  listed: readonly ListedWriter[],
  { signal }: Cancellable = {},
): Promise<WriterEntry[]> {
  const readListed = async (info: ListedWriter): Promise<WriterEntry | undefined> => {
    try {
      const record = decodeWriter(
        await store.get(info.key, { bytesMax: DOCUMENT_BYTES_MAX, ...(signal && { signal }) }),
      );
      const isInPlace = record.cluster === cluster && writerKey(record) === info.key;
      return isInPlace ? { ...info, writer: record.writer, record } : undefined;
    } catch (error) {
      if (isNoRecord(error)) return undefined;
      throw error;
    }
  };
  let relisting: Promise<ListedWriter[]> | undefined;
  const readMoved = async ({ key }: ListedWriter): Promise<WriterEntry | undefined> => {
    const current = await (relisting ??= listWriters(store, cluster, { signal }));
    const moved = current.find((info) => info.key !== key && writerOfKey(info.key) === writerOfKey(key));
    return moved && (await readListed(moved));
  };
  const entries = await Promise.all(listed.map(async (info) => (await readListed(info)) ?? (await readMoved(info))));
  return entries.filter((entry) => entry !== undefined);
}

/** Finds and reads the record of one writer. @throws EtcdOpsError STORE_..., CANCELLED. */
export async function readWriter(store: ObjectStore, own: OwnWriter): Promise<WriterEntry | undefined> {
  const listed = (await listWriters(store, own.cluster, own)).filter(({ key }) => isKeyOfWriter(key, own.writer));
  return (await readWriters(store, own.cluster, listed, own))[0];
}

/**
 * Writes a writer record, whose `position` must be that of the record that it replaces. Returns the record with its new position.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function putWriter(
  store: ObjectStore,
  record: WriterRecord,
  { signal }: Cancellable = {},
): Promise<WriterRecord> {
  const position = await rewriteRecord(store, {
    position: record.position,
    keyOf: (generation) => writerKey({ ...record, position: { generation, versions: 0 } }),
    encode: (next) => encodeWriter({ ...record, position: next }),
    signal,
  });
  return { ...record, position };
}

/** Returns whether the daemon of a record may still be running. Like `modifiedAtMs`, `nowMs` must be by the store's clock. */
export function isLiveWriter({ record, modifiedAtMs }: WriterEntry, nowMs: number): boolean {
  return (
    record.state !== 'ended' && nowMs - modifiedAtMs <= record.ttlMs && processState(record.process ?? {}) !== 'dead'
  );
}

/**
 * Returns how long etcd had been unreachable when a daemon last renewed its writer record. Records from etcd-ops 0.6 and earlier do not
 * store this duration. For those, it is computed from a time by the host's clock and a time by the store's clock.
 */
export function etcdSilentMs({ record, modifiedAtMs }: WriterEntry): number {
  return record.silentMs ?? modifiedAtMs - Date.parse(record.seenAt);
}

/** The number of times that a daemon renews its record within the record's TTL. */
const RENEWALS = 3;
const RENEWAL_GRACE_MS = 5_000;

/** Returns the interval at which a running daemon renews this record. It is longer in a large fleet. */
export function renewalMs({ ttlMs }: WriterRecord): number {
  return ttlMs / RENEWALS;
}

/** Returns the time by which a running daemon should have renewed this record. */
export function renewalDueMs({ record, modifiedAtMs }: Pick<WriterEntry, 'record' | 'modifiedAtMs'>): number {
  return modifiedAtMs + renewalMs(record) + RENEWAL_GRACE_MS;
}

const UPLOAD_MS = 10_000;

/** Returns the time within which a healthy daemon uploads a change. */
export function storingMs(deltaPeriodMs: number): number {
  return deltaPeriodMs + UPLOAD_MS;
}

/**
 * Returns whether a daemon that stopped cleanly may just be restarting. The result is false if the daemon ran on this machine and its
 * process is known to have exited. `isLiveWriter` makes the same exception for a crashed daemon whose lease has not expired yet.
 */
export function mayReturn({ record, modifiedAtMs }: WriterEntry, nowMs: number): boolean {
  const { state, graceMs = 0, process } = record;
  return state === 'ended' && nowMs - modifiedAtMs < graceMs && processState(process ?? {}) !== 'dead';
}

/**
 * Returns whether another daemon certainly backs up the same running cluster, because it runs on this machine and uses the same endpoint.
 * For daemons on other machines, the data must be compared (`Kinship`), because two networks may use the same private addresses, and two
 * clusters may have the same IDs.
 */
export function isAtSameAddress({ record }: WriterEntry, own: Pick<WriterRecord, 'clusterId' | 'endpoints'>): boolean {
  const { process, clusterId, endpoints } = record;
  const isHere = process !== undefined && process.place !== '' && process.place === pidNamespaceId();
  return isHere && clusterId === own.clusterId && endpoints.some((endpoint) => own.endpoints.includes(endpoint));
}

/** Changes this process's writer record from `writes` to `ended`. The watcher normally does this, but a one-off backup runs none. */
export async function endWriter(store: ObjectStore, own: OwnWriter): Promise<void> {
  await changeWriter(store, own, (record) => (record.state === 'writes' ? { ...record, state: 'ended' } : undefined));
}

/** Updates a writer record to show that the cluster's suspended backups have now been removed from the configuration for good. */
export async function endSuspension(store: ObjectStore, own: OwnWriter): Promise<void> {
  await changeWriter(store, own, ({ isSuspended, ...record }) =>
    isSuspended ? { ...record, state: 'ended' } : undefined,
  );
}

/** Rewrites a writer record. Nothing is written if it is missing, or if `change` returns undefined. */
async function changeWriter(
  store: ObjectStore,
  own: OwnWriter,
  change: (record: WriterRecord) => WriterRecord | undefined,
): Promise<void> {
  const entry = await readWriter(store, own);
  const changed = entry && change(entry.record);
  if (changed !== undefined) await putWriter(store, changed, own);
}

/**
 * Returns the writer record of the daemon that wrote the newest timeline. That is not always the most recently modified record, because a
 * daemon that is refused access to the repository rewrites its own record.
 */
export function lastWriter(entries: readonly WriterEntry[]): WriterEntry | undefined {
  return entries
    .filter(({ record }) => record.state !== 'claims')
    .toSorted((left, right) => left.record.timeline - right.record.timeline || left.modifiedAtMs - right.modifiedAtMs)
    .at(-1);
}

/** Returns the daemons that keep this one (`own`) from writing: those in `live`, plus the last active one if this one is fenced. */
export async function withFencingWriter(
  store: ObjectStore,
  own: OwnWriter,
  { all, live }: { all: readonly WriterEntry[]; live: WriterEntry[] },
): Promise<WriterEntry[]> {
  const last = lastWriter(all);
  const fence = last && (await readFence(store, own));
  return last && fence ? [{ ...last, fence }, ...live.filter((entry) => entry !== last)] : live;
}

/**
 * Looks for other active daemons, if the caller's own daemon or fleet (`writer`) has no valid writer record. It is used by services that
 * only occasionally upload or delete objects, and that rely on the watcher to renew the lease. If `returning` is set, daemons that may
 * just be restarting are included.
 */
export async function otherWriters(
  store: ObjectStore,
  options: {
    cluster: string;
    writer: string;
    nowMs: number;
    listed?: readonly ListedWriter[] | undefined;
    returning?: boolean;
  } & Cancellable,
): Promise<WriterEntry[]> {
  const { cluster, writer, nowMs, returning = false, signal } = options;
  const listed = options.listed ?? (await listWriters(store, cluster, { signal }));
  if (listed.every(({ key }) => isKeyOfWriter(key, writer))) return [];
  // Estimate the store's time from this host's clock or the store's newest timestamp, whichever is later.
  const storeNowMs = Math.max(nowMs, ...listed.map(({ modifiedAtMs }) => modifiedAtMs));
  const entries = await readWriters(store, cluster, listed, { signal });
  const live = entries.filter(
    (entry) =>
      (entry.record.state === 'writes' && isLiveWriter(entry, storeNowMs)) ||
      (returning && mayReturn(entry, storeNowMs)),
  );
  // The caller's own daemon is the writer, so no other stands in its way.
  if (live.some((one) => one.writer === writer && one.record.state === 'writes')) return [];
  const isOther = (one: WriterEntry): boolean => one.writer !== writer;
  return await withFencingWriter(store, options, { all: entries.filter(isOther), live: live.filter(isOther) });
}

/** This many writer records are kept regardless of their age. `ensure` uses them to find out which cluster a timeline belongs to. */
const RECORDS_KEPT = 16;
const RECORD_AGE_MS_MAX = 7 * 86_400_000;

/** Deletes the records of daemons that stopped long ago, except for the newest few. */
export async function removeOldWriters(
  store: ObjectStore,
  listed: readonly ListedWriter[],
  nowMs: number,
): Promise<number> {
  const old = listed
    .toSorted((left, right) => right.modifiedAtMs - left.modifiedAtMs)
    .slice(RECORDS_KEPT)
    .filter(({ modifiedAtMs }) => nowMs - modifiedAtMs > RECORD_AGE_MS_MAX);
  await deleteUnlessLocked(
    store,
    old.map(({ key }) => key),
    nowMs,
  );
  return old.length;
}
