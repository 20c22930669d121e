import type { Activity, Moment, Timeline } from '@etcd-ops/http-api';
import { useState, type KeyboardEvent, type MouseEvent, type ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, clockTime, dayTime, shortTime } from '../base/times.ts';
import { formatBytes } from '../base/sizes.ts';
import { readable } from '../keys/readable.ts';
import { Icon } from '../parts/icon.tsx';
import {
  barsPath,
  eventsOf,
  isInView,
  labelledMarks,
  LATE_SHARE,
  marksOf,
  percentOf,
  shareOf,
  type View,
} from './view.ts';
import type { Choice } from './use-choice.ts';

interface ChartProps {
  view: View;
  timeline: Timeline;
  activity: Activity | undefined;
  moment: Moment | undefined;
  choice: Choice;
  zoom: (by: number) => void;
  onTime: (timeMs: number) => void;
  onSeeKeys: () => void;
}

const WRITES_PX = 120;
const DELETES_PX = 60;
/** `412 MB, proven` with its signs, and the margins of the chart. */
const FULL_WORDS_PX = 160;
const CHART_PX_MAX = 1_720;
const MINUTE_MS = 60_000;

/** A chart of writes (up), deletions (down), and stored backups. A click, the arrow keys and `[` `]` choose a moment. */
export function Chart(props: ChartProps): ReactNode {
  const { view, timeline, activity, moment, onTime } = props;
  const texts = useTexts();
  const { language } = usePreferences();
  const [hoverMs, setHoverMs] = useState<number>();
  const timeAt = ({ currentTarget, clientX }: MouseEvent): number => {
    const { left, width } = currentTarget.getBoundingClientRect();
    return view.fromMs + Math.min(1, Math.max(0, (clientX - left) / width)) * (view.toMs - view.fromMs);
  };
  const chosenMs = moment?.time === undefined ? undefined : Date.parse(moment.time);
  const valueText =
    moment === undefined || chosenMs === undefined
      ? texts.now
      : `${shortTime(chosenMs, language)}, ${texts.revision(moment.revision.toLocaleString(language))}`;
  return (
    <div className="chart">
      <div
        className="plot"
        role="slider"
        tabIndex={0}
        aria-label={texts.chosenMoment}
        aria-valuemin={Math.round(view.fromMs / 1_000)}
        aria-valuemax={Math.round(view.toMs / 1_000)}
        aria-valuenow={Math.round((chosenMs ?? view.toMs) / 1_000)}
        aria-valuetext={valueText}
        onClick={(event) => onTime(timeAt(event))}
        onMouseMove={(event) => setHoverMs(timeAt(event))}
        onMouseLeave={() => setHoverMs(undefined)}
        onKeyDown={(event) => onKey(event, props)}
      >
        {marksOf(view).map((timeMs) => (
          <i key={timeMs} className="mark" style={{ left: percentOf(view, timeMs) }}>
            {/* Words at the very edge would leave the chart. */}
            {shareOf(view, timeMs) < 0.98 && (
              <span>{view.toMs - view.fromMs > 86_400_000 ? dayTime(timeMs, language) : clockTime(timeMs)}</span>
            )}
          </i>
        ))}
        <Lanes view={view} timeline={timeline} activity={activity} />
        {hoverMs !== undefined && (
          <i className="hover" style={{ left: percentOf(view, hoverMs) }}>
            <span>{shortTime(hoverMs, language)}</span>
          </i>
        )}
        {chosenMs !== undefined && isInView(view, chosenMs) && (
          <>
            <i className="after" style={{ left: percentOf(view, chosenMs) }} />
            <i
              className={`cursor${chosenMs > (view.fromMs + view.toMs) / 2 ? ' late' : ''}`}
              style={{ left: percentOf(view, chosenMs) }}
            >
              <span className="chip">{shortTime(chosenMs, language)}</span>
            </i>
          </>
        )}
      </div>
      {activity !== undefined && [...activity.writes, ...activity.deletes].every((count) => count === 0) && (
        <p className="quiet small">{texts.noChanges}</p>
      )}
      {activity?.isEstimated === true && <p className="quiet small">{texts.estimated}</p>}
      <Bursts {...props} />
    </div>
  );
}

function onKey(event: KeyboardEvent, { timeline, activity, moment, choice, zoom, onSeeKeys, view }: ChartProps): void {
  const shownMs = moment?.time === undefined ? view.toMs : Date.parse(moment.time);
  const visit = (points: readonly { timeMs: number; at: string }[], isBack: boolean): void => {
    const next = isBack
      ? points.findLast(({ timeMs }) => timeMs < shownMs)
      : points.find(({ timeMs }) => timeMs > shownMs);
    if (next !== undefined) choice.byId(next.at);
  };
  const fulls = timeline.fulls.map(({ time, revision, timeline: of }) => ({
    timeMs: Date.parse(time ?? ''),
    at: `${revision}@${of}`,
  }));
  const events = eventsOf(timeline, activity?.bursts ?? []);
  const [first] = timeline.ranges;
  const { newest } = timeline;
  const actions: Record<string, () => void> = {
    ArrowLeft: () => (event.shiftKey ? choice.byTime(shownMs - MINUTE_MS) : choice.step(-1)),
    ArrowRight: () => (event.shiftKey ? choice.byTime(shownMs + MINUTE_MS) : choice.step(1)),
    PageUp: () => visit(fulls, true),
    PageDown: () => visit(fulls, false),
    '[': () => visit(events, true),
    ']': () => visit(events, false),
    '+': () => zoom(-1),
    '-': () => zoom(1),
    Home: () => first !== undefined && choice.byId(`${first.from}@${first.timeline}`),
    End: () => newest !== undefined && choice.byId(`${newest.revision}@${newest.timeline}`),
    Enter: onSeeKeys,
  };
  const action = actions[event.key];
  if (action === undefined || event.target !== event.currentTarget) return;
  event.preventDefault();
  action();
}

