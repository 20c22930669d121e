import type { ListAnswer } from '@etcd-ops/bus';
import type { Moment } from '../resources/etcd-task.ts';

/** An etcd that restarted empty longer ago than this has probably been kept on purpose. */
const ACCIDENT_MS_MAX = 86_400_000;

export interface DefaultMoment {
  to: Moment;
  warnings: string[];
}

/**
 * Chooses the point in time for a restore that names none. Normally that is the newest state, `to: {}`. But a StatefulSet that has lost its
 * volumes starts an empty etcd at once, which is backed up as a new timeline (a separate history of revisions). If that happened within the
 * last day, the end of the timeline before it is chosen.
 * @param ranges The ranges of restorable revisions, oldest first.
 */
export function defaultMoment(ranges: ListAnswer['ranges'], nowMs: number): DefaultMoment {
  const losses = ranges.flatMap((lost, index) => {
    const later = ranges.slice(index + 1);
    // A restored etcd continues near its old revision or above it. One that continues below half of it is taken to have started empty.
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
