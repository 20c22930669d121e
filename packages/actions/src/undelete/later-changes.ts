import { keyAfter } from '@etcd-ops/core';
import { BackupHistory, type HistorySegment } from '@etcd-ops/undo/deletions';
import type { SavedKeys } from './read-saved-keys.ts';
import type { SearchContext } from './search-deletions.ts';
import { clusterIdsOf } from './undelete-backups.ts';

interface ChangeReader {
  /** The keys whose changes are read, as latin1 text. `onChange` is also called for other keys that sort between them. */
  keys: readonly string[];
  /** Called for each change. It may also be called for changes before the revision at which the keys were read. */
  onChange: Parameters<HistorySegment['changes']>[1];
  isDone?: () => boolean;
}

/** Reads the changes to some keys after the restored revision, oldest first: from the backups, and then from the cluster's history. */
export async function readLaterChanges(
  saved: SavedKeys,
  { keys, onChange, isDone = () => false }: ChangeReader,
  { backups, cluster, signal }: SearchContext,
): Promise<void> {
  const repository = await backups.repository(false);
  if (repository === undefined) return;
  const sortedKeys = keys.toSorted();
  const range = {
    from: Buffer.from(sortedKeys[0]!, 'latin1'),
    to: keyAfter(Buffer.from(sortedKeys.at(-1)!, 'latin1')),
  };
  // Each key is restored from the revision before its own deletion, so reading starts at the oldest of these revisions.
  const since = Math.min(saved.moment.facts.revision, ...(saved.deletions ?? []).map(({ revision }) => revision));
  const { store, inventory, identities } = repository;
  const { timeline } = saved.moment.facts;
  await using ofNewestTimeline = new BackupHistory(store, inventory, { identities, signal });
  await using ofSavedTimeline = new BackupHistory(store, inventory, { timeline, identities, signal });
  // Follow the newest timeline if it descends from the restored revision. Only then does the cluster's history continue the backups.
  const history =
    ofNewestTimeline.timelineOf(since) === ofSavedTimeline.timelineOf(since) ? ofNewestTimeline : ofSavedTimeline;
  // `segments()` lists the newest segment first.
  for (const segment of history.segments().toReversed()) {
    if (segment.to > since && !isDone()) await segment.changes(range, onChange);
  }
  const head = history === ofNewestTimeline && !isDone() ? await cluster?.head() : undefined;
  if (head === undefined || head.revision <= history.newest) return;
  // The history of another cluster says nothing about these keys.
  if (!clusterIdsOf(repository, timeline).includes(head.clusterId)) return;
  await (await cluster!.history(history.newest, head.revision, range))?.changes(range, onChange);
}
