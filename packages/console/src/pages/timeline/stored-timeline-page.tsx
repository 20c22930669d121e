import type { Moment, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import type { ClusterPlace } from '../base/place.ts';
import { useTexts } from '../base/preferences.ts';
import { useClusters, useTimeline } from '../base/queries.ts';
import { Evidence, Verdict } from '../cluster/safety-summary.tsx';
import { useSafetyTexts } from '../cluster/safety-texts.ts';
import { AlarmStrip } from '../deleted/alarm-strip.tsx';
import { Waiting } from '../parts/failure.tsx';
import { Problems } from '../problems/problems.tsx';
import { usePresentMembers } from '../problems/use-present-members.ts';
import { TimelineBrowser } from './timeline-browser.tsx';
import { useReach } from './use-reach.ts';

/**
 * The start page for a repository or snapshot file that the console reads directly. No service monitors the cluster in this case, so the
 * console finds problems by polling the members itself. It learns of deletion alarms from the repository, where each alarm has left a
 * marker (a pin) that protects the revision before the deletion.
 */
export function StoredTimelinePage(props: {
  place: ClusterPlace;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
}): ReactNode {
  const { place, timeline } = props;
  const { cluster } = place;
  const [texts, common] = [useSafetyTexts(), useTexts()];
  const { problems, outages } = usePresentMembers(cluster);
  const isRepository = useClusters().data?.find(({ name }) => name === cluster)?.source === 'repository';
  const isUnread = useTimeline(cluster).error !== null;
  const leads = problems[0]?.severity === 'critical';
  return (
    <main className="page">
      {!leads && isRepository && <Verdict safety="unknown" warnings={problems.length} note={texts.onlyBackups} />}
      {!leads && !isRepository && (timeline ? <FileHeadline timeline={timeline} /> : <h1>{common.firstPage}</h1>)}
      <Problems cluster={cluster} problems={problems} leads={leads} />
      {timeline ? <AlarmStrip cluster={cluster} timeline={timeline} /> : <Waiting>{common.loading}</Waiting>}
      {timeline && isRepository && <Evidence cluster={cluster} timeline={timeline} />}
      {timeline?.newest !== undefined && (
        <TimelineBrowser
          {...props}
          timeline={timeline}
          isDown={outages.length > 0}
          alarms={timeline.pins.filter(({ alarm }) => alarm !== undefined)}
          hasMain={!leads}
          isFailureShown={isUnread}
        />
      )}
    </main>
  );
}

function FileHeadline({ timeline }: { timeline: Timeline }): ReactNode {
  const { title, note } = useReach(timeline);
  return (
    <div className="lead">
      <h1>{title}</h1>
      <p>{note}</p>
    </div>
  );
}
