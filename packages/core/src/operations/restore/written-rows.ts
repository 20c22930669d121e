import { open } from 'node:fs/promises';
import { isSyncedBehind, SyncBehind } from '../../file-io/sync-behind.ts';
import type { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import type { RightEdge } from '../../formats/bolt/right-edge.ts';
import { encodeRevisionKey } from '../../formats/rows/revision.ts';
import { endsEarly, type AppendedDeltas } from './append-deltas.ts';
import type { FullFacts } from './build-database.ts';
import type { FetchedFull } from './fetch-full.ts';
import type { Compaction } from './history/choose-compaction.ts';
import type { HistoryPlan } from './history/plan-history.ts';
import type { Phases } from './phases.ts';
import type { RestoreOptions, RestoreSettings } from './restore-options.ts';

/** The input of `appendToFull` and `rewriteRows`, the two strategies for writing the keys of a restored database. */
export interface RowsJob {
  options: RestoreOptions;
  settings: RestoreSettings;
  history: HistoryPlan;
  phases: Phases;
  /** The database file to create. */
  path: string;
  spoolDir: string;
  /** Collects the resources that must stay open until the database is finished. */
  opened: AsyncDisposableStack;
}

/**
 * A restored database that has its keys as of the planned revision, and the other bbolt buckets of the full snapshot. It is not committed
 * yet.
 */
export interface WrittenRows {
  writer: BoltWriter;
  syncing: SyncBehind | undefined;
  fetched: Pick<FetchedFull, 'method' | 'lower'>;
  facts: FullFacts;
  appended: AppendedDeltas;
  /** The compaction that was applied. It is absent if no history from the backups was dropped. */
  compaction?: Compaction;
  /** After a restore of prefixes, the users whose password hash was withheld. */
  lockedUsers?: string[] | undefined;
}

/** Starts syncing the file in the background while it is written. Returns undefined if the file needs no syncs. */
export async function syncBehind({ options, path, opened }: RowsJob): Promise<SyncBehind | undefined> {
  if (!isSyncedBehind(path, options)) return undefined;
  const file = opened.use(await open(path, 'r+'));
  return opened.use(new SyncBehind(file, (await file.stat()).size));
}

/** Returns a function to await after each block of changes is appended. It limits how much data is waiting to be written to disk. */
export function createWriteThrottle(writer: BoltWriter, syncing: SyncBehind | undefined): () => Promise<void> {
  return async () => {
    await writer.settle(1);
    await syncing?.reached(writer.fileBytes);
  };
}

/** Completes the `key` bucket. It checks that the planned revision was reached, and appends the placeholder entry of a revision bump. */
export function finishRows(edge: RightEdge, { lastRevision }: AppendedDeltas, { options, settings }: RowsJob): void {
  if (lastRevision !== options.plan.revision) throw endsEarly(lastRevision, options.plan.revision);
  // A revision bump is an entry without a value at the new revision, as in etcdutl. Source: modifyLatestRevision in
  // etcdutl/snapshot/v3_snapshot.go.
  if (settings.bumpedRevision !== undefined) edge.append(encodeRevisionKey(settings.bumpedRevision), Buffer.alloc(0));
  edge.finish();
}

export function bytesOfDeltas({ plan }: RestoreOptions): number {
  return plan.deltas.reduce((sum, { bytes }) => sum + bytes, 0);
}
