import type { Activity, Moment, Timeline } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import type { ClusterRoute } from '../base/route.ts';
import { clockTime, dayTime, longTime, zoneName } from '../base/times.ts';
import { Failure, lacksKey } from '../parts/failure.tsx';
import { Segments } from '../parts/segments.tsx';
import { Chart } from './chart.tsx';
import { MomentPanel } from './moment-panel.tsx';
import { Overview } from './overview.tsx';
import { useActivity } from './use-activity.ts';
import { useChoice } from './use-choice.ts';
import { RANGE_NAMES, viewOf, type RangeName, type View, rangeWith, RANGES } from './view.ts';

interface TimelineProps {
  route: ClusterRoute;
  timeline: Timeline;
  moment: Moment | undefined;
  /** The time up to which a fleet confirms that the backups are complete. In an idle cluster, it is later than the newest backup. */
  restorableTo?: string | undefined;
  /** Whether the cluster is unable to serve clients. */
  isDown: boolean;
  /** The revisions just before the deletions that already have an alarm above the chart. */
  alarms: readonly { timeline: number; revision: number }[];
  /** Whether the main button is highlighted. A page highlights only one button, and that of a problem listed above comes first. */
  hasMain: boolean;
  /** Whether the page already shows the store's error, so that this component must not repeat it. */
  isFailureShown: boolean;
}

const NO_BURSTS: Activity['bursts'] = [];

/** Shows what can be restored, and lets the user choose a point in time. */
export function TimelineBrowser(props: TimelineProps): ReactNode {
  const { route, timeline, moment, restorableTo, isDown, alarms, hasMain, isFailureShown } = props;
  const texts = useTexts();
  const { language } = usePreferences();
  const newestMs = Date.parse(timeline.newest?.time ?? '');
  const hasTimes = !Number.isNaN(newestMs);
  // `storedMs` is the time up to which the backups are complete. It is NaN without timestamps, as for a snapshot file.
  const storedMs = Math.max(newestMs, Date.parse(restorableTo ?? '') || 0);
  const nowMs = Math.max(Date.parse(timeline.asOf), hasTimes ? storedMs : 0);
  const storedSpan = { fromMs: Date.parse(timeline.ranges[0]?.fromTime ?? ''), toMs: storedMs };
  const [initialRange] = useState(() => rangeWith(storedSpan, nowMs));
  const [chosenRange, setRange] = useState<RangeName>();
  // During a new cluster's first hour, the chart's time range grows so that all backups stay visible. It stops growing once the user
  // chooses a range.
  const isFirstHour = initialRange !== undefined && RANGES[initialRange] < RANGES.hour;
  const range = chosenRange ?? (isFirstHour ? rangeWith(storedSpan, nowMs) : initialRange) ?? 'hour';
  /** The time to keep in view. If the backups ended more than a month ago, the view starts at their end instead of now. */
  const [shownMs, setShownMs] = useState(initialRange === undefined && hasTimes ? newestMs : undefined);
  const [dragged, setDragged] = useState<View>();
  const choice = useChoice(route, { timeline, moment });
  const chosenMs = moment?.time === undefined ? undefined : Date.parse(moment.time);
  const view = dragged ?? viewOf(range, nowMs, shownMs ?? chosenMs);
  const activity = useActivity(route.cluster, view, { timeline, enabled: hasTimes });
  const bursts = activity.data?.bursts ?? NO_BURSTS;
  const showRange = (name: RangeName): void => {
    setDragged(undefined);
    setRange(name);
  };
  const scrollTo = (timeMs: number): void => {
    setDragged(undefined);
    setShownMs(timeMs);
  };
  // Switch to the next shorter preset for a negative `by`, and otherwise to the next longer one.
  const zoom = (by: number): void => {
    const viewMs = view.toMs - view.fromMs;
    const next =
      by < 0
        ? RANGE_NAMES.findLast((name) => RANGES[name] < viewMs)
        : RANGE_NAMES.find((name) => RANGES[name] > viewMs);
    if (next !== undefined) showRange(next);
  };
  const choose = (timeMs: number): void => {
    // Let the view follow the chosen time again.
    setShownMs(undefined);
    choice.byTime(timeMs);
  };
  const isOneDay = view.toMs - view.fromMs <= 86_400_000;
  const endLabel = isOneDay ? `${clockTime(view.toMs)} ${zoneName(view.toMs)}` : dayTime(view.toMs, language);
  return (
    <section className={lacksKey(activity.error) ? 'travel sealed' : 'travel'} aria-label={texts.timeline}>
      {hasTimes && (
        <>
          <div className="travel-head">
            <h2>{texts.span(isOneDay ? longTime(view.fromMs, language) : dayTime(view.fromMs, language), endLabel)}</h2>
            <Segments
              label={texts.range}
              value={dragged === undefined ? range : undefined}
              choices={RANGE_NAMES.map((name) => [name, texts.rangeNames[name]])}
              onChoose={showRange}
            />
          </div>
          <Chart
            cluster={route.cluster}
            alarms={alarms}
            storedMs={storedMs}
            onDrag={setDragged}
            view={view}
            timeline={timeline}
            activity={activity.data}
            isLoading={activity.error === null}
            moment={moment}
            choice={choice}
            zoom={zoom}
            onTime={choose}
            onSeeKeys={choice.seeKeys}
          />
          {activity.error !== null && !isFailureShown && (
            <Failure error={activity.error} onRetry={() => void activity.refetch()} />
          )}
          <Overview cluster={route.cluster} timeline={timeline} view={view} onShow={scrollTo} onChoose={choice.byId} />
        </>
      )}
      <MomentPanel
        route={route}
        timeline={timeline}
        moment={moment}
        choice={choice}
        bursts={bursts}
        isDown={isDown}
        hasMain={hasMain}
      />
    </section>
  );
}
