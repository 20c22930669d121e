import type { DeletedList, DeletedRequest as DeletedMessage } from '@etcd-ops/bus';
import { lineageOf, openLineage, restorableRanges, timelineLeftOut, type TimelineInventory } from '@etcd-ops/core';
import { deletionsSince, type ListedDeletion } from '@etcd-ops/undo/deletions';
import { withinMemory } from '@etcd-ops/undo/undelete';
import type { BackupRepository } from '../reads/read-context.ts';
import { describeDeletions } from './describe-deletion.ts';
import { givenRegistries, selectedAmong } from './select-deleted.ts';
import type { SearchContext } from '../undelete/search-deletions.ts';

/** A request to list deletions. Its schema is `deletedRequestSchema` in the bus package, without the envelope fields. */
export type DeletedRequest = Omit<DeletedMessage, 'cluster' | 'destination'>;

const SINCE_MS = 86_400_000;
const LIMIT = 50;

export interface DeletedContext extends Pick<SearchContext, 'encryption' | 'signal' | 'memory'> {
  /** Reports the progress of reading the deltas that have no deletion summary. */
  onBytes?: ((done: number, total: number) => void) | undefined;
  /** Lists up to this many keys of each deletion in `examples`, including routine removals. */
  namedKeysMax?: number;
}

/**
 * Implements `etcd-ops deleted`: lists the deletions in the backups, newest first. It reads the stored deletion summaries, and the deltas
 * that have no summary. A full snapshot is read only to resolve labels and kinds, and to distinguish an empty list from a misspelt name.
 * @throws EtcdOpsError NO_BACKUP, IDENTITY_MISSING, LIMIT_EXCEEDED, STORE_FAILED, CANCELLED; SelectionError.
 */
export async function listDeleted(
  request: DeletedRequest,
  repository: BackupRepository,
  context: DeletedContext,
): Promise<DeletedList> {
  using part = context.memory?.part();
  return await withinMemory(part, (memory) => readList(request, repository, { ...context, memory }));
}

async function readList(
  request: DeletedRequest,
  repository: BackupRepository,
  context: DeletedContext,
): Promise<DeletedList> {
  const { store, inventory, identities } = repository;
  const { timeline } = lineageOf(inventory, request.timeline);
  const newest = newestOf(timeline);
  const sinceMs = request.since === undefined ? newest.ms - SINCE_MS : Date.parse(request.since);
  // A restore begins a new timeline. The lineage includes the earlier timelines that this one descends from, so deletions from before a
  // restore are found too.
  const lineage = await openLineage(store, inventory, {
    timeline: timeline.timeline,
    identities,
    sinceMs,
    signal: context.signal,
  });
  const found = await deletionsSince(store, inventory, {
    ...context,
    timeline: lineage,
    identities,
    sinceMs,
    registryPrefixes: givenRegistries(request),
    withRoutine: request.routine,
  });
  const selection = await selectedAmong(request, found, { ...context, repository, timeline: timeline.timeline });
  const isWanted = ({ removals }: ListedDeletion): boolean =>
    selection === undefined || removals.some(({ removal }) => selection.isSelected(removal.key));
  const wanted = found.deletions.filter(isWanted);
  if (wanted.length === 0) await selection?.requireFound();
  const { limit = LIMIT } = request;
  const leftOut = inventory.timelines.find((one) => one.timeline === timelineLeftOut(lineage));
  const isRecent = leftOut?.deltas.some(({ lastObservedMs }) => lastObservedMs >= sinceMs) === true;
  return {
    cluster: inventory.cluster,
    timeline: timeline.timeline,
    ...(isRecent ? { timelineLeftOut: leftOut.timeline } : {}),
    since: new Date(sinceMs).toISOString(),
    until: new Date(newest.ms).toISOString(),
    revision: newest.revision,
    total: wanted.length,
    deltaBytes: found.deltaBytes,
    deletions: await describeDeletions(wanted.slice(0, limit || undefined), {
      namedKeysMax: context.namedKeysMax,
      all: found.deletions,
      accidents: found.accidents,
      unread: found.unread,
      timeline: timeline.timeline,
      restorable: restorableRanges({ ...inventory, timelines: lineage.stretches.map((one) => one.timeline) }),
      pins: (inventory.retention?.pins ?? []).map(({ record }) => record),
    }),
    gaps: found.unread,
  };
}

function newestOf({ fulls, deltas }: TimelineInventory): { revision: number; ms: number } {
  const newest = { revision: 0, ms: 0 };
  const ends = [
    ...fulls.map(({ revision, createdAtMs }) => ({ revision, ms: createdAtMs })),
    ...deltas.map(({ last, lastObservedMs }) => ({ revision: last, ms: lastObservedMs })),
  ];
  for (const { revision, ms } of ends) {
    newest.revision = Math.max(newest.revision, revision);
    newest.ms = Math.max(newest.ms, ms);
  }
  return newest;
}
