import type { ReactNode } from 'react';
import type { ClusterRoute } from '../base/route.ts';
import { usePreferences } from '../base/preferences.ts';
import { useClusters } from '../base/queries.ts';
import { shortTime } from '../base/times.ts';
import { useClusterState } from '../cluster/use-cluster-state.ts';
import { useClusterTexts } from '../cluster/cluster-texts.ts';
import { MemberTable, Sizes, Asked } from '../cluster/health.tsx';
import { Failure, PendingPage } from '../parts/failure.tsx';
import { Prose } from '../parts/prose.tsx';
import { Problems } from '../problems/problems.tsx';
import { withLastAnswers } from './last-answers.ts';
import { useAdminTexts } from './admin-texts.ts';
import { useMembers } from './use-members.ts';

/** The kinds of advice that are shown next to the list of problems, because they add information that the list does not have. */
const ADVICE_BESIDE_PROBLEMS = new Set([
  'access',
  'split',
  'not-listed',
  'learner',
  'member-foreign',
  'member-unreachable',
  'endpoint-unused',
]);

export function MembersPage({ route }: { route: ClusterRoute }): ReactNode {
  const texts = useAdminTexts();
  const { language } = usePreferences();
  const { cluster } = route;
  const clusterTexts = useClusterTexts();
  const { data, error, refetch, dataUpdatedAt, isOld } = useMembers(cluster);
  // In a fleet, the watcher service knows when a member stopped responding, even if this page was not open at the time.
  const isFleet = useClusters().data?.some(({ source }) => source === 'fleet') === true;
  const { data: watcherState } = useClusterState(cluster, isFleet);
  if (data === undefined) return <PendingPage title={texts.members} error={error} onRetry={() => void refetch()} />;
  const members = withLastAnswers(data.members, watcherState);
  // `unasked` names the members that were not polled, because the console has no address for them.
  const { unasked, alarms, quotaBytes, advice = [] } = data;
  const problems = data.problems?.[language] ?? [];
  // A restorer service of an older version sends advice but no list of problems. In that case, show all of its advice.
  const notes = advice.filter(({ problem }) => data.problems === undefined || ADVICE_BESIDE_PROBLEMS.has(problem));
  const unresponsiveCount = members.filter(({ answers }) => !answers).length;
  const memberCount = members.length + unasked.length;
  const titleIfAllRespond =
    unasked.length > 0
      ? clusterTexts.partlyChecked(members.length, memberCount, unasked.length)
      : (problems.length === 0 ? texts.allAnswer : texts.answerWithProblem)(memberCount);
  return (
    <main className="page">
      <h1>
        {isOld
          ? clusterTexts.silentSince(shortTime(dataUpdatedAt, language))
          : unresponsiveCount === 0
            ? titleIfAllRespond
            : texts.silentMembers(unresponsiveCount, memberCount)}
      </h1>
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      <Problems problems={problems} />
      {notes.map((one) => (
        <p key={one.en}>
          <Prose text={one[language]} />
        </p>
      ))}
      <Asked atMs={dataUpdatedAt} />
      <MemberTable members={members} silentSinceMs={isOld ? dataUpdatedAt : undefined} />
      {unasked.length > 0 && <p className="quiet small">{texts.unasked(unasked.join(', '))}</p>}
      <Sizes isOld={isOld} members={members} alarms={alarms} quotaBytes={quotaBytes} />
    </main>
  );
}
