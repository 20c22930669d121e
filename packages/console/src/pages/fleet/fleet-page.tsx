import { useEffect, useMemo, type ReactNode } from 'react';
import { NoAccess } from '../access/no-access.tsx';
import { useKnownSession, usePrefixedCommands } from '../access/session.ts';
import { ApiProblem } from '../base/api.ts';
import { grouped } from '../base/grouped.ts';
import { adjust, useRoute } from '../base/route.ts';
import { usePreferences } from '../base/preferences.ts';
import { shortTime, zonedTime } from '../base/times.ts';
import { LEVELS, toListed, type Level, type ListedCluster } from '../cluster/shown-health.ts';
import { CopyButton } from '../parts/copy-button.tsx';
import { PendingPage, useNoAnswerRemedy } from '../parts/failure.tsx';
import { Prose } from '../parts/prose.tsx';
import { Segments } from '../parts/segments.tsx';
import { sharedProblems, type SharedProblem } from '../problems/causes.ts';
import { Problems } from '../problems/problems.tsx';
import { useFleet } from './use-fleet.ts';
import { useFleetTexts } from './use-fleet-texts.ts';
import { Scoreboard } from './scoreboard.tsx';
import { matchesWords, wordOf } from './state-words.ts';

const ADD_COMMAND = 'etcd-ops cluster add --help';

const FILTERS = ['all', ...LEVELS] as const;
type Filter = (typeof FILTERS)[number];

/** The fleet overview, which lists all clusters. Those that need attention come first. */
export function FleetPage(): ReactNode {
  const texts = useFleetTexts();
  const { data, error, refetch, dataUpdatedAt, isOld } = useFleet();
  useEffect(() => {
    document.title = `${texts.clusters} – etcd-ops`;
  }, [texts]);
  const clusters = useMemo(() => (data?.clusters ?? []).map((cluster) => toListed(cluster, isOld)), [data, isOld]);
  const { isLimited, hasFleet } = useKnownSession() ?? {};
  // Only the clusters of a fleet or daemon have labels.
  if (isLimited === true && (hasFleet !== true || data?.clusters.length === 0)) return <NoAccess />;
  if (data === undefined) return <PendingPage title={texts.clusters} error={error} onRetry={() => void refetch()} />;
  const { asOf, problems = [] } = data;
  const sharedByClusters = sharedProblems(clusters);
  // A problem of the fleet's own services becomes the headline, unless a cluster has a critical problem.
  const isProblemHeadline = problems.length > 0 && clusters.every(({ verdict }) => verdict !== 'critical');
  return (
    <main className="page fleet">
      {isOld && <Stale error={error} sinceMs={dataUpdatedAt} onRetry={() => void refetch()} />}
      {!isProblemHeadline && <Headline clusters={clusters} isOld={isOld} />}
      <Problems problems={[...problems, ...sharedByClusters]} leads={isProblemHeadline} />
      {clusters.length === 0 ? <NoCluster /> : <Board clusters={clusters} shared={sharedByClusters} asOf={asOf} />}
    </main>
  );
}

/** Counts the clusters that need attention, and those whose backups are current. */
function Headline({ clusters, isOld }: { clusters: readonly ListedCluster[]; isOld: boolean }): ReactNode {
  const texts = useFleetTexts();
  if (clusters.length === 0) return <h1>{texts.noCluster}</h1>;
  const count = (wanted: Level): number => clusters.filter(({ level }) => level === wanted).length;
  // The level `bad` is critical, and `look` is a warning.
  const [bad, look, unknown] = [count('bad'), count('look'), count('unknown')];
  const current = clusters.filter(({ outcomes }) => outcomes.current === 'good');
  const titleWithoutProblems =
    unknown > 0 ? texts.notKnownOf(unknown, clusters.length) : texts.allFine(clusters.length);
  const title =
    bad > 0
      ? texts.needYou(bad, clusters.length)
      : look > 0
        ? texts.worthALook(look, clusters.length)
        : titleWithoutProblems;
  return (
    <div className="lead">
      <h1>{title}</h1>
      {!isOld && <p className="soft">{texts.restorable(current.length, clusters.length)}</p>}
    </div>
  );
}

