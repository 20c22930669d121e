import { isEtcdOpsError, type Moment } from '@etcd-ops/core';
import { withinMemory, type LeftOutKey, type LiveKey } from '@etcd-ops/undo/undelete';
import { SelectionError } from '../selection/selection-error.ts';
import type { SeenRevision } from '../undelete/changing-keys.ts';
import { planOutdated } from '../undelete/confirm-plan.ts';
import { withLaterFacts } from '../undelete/later-facts.ts';
import { readSavedKeys, readSelected, type SavedKeys } from '../undelete/read-saved-keys.ts';
import { clusterIdsOf } from '../undelete/undelete-backups.ts';
import { awaitBackups, endOfBackups, type BackupsEnd } from './await-backups.ts';
import { rangeSelection, readLive, type KeyScope } from './key-scope.ts';
import { beforeLastChange } from './last-change.ts';
import { unfinishedRollback, type RollbackPins } from './rollback-pins.ts';
import { searchContextOf, type LocalRollbackContext, type RollbackRequest } from './rollback-request.ts';
import { selectScope, withLiveRegistries } from './select-scope.ts';
import { withReleases } from './select-releases.ts';

/** The two states that a rollback compares: the backed-up keys at the target revision, and the live keys. */
export interface RollbackSides {
  scope: KeyScope;
  saved: SavedKeys;
  live: Map<string, LiveKey>;
  /** The cluster's id and revision. They are read before the keys, so that every later change has a higher revision. */
  head: { clusterId: string } & SeenRevision;
  /** True if this cluster is backed up to the repository. Its current state can then be pinned, so that the rollback can be undone. */
  isPinnable: boolean;
  /** The pins that an interrupted run of this request has left. This run rolls back to the revision that these pins record. */
  unfinished: RollbackPins | undefined;
  /** Encrypted objects that may or may not belong to a selected Helm release. */
  unknown: LeftOutKey[];
}

/**
 * Reads the selected keys from the backups at the target revision, and from the running cluster. In this file, `backedUpTo` is undefined if
 * the backups are a file or belong to another cluster.
 */
export async function readRollback(request: RollbackRequest, context: LocalRollbackContext): Promise<RollbackSides> {
  return await withinMemory(context.memory, (memory) => readSides(request, { ...context, memory }));
}

async function readSides(request: RollbackRequest, context: LocalRollbackContext): Promise<RollbackSides> {
  const { backups, cluster } = context;
  const head = { ...(await cluster.head()), seenMs: performance.now() };
  // The argument `false` returns undefined for a file or another tool's backups.
  const repository = await backups.repository(false);
  const end = repository && endOfBackups(repository);
  const ids = repository === undefined ? [] : clusterIdsOf(repository, end?.timeline);
  // An API server does not report etcd's cluster id, so `isOther` decides.
  const isBackedUp = 'served' in cluster ? ids.length > 0 && !cluster.isOther : ids.includes(head.clusterId);
  const backedUpTo = isBackedUp ? end : undefined;
  const unfinished = backedUpTo && (await unfinishedRollback(request, repository!));
  const facts = { head, isPinnable: backedUpTo !== undefined, unfinished };

  if (request.lastChange === true) {
    if (backedUpTo === undefined) throw noHistory();
    return { ...facts, ...(await readLastChange(request, backedUpTo, unfinished?.target.revision, context)) };
  }
  const point = unfinished && { revision: unfinished.target.revision, timeline: unfinished.target.timeline };
  const moment = await (point === undefined
    ? openNamed(request, backedUpTo, head.revision, context)
    : backups.open(point));
  return { ...facts, ...(await readAt(moment, request, backedUpTo, context)) };
}

type Keys = Pick<RollbackSides, 'scope' | 'saved' | 'live' | 'unknown'>;

/**
 * Reads the selected key as it was before its newest change, for `--last-change`.
 * @param begun The target revision of an interrupted rollback. It is used instead of searching again, because the key's newest change may
 * now be the write of the interrupted rollback.
 */
