import type { FleetCluster } from '@etcd-ops/http-api';
import { formatBytes } from '@etcd-ops/texts';
import type { CSSProperties, ReactNode, Ref } from 'react';
import { grouped } from '../base/grouped.ts';
import { hrefOf, type Route } from '../base/route.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, clockTime, DAY_MS, dayTime, shortTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import type { ListedCluster } from '../cluster/shown-health.ts';
import { Icon } from '../parts/icon.tsx';
import { oncePerCause, type SharedProblem } from '../problems/causes.ts';
import { shownMessage } from '../problems/shown-message.ts';
import { deletionRoutes } from './deletion-routes.ts';
import { useFleetTexts } from './use-fleet-texts.ts';
import { isDown, provenWords, wordOf } from './state-words.ts';
import { barsPath } from '../timeline/view.ts';

const HEIGHT = 20;

/** A small bar chart of writes per hour. Hours without data stay empty. */
function Spark({ counts }: { counts: readonly (number | null)[] }): ReactNode {
  const barHeights = counts.map((count) => count ?? 0);
  return (
    <svg className="spark" viewBox={`0 0 ${counts.length} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      <path d={barsPath(barHeights, { most: Math.max(...barHeights), height: HEIGHT, up: true })} />
    </svg>
  );
}

export const COLUMNS = [
  'state',
  'name',
  'restorable',
  'proof',
  'behind',
  'size',
  'written',
  'full',
  'labels',
  'step',
] as const;
/** The maximum number of problems shown in a cluster's table row. The cluster's own page shows all of its problems. */
const PROBLEMS_MAX = 4;
const SIGNS = { bad: 'bad', look: 'warn', unknown: 'ring', fine: 'dot' } as const;

interface VirtualRowProps {
  ref: Ref<HTMLDivElement>;
  'data-index': number;
  'aria-rowindex': number;
  style: CSSProperties;
}

export function ClusterRow(props: {
  cluster: ListedCluster;
  /** The problems that the page shows above the list. */
  shared: readonly SharedProblem[];
  rowProps: VirtualRowProps;
  isCurrent: boolean;
  onFocus: () => void;
}): ReactNode {
  const { cluster, shared, rowProps, isCurrent, onFocus } = props;
  const texts = useFleetTexts();
  const { language } = usePreferences();
  const { name, level, problems, proof, behind, labels, written, lastFull, nextFull } = cluster;
  // A problem that several clusters share is described once above the table, so the row only refers to it.
  const messages = oncePerCause(problems).map(({ group, message }) =>
    shared.some((one) => one.group?.key === group?.key) ? texts.seeAbove(group?.store) : message,
  );
  return (
    <div role="row" className={`board-row ${level}`} {...rowProps}>
      <span role="cell" className={`cell state-word ${level}`}>
        <Icon sign={SIGNS[level]} />
        <span>{wordOf(cluster, texts)}</span>
      </span>
      <span role="cell" className="cell c-name">
        <a href={hrefOf({ page: 'timeline', cluster: name })} tabIndex={isCurrent ? 0 : -1} onFocus={onFocus}>
          {name}
        </a>
        {messages.slice(0, PROBLEMS_MAX).map((message, index) => (
          <small key={index} title={shownMessage(message)}>
            {shownMessage(message)}
          </small>
        ))}
        {messages.length > PROBLEMS_MAX && <small>{texts.moreProblems(messages.length - PROBLEMS_MAX)}</small>}
      </span>
      <Restorable cluster={cluster} />
      <span role="cell" className="cell c-proof">
        {cluster.isProofUnknown ? texts.notKnown : provenWords(proof, texts, language)}
      </span>
      <span role="cell" className="cell c-behind">
        {behind === undefined ? <NotKnown /> : grouped(behind)}
      </span>
      <Size cluster={cluster} />
      <span role="cell" className="cell c-written">
        {written === undefined ? <NotKnown /> : <Spark counts={written} />}
      </span>
      <span
        role="cell"
        className="cell c-full"
        title={lastFull?.ok === true ? texts.lastFull(shortTime(Date.parse(lastFull.at), language)) : undefined}
      >
        {nextFull === undefined ? <NotKnown /> : clockTime(Date.parse(nextFull))}
        {lastFull?.ok === false && <FailedFull at={lastFull.at} />}
      </span>
      <span
        role="cell"
        className="cell c-labels"
        title={Object.entries(labels)
          .map((pair) => pair.join('='))
          .join(', ')}
      >
        {Object.values(labels).join(', ')}
      </span>
      <span role="cell" className="cell c-step">
        <NextStep cluster={cluster} isCurrent={isCurrent} />
      </span>
    </div>
  );
}

function FailedFull({ at }: { at: string }): ReactNode {
  const texts = useFleetTexts();
  const { language } = usePreferences();
  const timeMs = Date.parse(at);
  const isToday = Date.now() - timeMs < DAY_MS;
  return (
    <small className="late" title={shortTime(timeMs, language)}>
      {texts.failedFull(isToday ? clockTime(timeMs) : dayTime(timeMs, language))}
    </small>
  );
}

function NotKnown(): ReactNode {
  const texts = useFleetTexts();
  return (
    <abbr className="quiet" title={texts.notKnown}>
      ?
    </abbr>
  );
}

function Restorable({ cluster: { restorableTo, outcomes } }: { cluster: FleetCluster }): ReactNode {
  const texts = useFleetTexts();
  const common = useTexts();
  const { language } = usePreferences();
  const nowMs = useClock();
  if (restorableTo === undefined) {
    return (
      <span role="cell" className="cell c-restorable late">
        {texts.nothing}
      </span>
    );
  }
  const timeMs = Date.parse(restorableTo);
  const isLate = outcomes.current === 'warning' || outcomes.current === 'critical';
  return (
    <span role="cell" className={`cell c-restorable${isLate ? ' late' : ''}`}>
      <span className="phone-only">{texts.columns.restorable} </span>
      {common.ago(age(nowMs - timeMs, common))} {isLate && <small>{shortTime(timeMs, language)}</small>}
    </span>
  );
}

function Size({ cluster: { databaseBytes, quotaBytes, isAlmostFull } }: { cluster: FleetCluster }): ReactNode {
  const texts = useFleetTexts();
  if (databaseBytes === undefined) {
    return (
      <span role="cell" className="cell c-size">
        <NotKnown />
      </span>
    );
  }
  const quotaFraction = quotaBytes === undefined ? undefined : databaseBytes / quotaBytes;
  return (
    <span role="cell" className="cell c-size">
      {quotaFraction !== undefined && (
        <i className={`meter${isAlmostFull === true ? ' high' : ''}`} aria-hidden="true">
          <i style={{ width: `${Math.min(100, quotaFraction * 100)}%` }} />
        </i>
      )}
      <span>
        {formatBytes(databaseBytes)}
        {quotaBytes !== undefined && <span className="quiet"> {texts.ofQuota(formatBytes(quotaBytes))}</span>}
      </span>
    </span>
  );
}

/** Links to what the user should do next. Only the current row of the table (`isCurrent`) can be reached with Tab. */
function NextStep({ cluster, isCurrent }: { cluster: FleetCluster; isCurrent: boolean }): ReactNode {
  const texts = useFleetTexts();
  const { name, state, problems, since, deletion } = cluster;
  if (problems.length === 0) return null;
  const stepLink = (words: string, route: Route, className?: string): ReactNode => (
    <a
      className={className}
      href={hrefOf({ ...route, cluster: name })}
      tabIndex={isCurrent ? 0 : -1}
      aria-label={`${words}: ${name}`}
    >
      {words}
    </a>
  );
  const routes = deletion && deletionRoutes(name, deletion);
  const hasOtherProblems = problems.some(({ id }) => id !== 'deletion');
  return (
    <>
      {hasOtherProblems && stepLink(texts.seeRepair, { page: 'timeline' }, isDown(cluster) ? 'button main' : undefined)}
      {routes && stepLink(texts.undelete, routes.undelete, 'urgent')}
      {routes && stepLink(texts.seeThen, routes.keys)}
      {/* If no alarm identifies the deletion, the keys page searches for it. */}
      {routes === undefined && state === 'keys-lost' && stepLink(texts.seeThen, { page: 'keys', lost: since ?? '' })}
    </>
  );
}
