import type { Moment, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { useClusters, useTimeline } from '../base/queries.ts';
import type { ClusterRoute } from '../base/route.ts';
import { OutcomeList } from '../cluster/outcomes.tsx';
import { Evidence } from '../cluster/safety-summary.tsx';
import { healthOfStatus } from '../cluster/shown-health.ts';
import { StatusVerdict, useVerdict, useWriterNote } from '../cluster/status-verdict.tsx';
import { AlarmStrip } from '../deleted/alarm-strip.tsx';
import { ErrorBoundary } from '../parts/error-boundary.tsx';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Problems } from '../problems/problems.tsx';
import { usePresentMembers } from '../problems/use-present-members.ts';
import { TimelineBrowser } from './timeline-browser.tsx';
import { useReach } from './use-reach.ts';

/**
 * The start page for a repository or snapshot file that the console reads directly, as on a standby or a workstation. For a repository, it
 * shows the verdict and the problems of `etcd-ops status`. A file or a copy has no verdict, so the page shows the
 * problems of the members that the console polls.
 */
export function StoredTimelinePage(props: {
  route: ClusterRoute;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
}): ReactNode {
  const { route, timeline } = props;
  const { cluster } = route;
  const common = useTexts();
  const members = usePresentMembers(cluster);
  const isRepository = useClusters().data?.find(({ name }) => name === cluster)?.source === 'repository';
  const verdictState = useVerdict(cluster, isRepository);
  const { verdict, isAsking } = verdictState;
  const writerNote = useWriterNote(verdict);
  const timelineQuery = useTimeline(cluster);
  const problems = verdict?.outcomes === undefined ? members.problems : verdict.problems;
  const { outcomes } = healthOfStatus(verdict);
  const isStoreReported = problems.some(({ id }) => id === 'store-unreadable');
  // A critical problem takes the place of the headline.
  const leads = problems[0]?.severity === 'critical';
  return (
    <main className="page">
      {!leads && isRepository && <StatusVerdict {...verdictState} warnings={problems.length} />}
      {!leads && !isRepository && (timeline ? <FileHeadline timeline={timeline} /> : <h1>{common.firstPage}</h1>)}
      <Problems cluster={cluster} problems={problems} leads={leads} />
      {leads && writerNote !== undefined && <p className="soft">{writerNote}</p>}
      {timelineQuery.error !== null && !isAsking && !isStoreReported && (
        <Failure error={timelineQuery.error} onRetry={() => void timelineQuery.refetch()} />
      )}
      {timeline && <AlarmStrip cluster={cluster} timeline={timeline} />}
      {!timeline && timelineQuery.error === null && <Waiting>{common.loading}</Waiting>}
      {timeline && isRepository && <Evidence cluster={cluster} timeline={timeline} outcomes={outcomes} />}
      {timeline?.newest !== undefined && (
        <ErrorBoundary>
          <TimelineBrowser
            {...props}
            timeline={timeline}
            isDown={members.outages.length > 0}
            alarms={timeline.pins.filter(({ alarm }) => alarm !== undefined)}
            hasMain={!leads}
            isFailureShown={timelineQuery.error !== null || isStoreReported}
          />
        </ErrorBoundary>
      )}
      {verdict?.outcomes !== undefined && (
        <div className="cluster-facts">
          <OutcomeList outcomes={outcomes} />
        </div>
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
