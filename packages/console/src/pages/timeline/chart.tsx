import type { Activity, Moment, Timeline } from '@etcd-ops/http-api';
import { useState, type KeyboardEvent, type MouseEvent, type ReactNode, useRef, type PointerEvent } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { age, clockTime, dayTime, momentTime, shortTime, typedTime } from '../base/times.ts';
import { useDeletedTexts } from '../deleted/deleted-texts.ts';
import { useBurstDeletions } from '../deleted/use-deleted.ts';
import { useStandings, type Standing } from '../deleted/use-standings.ts';
import { BurstNumbers, Bursts } from './bursts.tsx';
import { Fulls } from './fulls.tsx';
import type { Burst } from './use-activity.ts';
import {
  barsOfBursts,
  barsPath,
  eventsOf,
  isInView,
  LATE_SHARE,
  marksOf,
  percentOf,
  shareOf,
  type View,
  outagesOf,
  viewBetween,
} from './view.ts';
import type { Choice } from './use-choice.ts';

interface ChartProps {
  cluster: string;
  /** The time up to which every change is in the backups. */
  storedMs: number;
  onDrag: (view: View) => void;
  view: View;
  timeline: Timeline;
  /** It is undefined while the writes and deletes are loading, and if they could not be read. */
  activity: Activity | undefined;
  isLoading: boolean;
  /** The revisions just before the deletions that already have an alarm above the chart. */
  alarms: readonly Burst['before'][];
  moment: Moment | undefined;
  /** The actions that select a point in time. */
  choice: Choice;
  /** Zooms in for -1, and out for 1. */
  zoom: (by: number) => void;
  /** Called with the time at which the user clicked. */
  onTime: (timeMs: number) => void;
  onSeeKeys: () => void;
}

const WRITES_PX = 120;
const DELETES_PX = 60;
const MINUTE_MS = 60_000;
/** The minimum distance of a drag. A shorter movement counts as a click. */
const DRAG_PX_MIN = 6;

