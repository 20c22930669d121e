import type { Moment, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import type { ClusterPlace } from '../base/place.ts';
import { AlarmStrip } from '../deleted/alarm-strip.tsx';
import { Problems } from '../problems/problems.tsx';
import { usePresentMembers } from '../problems/use-present-members.ts';
import { TimelinePage } from './timeline-page.tsx';

/**
 * The timeline page for a repository or file that the console reads directly. No service monitors that cluster, so problems come from
 * polling its members. Deletion alarms come from the pins (retention holds) that they left in the repository.
 */
export function StoredTimelinePage(props: {
  place: ClusterPlace;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
}): ReactNode {
  const { place, timeline } = props;
  const { problems, outages } = usePresentMembers(place.cluster);
  return (
    <TimelinePage
      {...props}
      isDown={outages.length > 0}
      alarms={timeline?.pins.filter(({ alarm }) => alarm !== undefined) ?? []}
      lead={problems.length === 0 ? undefined : <Problems problems={problems} leads />}
      notice={timeline && <AlarmStrip cluster={place.cluster} timeline={timeline} />}
    />
  );
}
