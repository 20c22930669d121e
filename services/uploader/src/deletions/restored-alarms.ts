import { deletionWatches, deletionWatchKey, type Bus } from '@etcd-ops/bus';
import { EtcdOpsError, historyOfFile, recordUndone, type ObjectStore } from '@etcd-ops/core';
import { hashOfKey } from '@etcd-ops/undo/deletions';
import type { TrackedAlarm } from './accident.ts';
import { endedSince, withKeysBack } from './end-alarms.ts';

/** A save fails if a delta task has updated the same NATS document. */
const SAVE_ATTEMPTS_MAX = 5;

export interface RestoredFull {
  cluster: string;
  timeline: number;
  /** The revision at which the last restore of etcd within this timeline began, or 0 if there was no such restore. */
  restoredAt: number;
  /** The path of the uncompressed and unencrypted snapshot file. */
  path: string;
  atMs: number;
}

export interface RestoredContext {
  bus: Bus;
  store: ObjectStore;
  signal: AbortSignal;
}

/**
 * Resolves the deletion alarms whose keys came back through a restore of the cluster. A restore begins a new timeline or bumps the
 * revision, and brings keys back without any watch event. This function therefore takes the alarms from before the restore, and searches a
 * full snapshot for their deleted keys.
 *
 * An alarm's field `awaited` has the hashes of its deleted keys. An alarm is open as long as it has no `backAt`.
 */
export async function endRestoredAlarms(
  { cluster, timeline, restoredAt, path, atMs }: RestoredFull,
  { bus, store, signal }: RestoredContext,
): Promise<void> {
  const [documents, key] = [deletionWatches(bus), deletionWatchKey(cluster)];
  const isOpenFromBeforeRestore = ({ alarm }: TrackedAlarm): boolean =>
    alarm.backAt === undefined &&
    (alarm.timeline < timeline || (alarm.timeline === timeline && alarm.revision < restoredAt));
  const openAlarms = (await documents.get(key))?.value.alarms.filter(isOpenFromBeforeRestore) ?? [];
  if (openAlarms.length === 0) return;
  const liveHashes = await findLiveKeys(new Set(openAlarms.flatMap(({ awaited }) => awaited)), path, signal);
  const withRestoredKeys = (one: TrackedAlarm): TrackedAlarm =>
    isOpenFromBeforeRestore(one) ? withKeysBack(one, (hash) => liveHashes.has(hash), atMs) : one;
  for (let writes = 0; writes < SAVE_ATTEMPTS_MAX; writes++) {
    const stored = await documents.get(key);
    if (stored === undefined) return;
    const watch = { ...stored.value, alarms: stored.value.alarms.map(withRestoredKeys) };
    // The update returns no revision after a conflict.
    if ((await documents.update(key, watch, stored.revision)) === undefined) continue;
    return await recordUndone(store, { cluster, deletions: endedSince(stored.value.alarms, watch.alarms), signal });
  }
  throw new EtcdOpsError('BUS_FAILED', {
    message: `Could not update ${key} in NATS, because a delta task changed that entry during each of ${SAVE_ATTEMPTS_MAX} attempts`,
  });
}

/** Returns the given key hashes (see `hashOfKey`) whose keys exist at the last revision of a snapshot. */
async function findLiveKeys(hashes: ReadonlySet<string>, path: string, signal: AbortSignal): Promise<Set<string>> {
  const live = new Set<string>();
  const isSelected = (key: string): boolean => hashes.has(hashOfKey(key));
  for await (const { key, put } of historyOfFile(path, { range: {}, isSelected, signal })) {
    // The rows come in order, so a key's last row decides whether it exists.
    live[put === undefined ? 'delete' : 'add'](hashOfKey(key.toString('latin1')));
  }
  return live;
}
