import { keyAfter, type KeyRange } from '@etcd-ops/core';
import { BackupHistory, type HistorySegment } from '@etcd-ops/kubernetes/deletions';
import { endingOf, hasEnding, openValue, type DecodedKey, type Ending } from '@etcd-ops/kubernetes/undelete';
import type { SavedKeys } from './read-saved-keys.ts';
import type { SearchContext } from './search-deletions.ts';
import { clusterIdsOf } from './undelete-backups.ts';

/**
 * Notes what became of Jobs, pods and volumes between their saved version and their removal. Neither the moment nor the present shows that a
 * Job has finished since, or that a provisioner has erased a disk. The history is read only if such an object is missing.
 */
export async function withEndings(saved: SavedKeys, context: SearchContext): Promise<SavedKeys> {
  const { backups, cluster, encryption, signal } = context;
  const candidates = saved.keys.filter(hasEnding);
  if (candidates.length === 0) return saved;
  const live = await cluster?.store.read(candidates.map(({ key }) => key));
  const missing = new Map(candidates.map((one) => [one.key.toString('latin1'), one]));
  for (const name of live?.keys() ?? []) missing.delete(name);
  if (missing.size === 0) return saved;

  const names = [...missing.keys()].toSorted();
  const range = { from: Buffer.from(names[0]!, 'latin1'), to: keyAfter(Buffer.from(names.at(-1)!, 'latin1')) };
  // Each key comes from the moment before its own deletion.
  const since = Math.min(saved.moment.facts.revision, ...(saved.deletions ?? []).map(({ revision }) => revision));
  const endings = new Map<string, Ending | undefined>();
  const removed = new Set<string>();
  const read = async (segment: HistorySegment | undefined, keys: KeyRange): Promise<void> => {
    await segment?.changes(keys, ({ key, revision, isTombstone, put }) => {
      const one = missing.get(key);
      if (one === undefined || revision <= one.modRevision || removed.has(key)) return;
      if (isTombstone) return void removed.add(key);
      endings.set(key, endingOf(one, openValue(key, Buffer.from(put().value), encryption).stored, endings.get(key)));
    });
  };
  const repository = await backups.repository(false);
  if (repository !== undefined) {
    const { store, inventory, identities } = repository;
    const { timeline } = saved.moment.facts;
    await using newest = new BackupHistory(store, inventory, { identities, signal });
    await using own = new BackupHistory(store, inventory, { timeline, identities, signal });
    const history = newest.timelineOf(since) === own.timelineOf(since) ? newest : own;
    for (const segment of history.segments().toReversed()) {
      if (segment.to > since && removed.size < missing.size) await read(segment, range);
    }
    const head = removed.size < missing.size && history === newest ? await cluster?.head() : undefined;
    if (
      head !== undefined &&
      head.revision > history.newest &&
      clusterIdsOf(repository, timeline).includes(head.clusterId)
    ) {
      await read(await cluster!.history(history.newest, head.revision, range), range);
    }
  }
  const noted = (one: DecodedKey): DecodedKey => {
    const name = one.key.toString('latin1');
    const object = missing.get(name);
    if (object === undefined) return one;
    return { ...object, ending: endings.has(name) ? endings.get(name) : endingOf(object, object.stored, undefined) };
  };
  return { ...saved, keys: saved.keys.map(noted) };
}
