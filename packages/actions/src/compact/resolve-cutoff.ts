import {
  CATCH_UP_MS,
  EtcdOpsError,
  isEtcdOpsError,
  openStoredDelta,
  reachedMsOf,
  restorableRanges,
  type Cutoff,
  type Inventory,
  type RestoreTarget,
  type Warning,
} from '@etcd-ops/core';
import type { ListedBackups } from '../moment/listed-backups.ts';
import { resolveMoment } from '../moment/resolve-moment.ts';

export interface ResolvedCutoff extends Cutoff {
  /** Revisions up to this one may have been written before the requested time, although their timestamps are later. */
  uncertainTo?: number;
  warnings: readonly Warning[];
}

/**
 * Finds the oldest state to keep when the backups before a cutoff time are erased. This is the state that a restore to the cutoff time
 * would produce. Unlike the target of a restore, the cutoff may lie before all backups, or in a period that no backup covers.
 * @throws EtcdOpsError as `resolveMoment` for a point after the backups; USAGE for a revision that exists in several timelines.
 */
export async function resolveCutoff(
  backups: ListedBackups,
  target: RestoreTarget,
  signal?: AbortSignal,
): Promise<ResolvedCutoff> {
  const fallback = findFallback(backups.inventory, target);
  try {
    const { timeline, revision, warnings } = (await resolveMoment(backups, target, { signal })).plan;
    const state = { timeline, revision, warnings };
    if (target.kind !== 'time') return state;
    // Check whether later revisions may have been written before the requested time too. That is so if they were captured late.
    const uncertainty = warnings.find((one): one is Warning<'timeUncertain'> => one.id === 'timeUncertain');
    const missing = warnings.find((one): one is Warning<'timeWithoutDeltas'> => one.id === 'timeWithoutDeltas')?.facts;
    if (missing?.afterTimeline === timeline) {
      return { ...state, timeMs: target.timeMs, reachedByMs: target.timeMs, uncertainTo: missing.after };
    }
    // A catch-up is recognised by its timestamps or by a new epoch. Each finds revisions that the other misses, so the later end counts.
    const mayBeCatchUp = uncertainty === undefined || uncertainty.facts.isCatchUp === true;
    const lastUncertain = Math.max(
      uncertainty?.facts.last ?? revision,
      warnings.find((one): one is Warning<'timeInPause'> => one.id === 'timeInPause')?.facts.after ?? 0,
      mayBeCatchUp ? await endOfCatchUp(backups, state, signal) : 0,
    );
    const { timeMs } = target;
    return { ...state, timeMs, reachedByMs: timeMs, ...(lastUncertain > revision && { uncertainTo: lastUncertain }) };
  } catch (error) {
    const isMissing = isEtcdOpsError(error, 'TIME_NOT_RESTORABLE') || isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE');
    if (!isMissing || fallback === undefined) throw error;
    return { ...fallback, warnings: [] };
  }
}

/** Returns the cutoff for a point in time that cannot be restored, if there are later backups. */
function findFallback(inventory: Inventory, target: RestoreTarget): Cutoff | undefined {
  if (target.kind === 'time') {
    const { timeMs } = target;
    // The first full snapshot after the requested time becomes the oldest state that is kept.
    const next = inventory.timelines.flatMap(({ fulls }) => fulls).find((full) => reachedMsOf(full) > timeMs);
    return next && { timeline: next.timeline, revision: next.revision, timeMs };
  }
  if (target.kind !== 'revision') return undefined;
  const { revision } = target;
  // The revision is the cutoff even if it cannot be restored, provided that only one timeline has reached it.
  const reaching = restorableRanges(inventory).filter(
    ({ timeline, to }) => to >= revision && timeline === (target.timeline ?? timeline),
  );
  const choices = [...new Set(reaching.map(({ timeline }) => `${revision}@${timeline}`))];
  if (choices.length <= 1) return reaching[0] && { timeline: reaching[0].timeline, revision };
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `Several timelines (separate backup histories) have reached revision ${revision}, so that number can refer to different states of the cluster`,
      zh: `有多条时间线到达过 revision ${revision}`,
    },
    remedy: {
      en: `Specify the timeline too, by writing ${choices.join(' or ')}.`,
      zh: `请写 ${choices.join(' 或 ')}。`,
    },
  });
}

/**
 * Returns the last revision of the catch-up that follows `revision`, or `revision` itself if capture was not paused there. A pause shows
 * as a new epoch in the next delta. The revisions of a catch-up may be older than their timestamps, because a change is timestamped when
 * it is received. Pauses inside a merged delta cannot be detected.
 */
async function endOfCatchUp(
  { store, inventory, identities }: ListedBackups,
  { timeline, revision }: Cutoff,
  signal: AbortSignal | undefined,
): Promise<number> {
  const { fulls, deltas } = inventory.timelines.find((one) => one.timeline === timeline)!;
  const options = { identities, signal };
  const [preceding, next] = [
    deltas.findLast(({ last }) => last === revision),
    deltas.find(({ first }) => first === revision + 1),
  ];
  // The epoch number of the preceding delta is needed for the comparison, but an earlier cutoff may have deleted that delta.
  const isCutThere =
    preceding === undefined && fulls.some((full) => full.revision === revision && full.manifest.cause === 'compact');
  if (next === undefined || isCutThere) return revision;
  const nextDelta = await openStoredDelta(store, next, options);
  if (
    preceding !== undefined &&
    (await openStoredDelta(store, preceding, options)).facts.epoch === nextDelta.facts.epoch
  ) {
    return revision;
  }
  const times = await nextDelta.times();
  // The catch-up is taken to be everything that was captured within `CATCH_UP_MS` of the delta's first change.
  return times.findLast(({ observedMs }) => observedMs <= times[0]!.observedMs + CATCH_UP_MS)?.revision ?? next.last;
}
