import type { Moment, Timeline } from '@etcd-ops/http-api';
import type { MomentWords } from '../base/moment-words.ts';
import { adjust, go, type ClusterRoute } from '../base/route.ts';
import { queryOf } from '../parts/other-moment.tsx';
import { useFoundMoment } from '../parts/use-found-moment.ts';

/** The actions with which the timeline page selects a point in time of the backups. */
export interface Choice {
  byTime: (timeMs: number) => void;
  byWords: (words: MomentWords) => void;
  /** Selects a point in time by `revision@timeline`, such as `48210377@2`. */
  byId: (id: string) => void;
  /** Moves by this number of revisions. A negative number moves back. */
  step: (revisions: number) => void;
  seeKeys: () => void;
  error: Error | null;
  /** The revision of the latest request. */
  wantedRevision: number | undefined;
}

/** Returns the actions that select a point in time. The server resolves each choice, and the result goes into the URL. */
export function useChoice(
  route: ClusterRoute,
  { timeline, moment }: { timeline: Timeline; moment: Moment | undefined },
): Choice {
  const { find, error, wanted } = useFoundMoment(route.cluster, ({ id }) => adjust({ ...route, at: id }));
  const byRevision = (revision: number, timelineNumber: number | undefined): void =>
    find(timelineNumber === undefined ? { revision } : { revision, timeline: timelineNumber });
  return {
    byTime: (timeMs) => find({ time: new Date(timeMs).toISOString() }),
    byWords: (words) => find(queryOf(words)),
    byId: (id) => {
      const [revision, timelineNumber] = id.split('@').map(Number);
      byRevision(revision!, timelineNumber);
    },
    step: (revisions) => {
      const from = moment ?? timeline.newest;
      if (from !== undefined) byRevision(Math.max(1, from.revision + revisions), from.timeline);
    },
    seeKeys: () => go({ ...route, page: 'keys' }),
    error,
    wantedRevision: wanted?.revision,
  };
}
