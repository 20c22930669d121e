import type { FleetCluster } from '@etcd-ops/http-api';
import type { CSSProperties, ReactNode, Ref } from 'react';
import { grouped } from '../base/grouped.ts';
import { hrefOf, type Place } from '../base/place.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { formatBytes } from '../base/sizes.ts';
import { age, clockTime, DAY_MS, dayTime, shortTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { Icon } from '../parts/icon.tsx';
import { placesOfDeletion } from './deletion-places.ts';
import { useFleetTexts } from './use-fleet-texts.ts';
import { isDown, provenWords, reasonsOf, wordOf } from './state-words.ts';
import { barsPath } from '../timeline/view.ts';

const HEIGHT = 20;

/** A small bar chart of writes by hour. Hours that were not seen stay empty. */
function Spark({ counts }: { counts: readonly (number | null)[] }): ReactNode {
  const known = counts.map((count) => count ?? 0);
  return (
    <svg className="spark" viewBox={`0 0 ${counts.length} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      <path d={barsPath(known, { most: Math.max(...known), height: HEIGHT, up: true })} />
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
const LATE_MS = 5 * 60_000;
const SIGNS = { bad: 'bad', look: 'warn', fine: 'dot' } as const;

interface RowPlace {
  ref: Ref<HTMLDivElement>;
  'data-index': number;
  'aria-rowindex': number;
  style: CSSProperties;
}

export function ClusterRow(props: {
  cluster: FleetCluster;
  place: RowPlace;
  isCurrent: boolean;
  onFocus: () => void;
}): ReactNode {
  const { cluster, place, isCurrent, onFocus } = props;
  const texts = useFleetTexts();
  const { language } = usePreferences();
  const { name, state, urgency, proof, behind, labels, written, lastFull, nextFull } = cluster;
  return (
    <div role="row" className={`board-row ${urgency}`} {...place}>
      <span role="cell" className={`cell state-word ${urgency}`}>
        <Icon sign={state === 'no-answer' ? 'ring' : SIGNS[urgency]} />
        <span>{wordOf(cluster, texts)}</span>
      </span>
      <span role="cell" className="cell c-name">
        <a href={hrefOf({ page: 'timeline', cluster: name })} tabIndex={isCurrent ? 0 : -1} onFocus={onFocus}>
          {name}
        </a>
        {reasonsOf(cluster, texts, language).map((reason) => (
          <small key={reason} title={reason}>
            {reason}
          </small>
        ))}
      </span>
      <Restorable cluster={cluster} />
      <span role="cell" className="cell c-proof">
        {provenWords(proof, texts, language)}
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

function Restorable({ cluster: { restorableTo } }: { cluster: FleetCluster }): ReactNode {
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
  const isLate = nowMs - timeMs > LATE_MS;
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
  const share = quotaBytes === undefined ? undefined : databaseBytes / quotaBytes;
  return (
    <span role="cell" className="cell c-size">
      {share !== undefined && (
        <i className={`meter${isAlmostFull === true ? ' high' : ''}`} aria-hidden="true">
          <i style={{ width: `${Math.min(100, share * 100)}%` }} />
        </i>
      )}
      <span>
        {formatBytes(databaseBytes)}
        {quotaBytes !== undefined && <span className="quiet"> {texts.ofQuota(formatBytes(quotaBytes))}</span>}
      </span>
    </span>
  );
}

function NextStep({ cluster, isCurrent }: { cluster: FleetCluster; isCurrent: boolean }): ReactNode {
  const texts = useFleetTexts();
  const { name, state, urgency, since, deletion } = cluster;
  if (urgency === 'fine') return null;
  const step = (words: string, place: Place, className?: string): ReactNode => (
    <a
      className={className}
      href={hrefOf({ ...place, cluster: name })}
      tabIndex={isCurrent ? 0 : -1}
      aria-label={`${words}: ${name}`}
    >
      {words}
    </a>
  );
  if (isDown(cluster)) return step(texts.restore, { page: 'restore' }, 'button main');
  if (deletion !== undefined) {
    const { keys, undelete } = placesOfDeletion(name, deletion);
    return (
      <>
        {step(texts.undelete, undelete, 'urgent')}
        {step(texts.seeThen, keys)}
      </>
    );
  }
  return state === 'keys-lost'
    ? step(texts.seeThen, { page: 'keys', lost: since ?? '' })
    : step(texts.seeCause, { page: 'timeline' });
}
