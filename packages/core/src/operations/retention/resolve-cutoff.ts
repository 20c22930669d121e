import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { restorableRanges } from '../../repository/planning/coverage.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { planRestore, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { resolveTime, type ResolveTimeOptions } from '../../repository/planning/resolve-time.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { Cutoff } from './plan-cutoff.ts';
import { openStoredDelta } from '../../repository/delta-source.ts';

/** The revisions that a new watcher receives within this time of its first one count as caught up. */
const CATCH_UP_MS = 30_000;

/**
 * Finds the oldest state that a removal before a moment keeps. The moment may lie in a gap or before all backups. Where a time is not exact,
 * the later revision is taken, because the earlier one may still have what must go.
 * @throws EtcdOpsError as `planRestore` for a moment after the backups; USAGE for a revision that fits several timelines.
 */
export async function resolveCutoff(
  store: ObjectStore,
  inventory: Inventory,
  target: RestoreTarget,
  options: ResolveTimeOptions,
): Promise<Cutoff> {
  if (target.kind === 'time') {
    return { ...(await stateAt(store, inventory, target.timeMs, options)), timeMs: target.timeMs };
  }
  if (target.kind === 'revision') {
    const { revision } = target;
    const reaching = restorableRanges(inventory).filter(
      ({ timeline, to }) => to >= revision && timeline === (target.timeline ?? timeline),
    );
    const timelines = [...new Set(reaching.map(({ timeline }) => timeline))];
    if (timelines.length === 1) return { timeline: timelines[0]!, revision };
    if (timelines.length > 1) {
      const choices = timelines.map((timeline) => `${revision}@${timeline}`);
      throw new EtcdOpsError('USAGE', {
        message: {
          en: `Several timelines have reached revision ${revision}`,
          zh: `有多条时间线到达过 revision ${revision}`,
        },
        remedy: { en: `Write ${choices.join(' or ')}.`, zh: `请写 ${choices.join(' 或 ')}。` },
      });
    }
  }
  const { timeline, revision } = planRestore(inventory, target);
  return { timeline, revision };
}

async function stateAt(
  store: ObjectStore,
  inventory: Inventory,
  timeMs: number,
  options: ResolveTimeOptions,
): Promise<Cutoff> {
  try {
    const { timeline, revision, uncertainTo } = await resolveTime(store, inventory, timeMs, options);
    const found = inventory.timelines.find((one) => one.timeline === timeline)!;
    return { timeline, revision: uncertainTo?.revision ?? (await endOfCatchUp(store, found, revision, options)) };
  } catch (error) {
    const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
    const next = fulls.find((full) => reachedMsOf(full) > timeMs);
    if (!isEtcdOpsError(error, 'TIME_NOT_RESTORABLE') || next === undefined) throw error;
    return { timeline: next.timeline, revision: next.revision };
  }
}

/**
 * Changes that were made while no watcher ran bear the time at which the next one caught up, so they may be older than they seem. Returns the
 * last of them if such a pause, which begins a new epoch, follows `revision`. A merged delta does not show the pauses inside it.
 */
async function endOfCatchUp(
  store: ObjectStore,
  { fulls, deltas }: TimelineInventory,
  revision: number,
  options: ResolveTimeOptions,
): Promise<number> {
  const [own, next] = [
    deltas.findLast(({ last }) => last === revision),
    deltas.find(({ first }) => first === revision + 1),
  ];
  // A repeated removal must stay at the full that the first one has built.
  const isCutThere =
    own === undefined && fulls.some((full) => full.revision === revision && full.manifest.cause === 'compact');
  if (next === undefined || isCutThere) return revision;
  const later = await openStoredDelta(store, next, options);
  if (own !== undefined && (await openStoredDelta(store, own, options)).facts.epoch === later.facts.epoch) {
    return revision;
  }
  const times = await later.times();
  return times.findLast(({ observedMs }) => observedMs <= times[0]!.observedMs + CATCH_UP_MS)?.revision ?? next.last;
}
