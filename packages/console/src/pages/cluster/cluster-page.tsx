import type { ClusterDetails, ClusterProblem, Moment, Timeline } from '@etcd-ops/http-api';
import { OUTCOME_IDS, type OutcomeId } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { ReleasePin } from '../backups/release-pin.tsx';
import { ApiProblem } from '../base/api.ts';
import { useTimeline } from '../base/queries.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { deletionRoutes } from '../fleet/deletion-routes.ts';
import { Stale } from '../fleet/fleet-page.tsx';
import { isDown } from '../fleet/state-words.ts';
import { useFleetTexts } from '../fleet/use-fleet-texts.ts';
import { readable } from '../keys/readable.ts';
import { ErrorBoundary } from '../parts/error-boundary.tsx';
import { AlarmStrip } from '../deleted/alarm-strip.tsx';
import { Failure } from '../parts/failure.tsx';
import { criticalFirst, oncePerCause } from '../problems/causes.ts';
import { Problems } from '../problems/problems.tsx';
import { TimelineBrowser } from '../timeline/timeline-browser.tsx';
import { Health } from './health.tsx';
import { Mirrors } from './mirrors.tsx';
import { OutcomeList } from './outcomes.tsx';
import { BacklogNote, Evidence, Verdict } from './safety-summary.tsx';
import { Settings } from './settings.tsx';
import { healthOfStatus, withOutdated } from './shown-health.ts';
import { Tasks } from './tasks.tsx';
import { useClusterState } from './use-cluster-state.ts';
import { useSeenMembers, type SeenMembers } from './use-seen-members.ts';

/** The ids of the problems that mean that backups do not reach the store. */
const UPLOAD_PROBLEMS = new Set(['store-unreadable', 'not-stored', 'backup-fails']);

/**
 * The overview page of a cluster in a fleet. It shows whether the cluster is safe, followed by its problems, a chart of its backups over
 * time, and its state.
 */