/** A chart of writes (up), deletions (down) and backups. A click, the arrow keys and `[` `]` choose a point in time; dragging zooms in. */
export function Chart(props: ChartProps): ReactNode {
  const { view, timeline, activity, moment, storedMs, onTime, onDrag } = props;
  const texts = useTexts();
  const standingOf = useBurstStandings(props);
  const isBack = (burst: Burst): boolean => standingOf(burst)?.answer === 'yes';
  const deletedTexts = useDeletedTexts();
  const { language } = usePreferences();
  const [hoverMs, setHoverMs] = useState<number>();
  const timeAt = ({ currentTarget, clientX }: MouseEvent): number => {
    const { left, width } = currentTarget.getBoundingClientRect();
    return view.fromMs + Math.min(1, Math.max(0, (clientX - left) / width)) * (view.toMs - view.fromMs);
  };
  // Where the pointer was pressed. The press becomes a drag only after `DRAG_PX_MIN`.
  const pressed = useRef<{ x: number; timeMs: number }>(undefined);
  const [draggedFromMs, setDraggedFromMs] = useState<number>();
  const onMove = (event: PointerEvent): void => {
    setHoverMs(timeAt(event));
    const from = pressed.current;
    if (from !== undefined && Math.abs(event.clientX - from.x) >= DRAG_PX_MIN) setDraggedFromMs(from.timeMs);
  };
  const onPress = (event: PointerEvent): void => {
    // Only the primary button starts a click or a drag.
    if (event.button !== 0) return;
    pressed.current = { x: event.clientX, timeMs: timeAt(event) };
    event.currentTarget.setPointerCapture(event.pointerId);
  };
  const endDrag = (): void => {
    pressed.current = undefined;
    setDraggedFromMs(undefined);
    setHoverMs(undefined);
  };
  const onRelease = (event: PointerEvent): void => {
    const from = pressed.current;
    if (from === undefined) return;
    if (Math.abs(event.clientX - from.x) < DRAG_PX_MIN) onTime(timeAt(event));
    else onDrag(viewBetween(from.timeMs, timeAt(event)));
    endDrag();
  };
  const viewMs = view.toMs - view.fromMs;
  // Axis labels show the date in a view of more than a day, and seconds (`hh:mm:ss`) in a view of less than four minutes.
  const markName = (timeMs: number): string =>
    viewMs > 86_400_000
      ? dayTime(timeMs, language)
      : viewMs < 4 * MINUTE_MS
        ? typedTime(timeMs).slice(-8)
        : clockTime(timeMs);
  const chosenMs = moment?.time === undefined ? undefined : Date.parse(moment.time);
  const valueText =
    moment === undefined || chosenMs === undefined
      ? texts.now
      : `${momentTime(chosenMs)}, ${texts.revision(moment.revision.toLocaleString(language))}`;
  return (
    <div className="chart">
      <div className="drawing">
        {activity === undefined && (
          <p className="uncounted" role="status">
            {props.isLoading ? texts.countingChanges : texts.changesUnknown}
          </p>
        )}
        <div
          className="plot"
          role="slider"
          tabIndex={0}
          aria-label={texts.chosenMoment}
          aria-valuemin={Math.round(view.fromMs / 1_000)}
          aria-valuemax={Math.round(view.toMs / 1_000)}
          aria-valuenow={Math.round((chosenMs ?? view.toMs) / 1_000)}
          aria-valuetext={valueText}
          onPointerDown={onPress}
          onPointerMove={onMove}
          onPointerUp={onRelease}
          onPointerCancel={endDrag}
          onPointerLeave={endDrag}
          onKeyDown={(event) => onKey(event, props)}
        >
          {marksOf(view).map((timeMs) => (
            <i key={timeMs} className="mark" style={{ left: percentOf(view, timeMs) }}>
              {/* A label at the very edge would overflow the chart. */}
              {shareOf(view, timeMs) < 0.98 && <span>{markName(timeMs)}</span>}
            </i>
          ))}
          {outagesOf(timeline, storedMs)
            .filter(({ fromMs, toMs }) => toMs > view.fromMs && fromMs < view.toMs)
            .map((outage) => (
              <i key={outage.fromMs} className="outage" style={horizontalSpan(view, outage)}>
                <span>{texts.notStored}</span>
              </i>
            ))}
          <Lanes isBack={isBack} view={view} timeline={timeline} activity={activity} storedMs={storedMs} />
          {draggedFromMs !== undefined && hoverMs !== undefined && (
            <i className="dragged" style={horizontalSpan(view, viewBetween(draggedFromMs, hoverMs))} />
          )}
          {hoverMs !== undefined && (
            <Hover view={view} activity={hoverMs <= storedMs ? activity : undefined} timeMs={hoverMs} />
          )}
          {chosenMs !== undefined && isInView(view, chosenMs) && (
            <>
              <i className="after" style={{ left: percentOf(view, chosenMs) }} />
              <i
                className={`cursor${chosenMs > (view.fromMs + view.toMs) / 2 ? ' late' : ''}`}
                style={{ left: percentOf(view, chosenMs) }}
              >
                <span className="chip">{momentTime(chosenMs)}</span>
              </i>
            </>
          )}
        </div>
        <Bursts
          cluster={props.cluster}
          view={view}
          bursts={activity?.bursts ?? []}
          isShownAbove={(burst) => !isBack(burst) && hasAlarm(props.alarms, burst)}
          standingOf={standingOf}
          onChoose={props.choice.byId}
        />
      </div>
      <p className="quiet small">
        {activity?.isEstimated === true
          ? texts.estimated
          : activity !== undefined && [...activity.writes, ...activity.deletes].every((count) => count === 0)
            ? texts.noChanges
            : texts.dragHint}
        {(activity?.isEstimated === true || activity?.deletes.some((count) => count > 0) === true) && (
          <>
            {` ${texts.largestDeletions} `}
            <a className="all-deletions" href={hrefOf({ page: 'deleted', cluster: props.cluster })}>
              {deletedTexts.seeAll}
            </a>
          </>
        )}
      </p>
    </div>
  );
}

/** Returns a function that says whether the deletion of a burst is restored, or returns undefined while the deletion is not known. */
function useBurstStandings({ cluster, timeline, activity }: ChartProps): (burst: Burst) => Standing | undefined {
  const bursts = activity?.bursts ?? [];
  const deletionOf = useBurstDeletions(cluster, timeline, bursts);
  const standingOf = useStandings(
    cluster,
    timeline,
    bursts.flatMap((burst) => deletionOf(burst) ?? []),
  );
  return (burst) => {
    const deletion = deletionOf(burst);
    return deletion && standingOf(deletion);
  };
}

function horizontalSpan(view: View, { fromMs, toMs }: View): { left: string; right: string } {
  return { left: percentOf(view, fromMs), right: `calc(100% - ${percentOf(view, toMs)})` };
}

