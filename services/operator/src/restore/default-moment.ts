import type { ListAnswer } from '@etcd-ops/bus';
import type { Moment } from '../resources/etcd-task.ts';

/** An etcd that restarted empty longer ago than this has probably been kept on purpose. */
const ACCIDENT_MS_MAX = 86_400_000;

export interface DefaultMoment {
  to: Moment;
  warnings: string[];
}

/**
 * Chooses the moment of a restore that names none. A StatefulSet that has lost its volumes starts an empty etcd at once, which is backed up
 * as a new timeline. So the newest state is then the very one that the restore is to replace. Pure.
 * @param ranges The oldest first.
 */
export function defaultMoment(ranges: ListAnswer['ranges'], nowMs: number): DefaultMoment {
  const losses = ranges.flatMap((lost, index) => {
    const later = ranges.slice(index + 1);
    // A restore, with or without a raised revision, goes on near the old revision or above it.
    const isLost = later.every(({ timeline, from }) => timeline > lost.timeline && from < lost.to / 2);
    return isLost && later[0] !== undefined ? { lost, next: later[0] } : [];
  });
  const accident = losses.find(({ next }) => nowMs - Date.parse(next.fromTime ?? '') <= ACCIDENT_MS_MAX);
  const loss = accident ?? losses.at(-1);
  if (loss === undefined) return { to: {}, warnings: [] };
  const { lost, next } = loss;
  const what = `After revision ${lost.to} of timeline ${lost.timeline}, etcd started anew at revision ${next.from}.`;
  if (accident === undefined) {
    return {
      to: {},
      warnings: [`${what} This is the newest state. For the one before, set to.timeline to ${lost.timeline}.`],
    };
  }
  return {
    to: { timeline: lost.timeline },
    warnings: [
      `${what} This is the state before that. For the newest one, set to.timeline to ${ranges.at(-1)?.timeline}.`,
    ],
  };
}