export function ClusterPage(props: {
  route: ClusterRoute;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
}): ReactNode {
  const { route, timeline, moment } = props;
  const { cluster } = route;
  const state = useClusterState(cluster);
  const { data, error, isOld, dataUpdatedAt } = state;
  const refetch = (): void => void state.refetch();
  const memberState = useSeenMembers(cluster, state);
  const timelineQuery = useTimeline(cluster);
  const isTimelineUnreadable = timelineQuery.error !== null;
  // `report` is the services' report, and is undefined while it is missing or stale.
  const report = isOld ? undefined : data?.cluster;
  // Wait for the list of problems before showing the timeline chart. The list appears above the chart, and would push it down.
  const isAnswered = data !== undefined || error !== null;
  const reported = [...(data?.cluster.problems ?? []), ...(data?.problems ?? [])];
  const problems: ClusterProblem[] = oncePerCause(reported.toSorted(criticalFirst));
  const health =
    data === undefined
      ? healthOfStatus(undefined)
      : withOutdated(
          { verdict: data.verdict, outcomes: data.cluster.outcomes },
          isOld ? OUTCOME_IDS : outdatedOutcomes(data, memberState, isTimelineUnreadable),
        );
  // A critical problem is the page's headline itself, in place of a verdict.
  const isProblemHeadline = problems[0]?.severity === 'critical';
  const lacksKey = data?.lacksKey === true;
  const isStoreDown =
    timelineQuery.error instanceof ApiProblem && timelineQuery.error.problem.code.startsWith('STORE_');
  const uploadProblems = problems.filter(({ id }) => UPLOAD_PROBLEMS.has(id));
  // Check whether a listed problem is caused by the backup store. That problem already shows the store's error and a command to fix it, so
  // the page does not repeat the error.
  const isStoreProblemListed = uploadProblems.some(({ group }) => group?.store !== undefined);
  const buttonsOf = (problem: ClusterProblem, isMain: boolean): ReactNode =>
    problem.deletion && <DeletionButtons cluster={cluster} problem={problem} isMain={isMain} lacksKey={lacksKey} />;
  return (
    <main className="page">
      {data !== undefined && isOld && <Stale error={error} sinceMs={dataUpdatedAt} onRetry={refetch} />}
      {!isProblemHeadline && <Verdict health={health} warnings={problems.length} isAsking={!isOld && !isAnswered} />}
      {data === undefined && error !== null && <Failure error={error} onRetry={refetch} />}
      <Problems
        cluster={cluster}
        problems={problems}
        leads={isProblemHeadline}
        buttonsOf={buttonsOf}
        lacksKey={lacksKey}
      />
      {isAnswered && (isStoreDown || uploadProblems.length > 0) && <BacklogNote isCapturing={report?.isCapturing} />}
      {isAnswered && timelineQuery.error !== null && !(isStoreProblemListed && isStoreDown) && (
        <Failure error={timelineQuery.error} onRetry={() => void timelineQuery.refetch()} />
      )}
      {isAnswered && timeline !== undefined && <AlarmStrip cluster={cluster} timeline={timeline} onlyEnded />}
      {/* If the store is unreadable, hide an outdated, empty list of backups. It would wrongly suggest that no backups exist. */}
      {isAnswered && timeline !== undefined && !(isTimelineUnreadable && timeline.newest === undefined) && (
        <ErrorBoundary>
          <Evidence
            cluster={cluster}
            timeline={timeline}
            report={report}
            outcomes={health.outcomes}
            seen={memberState}
          />
        </ErrorBoundary>
      )}
      {isAnswered && timeline?.newest !== undefined && (
        <ErrorBoundary>
          <TimelineBrowser
            route={route}
            moment={moment}
            timeline={timeline}
            restorableTo={data?.cluster.restorableTo}
            isDown={data !== undefined && isDown(data.cluster)}
            alarms={problems.flatMap(({ deletion }) => deletion ?? [])}
            hasMain={!isProblemHeadline}
            isFailureShown={isTimelineUnreadable || isStoreProblemListed}
          />
        </ErrorBoundary>
      )}
      {data !== undefined && (timeline !== undefined || isTimelineUnreadable) && (
        <div className="cluster-facts">
          <ErrorBoundary>
            <Health details={data} seen={memberState} />
          </ErrorBoundary>
          <OutcomeList outcomes={health.outcomes} unconfigured={data.cluster.unconfigured} />
          <ErrorBoundary>
            <Mirrors mirrors={data.mirrors} />
          </ErrorBoundary>
          <ErrorBoundary>
            <Tasks cluster={cluster} tasks={data.tasks} onStart={refetch} />
          </ErrorBoundary>
          <ErrorBoundary>
            <Settings cluster={cluster} />
          </ErrorBoundary>
        </div>
      )}
    </main>
  );
}

/** Returns the outcomes whose report is older than a fault that the console's own requests have met. */
function outdatedOutcomes({ cluster }: ClusterDetails, seen: SeenMembers, isTimelineUnreadable: boolean): OutcomeId[] {
  const hasNewFault = seen.problems.some((own) => cluster.problems.every(({ id }) => id !== own.id));
  return [
    ...(seen.isUnknown || hasNewFault ? (['etcd'] as const) : []),
    ...(isTimelineUnreadable ? (['restorable'] as const) : []),
  ];
}

function DeletionButtons(props: {
  cluster: string;
  problem: ClusterProblem;
  isMain: boolean;
  lacksKey: boolean;
}): ReactNode {
  const { cluster, problem, isMain, lacksKey } = props;
  const { deletion, unpin, message } = problem;
  const texts = useFleetTexts();
  if (deletion === undefined) return null;
  const { undelete, keys } = deletionRoutes(cluster, deletion);
  return (
    <>
      {!lacksKey && (
        <>
          <a className={isMain ? 'button main' : 'button'} href={hrefOf(undelete)}>
            {texts.undelete}
          </a>
          <a className="button" href={hrefOf(keys)}>
            {texts.seeThen}
          </a>
        </>
      )}
      {unpin !== undefined && (
        <ReleasePin
          key={unpin.pin}
          cluster={cluster}
          pin={{ id: unpin.pin, revision: deletion.revision }}
          subject={readable(message)}
          command={unpin.command}
          purpose="acknowledge"
        />
      )}
    </>
  );
}