async function readLastChange(
  request: RollbackRequest,
  backedUpTo: BackupsEnd,
  resumedRevision: number | undefined,
  context: LocalRollbackContext,
): Promise<Keys> {
  const { backups } = context;
  const { timeline } = backedUpTo;
  let newest: Promise<Moment> | undefined;
  const scope = await selectScope(
    request,
    () => (newest ??= backups.open({ revision: backedUpTo.revision, timeline })),
    context,
  );
  // `revision` is undefined if the key's newest change is its deletion.
  const revision = resumedRevision ?? (await beforeLastChange(scope, request, context));
  // A deletion that is not backed up yet can be read only from etcd, not from an API server.
  if (revision === undefined && 'served' in context.cluster) {
    await awaitBackups((await context.cluster.head()).revision, request, context);
  }
  // After a deletion, the objects that were deleted with the key come back too. A resumed run may also have been undoing a deletion.
  const saved =
    resumedRevision !== undefined || revision === undefined
      ? await beforeDeletion(request, revision, context)
      : undefined;
  if (saved === undefined) await awaitBackups(revision!, request, context);
  const keys =
    saved === undefined
      ? await readAt(await backups.open({ revision: revision!, timeline }), request, backedUpTo, context)
      : { scope, saved, live: await readLive(scope, saved.moment.facts.revision, context), unknown: [] };
  // Check that the key has not changed during the wait for the backups. Otherwise the rollback would undo that new change too.
  if (resumedRevision === undefined && (await beforeLastChange(scope, request, context)) !== revision) {
    throw planOutdated('ROLLBACK_INCOMPLETE');
  }
  return keys;
}

/** Reads the selected keys from a backed-up state and from the cluster. */
async function readAt(
  moment: Moment,
  request: RollbackRequest,
  backedUpTo: BackupsEnd | undefined,
  context: LocalRollbackContext,
): Promise<Keys> {
  const selected = await selectScope(request, async () => moment, context);
  const isSameHistory = backedUpTo !== undefined && backedUpTo.timeline === moment.facts.timeline;
  const { scope: found, unknown } = await withReleases(selected, request, { ...context, moment, isSameHistory });
  const live = await readLive(found, moment.facts.revision, context);
  const scope = { ...found, registryPrefixes: withLiveRegistries(found.registryPrefixes, live) };
  const selection = { ...rangeSelection(scope), kinds: selected.kinds, otherRegistries: selected.otherRegistries };
  const saved = await readSelected(request, { moment, selection, keepsDeleting: true }, searchContextOf(context));
  return { scope, saved: await withLaterFacts(saved, request, searchContextOf(context)), live, unknown };
}

/**
 * Opens the requested point in time in the backups. If that point is not backed up yet, this waits until it is, because rolling back to an
 * earlier state would revert too many changes.
 */
async function openNamed(
  request: RollbackRequest,
  backedUpTo: BackupsEnd | undefined,
  head: number,
  context: LocalRollbackContext,
): Promise<Moment> {
  const { revision, time, timeline } = request;
  const areBackupsBehind =
    backedUpTo !== undefined && backedUpTo.revision < head && (timeline ?? backedUpTo.timeline) === backedUpTo.timeline;
  if (areBackupsBehind && revision !== undefined && revision <= head) await awaitBackups(revision, request, context);
  const moment = await context.backups.open(request);
  // A time that resolves to the end of the backups may really lie after it. In that case, wait for the backups and resolve it again.
  if (!areBackupsBehind || time === undefined || !backedUpTo.hasDeltas || moment.facts.revision < backedUpTo.revision) {
    return moment;
  }
  await awaitBackups(head, request, context);
  return await context.backups.open(request);
}

/**
 * Returns the key as it was before its newest deletion, together with the objects that were deleted with it.
 * @param revision The target revision of an interrupted rollback. If it is given and that rollback was not undoing this deletion, the
 * result is undefined.
 */
async function beforeDeletion(
  request: RollbackRequest,
  revision: number | undefined,
  context: LocalRollbackContext,
): Promise<SavedKeys | undefined> {
  try {
    const saved = await readSavedKeys(request, searchContextOf(context));
    if (revision !== undefined && saved.moment.facts.revision !== revision) return undefined;
    await awaitBackups(saved.moment.facts.revision, request, context);
    return await withLaterFacts(saved, request, searchContextOf(context));
  } catch (error) {
    const hasNoDeletion = isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') || isEtcdOpsError(error, 'USAGE');
    if (revision === undefined || !hasNoDeletion) throw error;
    return undefined;
  }
}

function noHistory(): SelectionError {
  return new SelectionError(
    {
      en: '--last-change needs the repository to which this cluster is backed up, to look up the previous value',
      zh: '--last-change 需要备份此集群的仓库',
    },
    (say) => ({
      en: `Check --cluster-name and ${say.option('endpoints')}, or specify the point in time with ${say.option('revision')}.`,
      zh: '请检查 --cluster-name 与 --endpoints，或用 --revision 指定时间点。',
    }),
  );
}
