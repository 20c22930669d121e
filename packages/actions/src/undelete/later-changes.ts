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

/**
 * Reads the changes to some keys after the revision being restored, oldest first. They come from the backups, and then from the cluster's
 * own history.
 */
export async function readLaterChanges(
  saved: SavedKeys,
  { keys, onChange, isDone = () => false }: ChangeReader,
  { backups, cluster, signal }: SearchContext,
): Promise<void> {
  const repository = await backups.repository(false);
  if (repository === undefined) return;
  const names = keys.toSorted();
  const range = { from: Buffer.from(names[0]!, 'latin1'), to: keyAfter(Buffer.from(names.at(-1)!, 'latin1')) };
  // Each key is restored from the revision before its own deletion, so reading starts at the oldest of these revisions.
  const since = Math.min(saved.moment.facts.revision, ...(saved.deletions ?? []).map(({ revision }) => revision));
  const { store, inventory, identities } = repository;
  const { timeline } = saved.moment.facts;
  await using newest = new BackupHistory(store, inventory, { identities, signal });
  await using ofSaved = new BackupHistory(store, inventory, { timeline, identities, signal });
  const history = newest.timelineOf(since) === ofSaved.timelineOf(since) ? newest : ofSaved;
  for (const segment of history.segments().toReversed()) {
    if (segment.to > since && !isDone()) await segment.changes(range, onChange);
  }
  const head = history === newest && !isDone() ? await cluster?.head() : undefined;
  if (head === undefined || head.revision <= history.newest) return;
  if (!clusterIdsOf(repository, timeline).includes(head.clusterId)) return;
  await (await cluster!.history(history.newest, head.revision, range))?.changes(range, onChange);
}