function Board(props: {
  clusters: readonly ListedCluster[];
  shared: readonly SharedProblem[];
  asOf: string;
}): ReactNode {
  const { clusters, shared, asOf } = props;
  const texts = useFleetTexts();
  const { language } = usePreferences();
  // Keep the filter in the URL, so that it survives a reload, or opening a cluster's page and coming back.
  const { find: typed = '', state } = useRoute();
  const filter = FILTERS.find((one) => one === state) ?? 'all';
  const setFilter = (words: string, only: Filter): void =>
    adjust({
      page: 'fleet',
      find: words === '' ? undefined : words,
      state: only === 'all' ? undefined : only,
    });
  // The search also matches the state that a row shows, and the underlying state if another label hides it.
  const matching = clusters.filter((cluster) =>
    matchesWords(
      cluster,
      typed,
      [
        wordOf(cluster, texts),
        cluster.state === 'fine' ? '' : texts.states[cluster.state],
        cluster.level === 'unknown' ? texts.groups.unknown : '',
      ].join(' '),
    ),
  );
  const shown = matching.filter(({ level }) => filter === 'all' || level === filter);
  const count = (wanted: Filter): number =>
    wanted === 'all' ? matching.length : matching.filter(({ level }) => level === wanted).length;
  return (
    <>
      <div className="fleet-filter">
        <Segments
          label={texts.filterState}
          value={filter}
          choices={FILTERS.map((one) => [
            one,
            <>
              {texts.groups[one]} <span>{grouped(count(one))}</span>
            </>,
          ])}
          onChoose={(only) => setFilter(typed, only)}
        />
        <input
          type="search"
          aria-label={texts.filterText}
          placeholder={texts.filterText}
          value={typed}
          onChange={({ target }) => setFilter(target.value, filter)}
        />
        <p className="quiet small">{texts.asOf(zonedTime(Date.parse(asOf), language))}</p>
      </div>
      {shown.length === 0 ? (
        <section className="fleet-empty">
          <strong>{typed.trim() === '' || matching.length > 0 ? texts.noneHere : texts.noMatch(typed.trim())}</strong>
          <button type="button" className="button" onClick={() => setFilter('', 'all')}>
            {texts.clear}
          </button>
        </section>
      ) : (
        <Scoreboard clusters={shown} shared={shared} />
      )}
    </>
  );
}

function NoCluster(): ReactNode {
  const texts = useFleetTexts();
  const command = usePrefixedCommands(ADD_COMMAND);
  return (
    <section className="fleet-empty">
      <p>{texts.noClusterWhy}</p>
      <p>
        <code>{command}</code> <CopyButton text={command} />
      </p>
    </section>
  );
}

/** The notice above data that is no longer current. If there is no error, the response is overdue. */
export function Stale({
  error,
  sinceMs,
  onRetry,
}: {
  error: Error | null;
  sinceMs: number;
  onRetry: () => void;
}): ReactNode {
  const texts = useFleetTexts();
  const { language } = usePreferences();
  const remedy = useNoAnswerRemedy();
  return (
    <p className="stale" role="alert">
      <span>
        {/* A status below 500 is a refusal with its own remedy. Anything else counts as no response. */}
        {error instanceof ApiProblem && error.problem.status < 500 ? (
          <>
            <strong>{error.problem.title}</strong>: <Prose text={error.problem.remedy} />{' '}
            {texts.shownOf(shortTime(sinceMs, language))}
          </>
        ) : (
          <>
            <strong>{texts.noAnswerSince(shortTime(sinceMs, language))}</strong> {texts.shownOfThen}{' '}
            {error !== null && !(error instanceof ApiProblem) && <Prose text={remedy} />}
          </>
        )}
      </span>
      <button type="button" className="button" onClick={onRetry}>
        {texts.tryNow}
      </button>
    </p>
  );
}