function Lanes({ view, timeline, activity }: Pick<ChartProps, 'view' | 'timeline' | 'activity'>): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  const { writes = [], deletes = [] } = activity ?? {};
  const [mostWrites, mostDeletes] = [Math.max(0, ...writes), Math.max(0, ...deletes)];
  const many = new Set(
    activity?.bursts.map(({ time }) => Math.floor(shareOf(view, Date.parse(time)) * deletes.length)),
  );
  const box = (height: number): string => `0 0 ${Math.max(1, writes.length)} ${height}`;
  return (
    <>
      <div className="lane writes">
        <b>{texts.writes}</b>
        {mostWrites > 0 && (
          <b className="peak">
            {texts.mostInStep(
              mostWrites.toLocaleString(language),
              age((view.toMs - view.fromMs) / writes.length, texts),
            )}
          </b>
        )}
        <svg viewBox={box(WRITES_PX)} preserveAspectRatio="none" aria-hidden="true">
          <path d={barsPath(writes, { most: mostWrites, height: WRITES_PX, up: true })} />
        </svg>
      </div>
      <div className="lane deletes">
        <b>{texts.deletes}</b>
        <svg viewBox={box(DELETES_PX)} preserveAspectRatio="none" aria-hidden="true">
          <path d={barsPath(deletes, { most: mostDeletes, height: DELETES_PX, up: false })} />
          <path
            className="many"
            d={barsPath(
              deletes.map((count, step) => (many.has(step) ? count : 0)),
              { most: mostDeletes, height: DELETES_PX, up: false },
            )}
          />
        </svg>
      </div>
      <div className="lane kept">
        <b>{texts.everyChange}</b>
        {timeline.ranges.map(({ fromTime, toTime, from, timeline: of }) => (
          <Span key={`${of}/${from}`} view={view} from={fromTime} to={toTime} />
        ))}
      </div>
      <Fulls view={view} fulls={timeline.fulls} />
    </>
  );
}

function Fulls({ view, fulls }: { view: View; fulls: Timeline['fulls'] }): ReactNode {
  const texts = useTexts();
  const shown = fulls
    .map((full) => ({ ...full, timeMs: Date.parse(full.time ?? '') }))
    .filter(({ timeMs }) => isInView(view, timeMs));
  const shares = shown.map(({ timeMs }) => shareOf(view, timeMs));
  const hasWords = labelledMarks(shares, FULL_WORDS_PX / Math.min(innerWidth, CHART_PX_MAX));
  return (
    <div className="lane fulls">
      <b>{texts.fulls}</b>
      {shown.map(({ timeMs, bytes, isProven, revision, timeline: of }, index) => {
        const words = isProven ? `${formatBytes(bytes)}, ${texts.proven}` : formatBytes(bytes);
        return (
          <span
            key={`${of}/${revision}/${timeMs}`}
            className={`full${shares[index]! > LATE_SHARE ? ' end' : ''}`}
            style={{ left: percentOf(view, timeMs) }}
            title={words}
          >
            {isProven && <Icon sign="check" />}
            {hasWords[index] === true && <small>{words}</small>}
          </span>
        );
      })}
    </div>
  );
}

export function Span({ view, from, to }: { view: View; from: string | undefined; to: string | undefined }): ReactNode {
  if (from === undefined || to === undefined) return null;
  const [fromMs, toMs] = [Date.parse(from), Date.parse(to)];
  if (toMs < view.fromMs || fromMs > view.toMs) return null;
  const left = percentOf(view, fromMs);
  return <i className="span" style={{ left, width: `calc(${percentOf(view, toMs)} - ${left})` }} />;
}

/** Markers of mass deletions, the most frequent reason for a visit. A click chooses the state before one. */
function Bursts({ view, activity, choice }: ChartProps): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  const shown = (activity?.bursts ?? []).filter(({ time }) => isInView(view, Date.parse(time)));
  if (shown.length === 0) return null;
  return (
    <ul className="bursts">
      {shown.map(({ time, deletes, seconds, namespace, under, before }) => (
        // A single marker is below its bar; several are side by side.
        <li
          key={time}
          style={
            shown.length > 1 ? {} : { marginLeft: `min(${percentOf(view, Date.parse(time))}, calc(100% - 220px))` }
          }
        >
          <button type="button" onClick={() => choice.byId(`${before.revision}@${before.timeline}`)}>
            <strong>{texts.burst(deletes, seconds)}</strong>
            <span>
              {namespace === undefined ? readable(under ?? '') : texts.ofNamespace(namespace)}
              {texts.comma}
              {shortTime(Date.parse(time), language)}
            </span>
          </button>
        </li>
      ))}
    </ul>
  );
}
