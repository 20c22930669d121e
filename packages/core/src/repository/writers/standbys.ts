import { z } from 'zod';
import { encodeDocument, recordKind } from '../../base/checked-json.ts';
import { countField, idField, textField, timeField } from '../../base/document-fields.ts';
import { lazily } from '../../base/lazily.ts';
import type { ObjectInfo, ObjectStore } from '../../storage/common/object-store.ts';
import { ENDED_RECORD, endRecord } from '../end-record.ts';
import type { Inventory } from '../inventory.ts';
import { currentOf, positionField, rewriteRecord, type RecordPosition } from '../rewritten-record.ts';
import { readSideRecords, type StoredRecord } from './read-side-records.ts';
import { readWriters } from './read-writers.ts';
import { standbyKeyOf } from './writer-record.ts';

/** The record by which a daemon with --standby shows the other hosts that it is running, whether or not it is the active daemon. */
const standbySchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('standby'),
    host: textField(),
    position: positionField(),
    /** The id of the etcd member at the first endpoint in the daemon's configuration. */
    member: idField(),
    ttlMs: countField(),
    /** The revision that etcd last reported to this standby. It is recorded only if etcd or the active daemon has stopped responding. */
    seen: z.object({ clusterId: idField(), revision: countField(), at: timeField() }).exactOptional(),
    /** True if the daemon runs, its member responds and its disk has enough free space. Versions up to 0.8 do not write this field. */
    canCapture: z.boolean().exactOptional(),
    /** True if the free space on the daemon's disk has fallen below the reserved amount. */
    isInReserve: z.boolean().exactOptional(),
    /** A digest for each group of settings that all hosts should share. Versions up to 0.7 write none. */
    settings: z.record(z.string(), z.string()).exactOptional(),
  }),
);
export type StandbyRecord = z.infer<ReturnType<typeof standbySchema>>;

const KIND = recordKind('standby record', standbySchema);

const HOUR_MS = 3_600_000;

/** A standby record has the key of a writer record, with an ID that is derived from the host's name and the generation. */
function standbyKey(cluster: string, host: string, generation = 0): string {
  return standbyKeyOf(cluster, generation === 0 ? host : `${host}/${generation}`);
}

/** Writes a standby record, whose `position` must be that of the record that it replaces. Returns the new position. */
export async function renewStandby(
  store: ObjectStore,
  cluster: string,
  record: StandbyRecord,
  signal: AbortSignal,
): Promise<RecordPosition> {
  return await rewriteRecord(store, {
    position: record.position,
    keyOf: (generation) => standbyKey(cluster, record.host, generation),
    encode: (position) => encodeDocument(KIND, { ...record, position }),
    signal,
  });
}

export async function retireStandby(store: ObjectStore, cluster: string, host: string): Promise<void> {
  for (const { key, record } of await readStandbyKeys(store, cluster, {})) {
    if (record.host === host) await endRecord(store, key);
  }
}

/** Tests the permission to write a writer record. Readers ignore the test object, so it does no harm if it cannot be deleted. */
export async function probeWriting(store: ObjectStore, cluster: string, signal: AbortSignal): Promise<void> {
  // No real host has an empty name. Each hour has its own key, so that no key reaches a store's limit of versions.
  const key = standbyKey(cluster, '', Math.floor(Date.now() / HOUR_MS));
  await store.put(key, ENDED_RECORD, { signal });
  await store.delete([key]).catch(() => undefined);
}

type ReadOptions = { listed?: readonly ObjectInfo[]; signal?: AbortSignal | undefined };

/** Reads the current record of each standby daemon, and skips those that were deleted or are damaged. */
export async function readStandbys(
  store: ObjectStore,
  cluster: string,
  options: ReadOptions = {},
): Promise<(StandbyRecord & { modifiedAtMs: number })[]> {
  const stored = await readStandbyKeys(store, cluster, options);
  const records = stored.map(({ record, modifiedAtMs }) => ({ ...record, modifiedAtMs }));
  const generationOf = ({ position }: StandbyRecord): number => position?.generation ?? 0;
  return [...Map.groupBy(records, ({ host }) => host).values()].map((ofHost) =>
    currentOf(ofHost, (left, right) => generationOf(left) - generationOf(right))!,
  );
}

/** Reads the standby records under all their keys. It skips a record that is not stored under a key of its own host. */
async function readStandbyKeys(
  store: ObjectStore,
  cluster: string,
  options: ReadOptions,
): Promise<StoredRecord<StandbyRecord>[]> {
  const stored = await readSideRecords(store, cluster, KIND, options);
  return stored.filter(({ key, record }) => key === standbyKey(cluster, record.host, record.position?.generation));
}

export interface Standbys {
  /** The record of the host with the active daemon. */
  active?: StandbyRecord | undefined;
  waiting: StandbyRecord[];
  /**
   * The hosts whose records had already expired when the active daemon last renewed its writer record. Both times come from the store's
   * clock, so the clocks of the hosts do not matter.
   */
  dead: string[];
}

/** Groups the daemons with --standby by their state. A host whose member has left the cluster is not reported as dead. */
export async function findStandbys(
  store: ObjectStore,
  { cluster, writers = [], standbys: listed = [] }: Inventory,
  signal?: AbortSignal,
): Promise<Standbys> {
  const newest = writers.toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs).at(-1);
  if (newest === undefined || listed.length === 0) return { waiting: [], dead: [] };
  const [records, [writer]] = await Promise.all([
    readStandbys(store, cluster, { listed, signal }),
    readWriters(store, cluster, [newest], { signal }),
  ]);
  const { host: activeHost, members } = writer?.record ?? {};
  const { live = [], expired = [] } = Object.groupBy(records, ({ modifiedAtMs, ttlMs }) =>
    modifiedAtMs + ttlMs < newest.modifiedAtMs ? 'expired' : 'live',
  );
  return {
    active: live.find(({ host }) => host === activeHost),
    waiting: live.filter(({ host }) => host !== activeHost),
    dead: expired
      // If the member list is unknown, the host counts as a member.
      .filter(({ host, member }) => host !== activeHost && members?.some(({ id }) => id === member) !== false)
      .map(({ host }) => host),
  };
}