/** The time under the pointer, and the counts of its bar. */
function Hover({ view, activity, timeMs }: { view: View; activity: Activity | undefined; timeMs: number }): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  const share = shareOf(view, timeMs);
  const step = Math.floor(share * (activity?.writes.length ?? 0));
  const writes = activity?.writes[step];
  return (
    <i className={share > LATE_SHARE ? 'hover late' : 'hover'} style={{ left: percentOf(view, timeMs) }}>
      <span>
        {shortTime(timeMs, language)}
        {writes !== undefined &&
          ` · ${texts.stepCounts(writes, activity!.isEstimated ? undefined : activity!.deletes[step])}`}
      </span>
    </i>
  );
}

/** Handles the chart's keyboard shortcuts. */
function onKey(event: KeyboardEvent, { timeline, activity, moment, choice, zoom, onSeeKeys, view }: ChartProps): void {
  const shownMs = moment?.time === undefined ? view.toMs : Date.parse(moment.time);
  const jumpToNext = (points: readonly { timeMs: number; at: string }[], isBackwards: boolean): void => {
    const next = isBackwards
      ? points.findLast(({ timeMs }) => timeMs < shownMs)
      : points.find(({ timeMs }) => timeMs > shownMs);
    if (next !== undefined) choice.byId(next.at);
  };
  const fulls = timeline.fulls.map(({ time, revision, timeline: timelineNumber }) => ({
    timeMs: Date.parse(time ?? ''),
    at: `${revision}@${timelineNumber}`,
  }));
  const events = eventsOf(timeline, activity?.bursts ?? []);
  const [first] = timeline.ranges;
  const { newest } = timeline;
  const actions: Record<string, () => void> = {
    ArrowLeft: () => (event.shiftKey ? choice.byTime(shownMs - MINUTE_MS) : choice.step(-1)),
    ArrowRight: () => (event.shiftKey ? choice.byTime(shownMs + MINUTE_MS) : choice.step(1)),
    PageUp: () => jumpToNext(fulls, true),
    PageDown: () => jumpToNext(fulls, false),
    '[': () => jumpToNext(events, true),
    ']': () => jumpToNext(events, false),
    '+': () => zoom(-1),
    '-': () => zoom(1),
    Home: () => first !== undefined && choice.byId(`${first.from}@${first.timeline}`),
    End: () => newest !== undefined && choice.byId(`${newest.revision}@${newest.timeline}`),
    Enter: onSeeKeys,
  };
  const action = actions[event.key];
  // Ignore keys that were pressed in an element inside the chart.
  if (action === undefined || event.target !== event.currentTarget) return;
  event.preventDefault();
  action();
}

/** The four lanes of the chart: writes, deletions, the restorable ranges and the full snapshots. */
function Lanes({
  view,
  timeline,
  activity,
  storedMs,
  isBack,
}: Pick<ChartProps, 'view' | 'timeline' | 'activity' | 'storedMs'> & { isBack: (burst: Burst) => boolean }): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  const { writes = [], deletes = [], bursts = [] } = activity ?? {};
  const [mostWrites, mostDeletes] = [Math.max(0, ...writes), Math.max(0, ...deletes)];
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
              barsOfBursts(
                view,
                deletes,
                bursts.filter((burst) => !isBack(burst)),
              ),
              { most: mostDeletes, height: DELETES_PX, up: false },
            )}
          />
        </svg>
        <BurstNumbers view={view} bursts={bursts} isBack={isBack} />
      </div>
      <div className="lane kept">
        <b>{texts.everyChange}</b>
        {timeline.ranges.map(({ fromTime, toTime, from, timeline: timelineNumber }, index, { length }) => (
          <Span
            key={`${timelineNumber}/${from}`}
            view={view}
            from={fromTime}
            to={index === length - 1 ? new Date(storedMs).toISOString() : toTime}
          />
        ))}
      </div>
      <Fulls view={view} fulls={timeline.fulls} />
    </>
  );
}

/** A bar between two times. Nothing is drawn if a time is unknown, or if the bar is outside the view. */
export function Span({ view, from, to }: { view: View; from: string | undefined; to: string | undefined }): ReactNode {
  if (from === undefined || to === undefined) return null;
  const [fromMs, toMs] = [Date.parse(from), Date.parse(to)];
  if (toMs < view.fromMs || fromMs > view.toMs) return null;
  const left = percentOf(view, fromMs);
  return <i className="span" style={{ left, width: `calc(${percentOf(view, toMs)} - ${left})` }} />;
}

function hasAlarm(states: ChartProps['alarms'], { before }: Burst): boolean {
  return states.some(({ timeline, revision }) => timeline === before.timeline && revision === before.revision);
}
