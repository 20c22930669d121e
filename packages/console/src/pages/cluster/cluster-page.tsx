import type { ClusterProblem, Moment, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { hrefOf, type ClusterPlace } from '../base/place.ts';
import { placesOfDeletion } from '../fleet/deletion-places.ts';
import { isDown } from '../fleet/state-words.ts';
import { useFleetTexts } from '../fleet/use-fleet-texts.ts';
import { criticalFirst, oncePerCause } from '../problems/causes.ts';
import { Problems } from '../problems/problems.tsx';
import { TimelinePage } from '../timeline/timeline-page.tsx';
import { BackUp } from './back-up.tsx';
import { ClusterFacts, useClusterState } from './cluster-facts.tsx';

/** The start page of a cluster in a fleet: its problems, its backup timeline and its state. */
export function ClusterPage(props: {
  place: ClusterPlace;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
}): ReactNode {
  const { place, timeline, moment } = props;
  const texts = useFleetTexts();
  const { data, error } = useClusterState(place.cluster);
  // Show the timeline only after the problems have loaded, because they appear above it and would push it down.
  const isAnswered = data !== undefined || error !== null;
  const all: ClusterProblem[] = [...(data?.cluster.problems ?? []), ...(data?.problems ?? [])];
  const problems = oncePerCause(all)
    // A daemon with a new state directory knows nothing of the backups that it continues.
    .filter(({ id }) => id !== 'first-backup' || timeline?.newest === undefined)
    .toSorted(criticalFirst);
  const alarms = problems.flatMap(({ deletion }) => deletion ?? []);
  const buttonsOf = ({ deletion }: ClusterProblem, isMain: boolean): ReactNode => {
    if (deletion === undefined || data?.lacksKey === true) return undefined;
    const { undelete, keys } = placesOfDeletion(place.cluster, deletion);
    return (
      <p className="problem-buttons">
        <a className={isMain ? 'button main' : 'button'} href={hrefOf(undelete)}>
          {texts.undelete}
        </a>
        <a className="button" href={hrefOf(keys)}>
          {texts.seeThen}
        </a>
      </p>
    );
  };
  return (
    <TimelinePage
      place={place}
      moment={moment}
      timeline={isAnswered ? timeline : undefined}
      restorableTo={data?.cluster.restorableTo}
      isDown={data !== undefined && isDown(data.cluster)}
      alarms={alarms}
      action={<BackUp key={place.cluster} cluster={place.cluster} pins={timeline?.pins ?? []} />}
      lead={problems.length === 0 ? undefined : <Problems problems={problems} leads buttonsOf={buttonsOf} />}
    >
      {timeline !== undefined && <ClusterFacts cluster={place.cluster} timeline={timeline} moment={moment} />}
    </TimelinePage>
  );
}
