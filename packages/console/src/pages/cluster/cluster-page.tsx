import type { Moment, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import type { ClusterPlace } from '../base/place.ts';
import { isDown } from '../fleet/state-words.ts';
import { Problems } from '../problems/problems.tsx';
import { TimelinePage } from '../timeline/timeline-page.tsx';
import { ClusterFacts, useClusterState } from './cluster-facts.tsx';

/** The timeline of a cluster of a fleet, with its state. */
export function ClusterPage(props: {
  place: ClusterPlace;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
}): ReactNode {
  const { place, timeline, moment } = props;
  const { data, error } = useClusterState(place.cluster);
  // The notice stands above the timeline, and would push it down if it came later.
  const isAnswered = data !== undefined || error !== null;
  // A daemon with a new state directory knows nothing of the backups that it continues.
  const problems = data?.cluster.problems.filter(({ id }) => id !== 'first-backup' || timeline?.newest === undefined);
  return (
    <TimelinePage
      place={place}
      moment={moment}
      timeline={isAnswered ? timeline : undefined}
      restorableTo={data?.cluster.restorableTo}
      isDown={data !== undefined && isDown(data.cluster)}
      notice={<Problems problems={problems ?? []} />}
    >
      {timeline !== undefined && <ClusterFacts cluster={place.cluster} timeline={timeline} moment={moment} />}
    </TimelinePage>
  );
}
