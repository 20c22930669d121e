import type { Point, Timeline } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import type { Texts } from '../base/texts-en.ts';
import { dayTime, momentTime } from '../base/times.ts';
import { usePinLabel, type PinLabel } from '../deleted/use-alarm-pins.ts';
import { Icon, type Sign } from '../parts/icon.tsx';
import { Span } from './chart.tsx';
import { useChartWidth } from './use-chart-width.ts';
import { groupMarks, percentOf, type View } from './view.ts';

/** The number of positions of the slider. */
const SLIDER_STEPS = 200;
const ICON_PX = 18;
/** How many of the most recent gaps in the backups get a label. A cluster that was often unreachable has hundreds of gaps. */
const GAPS_NAMED = 2;

/**
 * A minimap of the whole history, with a slider that moves the chart's window. It marks pins, forks, gaps, and the full snapshots that
 * retention removes next (`isLeaving`).
 */
export function Overview(props: {
  cluster: string;
  timeline: Timeline;
  view: View;
  onShow: (timeMs: number) => void;
  /** Chooses a point in time by its id. */
  onChoose: (id: string) => void;
}): ReactNode {
  const { cluster, timeline, view, onShow, onChoose } = props;
  const texts = useTexts();
  const [gapsNamed, setGapsNamed] = useState(GAPS_NAMED);
  const named = { ...timeline, gaps: timeline.gaps.slice(-gapsNamed) };
  const signs = listSigns(named, texts, usePinLabel(cluster, timeline));
  const { language } = usePreferences();
  const times = [...timeline.ranges.map(({ fromTime }) => fromTime), ...timeline.fulls.map(({ time }) => time)];
  const firstMs = Math.min(...times.flatMap((time) => (time === undefined ? [] : [Date.parse(time)])));
  const lastMs = Date.parse(timeline.newest?.time ?? '');
  // The span is at least 1 ms long, which avoids a division by zero.
  const whole = { fromMs: firstMs, toMs: Math.max(lastMs, firstMs + 1) };
  const middleMs = Math.min(Math.max((view.fromMs + view.toMs) / 2, firstMs), lastMs);
  const leavingMs = timeline.fulls.flatMap(({ time, isLeaving }) =>
    isLeaving === true && time !== undefined ? [Date.parse(time)] : [],
  );
  const timedSigns = signs.flatMap(([sign, , { time }]) =>
    time === undefined ? [] : { sign, timeMs: Date.parse(time) },
  );
  const marks = groupMarks(whole, timedSigns, ICON_PX / useChartWidth());
  return (
    <div className="overview">
      <div className="lane">
        <b>{texts.whole}</b>
        {timeline.ranges.map(({ fromTime, toTime, from, timeline: timelineNumber }) => (
          <Span key={`${timelineNumber}/${from}`} view={whole} from={fromTime} to={toTime} />
        ))}
        {leavingMs.length > 0 && (
          <i
            className="leaving"
            title={texts.leaving}
            style={{
              left: percentOf(whole, Math.min(...leavingMs)),
              right: `calc(100% - ${percentOf(whole, Math.max(...leavingMs))} - 6px)`,
            }}
          />
        )}
        {timeline.fulls.map(({ time, revision }) => (
          <i key={`${revision}/${time}`} className="tick" style={{ left: percentOf(whole, Date.parse(time ?? '')) }} />
        ))}
        {marks.map(({ share, items }) => (
          <i key={share} className="event" style={{ left: `${share * 100}%` }}>
            <Icon sign={items.at(-1)!.sign} />
          </i>
        ))}
        <i
          className="window"
          style={{
            left: percentOf(whole, view.fromMs),
            right: `calc(100% - ${percentOf(whole, view.toMs)})`,
          }}
        />
        <input
          type="range"
          aria-label={texts.overview}
          aria-valuetext={dayTime(middleMs, language)}
          min={0}
          max={SLIDER_STEPS}
          value={Math.round(((middleMs - firstMs) / (whole.toMs - firstMs)) * SLIDER_STEPS)}
          onChange={({ target }) => onShow(firstMs + (Number(target.value) / SLIDER_STEPS) * (whole.toMs - firstMs))}
        />
      </div>
      <Signs signs={signs} whole={whole} onChoose={onChoose} isLeaving={leavingMs.length > 0} />
      {timeline.gaps.length > gapsNamed && (
        <button type="button" className="button bare" onClick={() => setGapsNamed(Infinity)}>
          {texts.earlierGaps(timeline.gaps.length - gapsNamed)}
        </button>
      )}
    </div>
  );
}

/** Lists the pinned revisions, restores and backup gaps below the minimap. Clicking an entry selects its point in time. */
function Signs(props: {
  signs: readonly [Sign, string, Point][];
  whole: View;
  isLeaving: boolean;
  onChoose: (id: string) => void;
}): ReactNode {
  const { signs, whole, isLeaving, onChoose } = props;
  const texts = useTexts();
  const { language } = usePreferences();
  return (
    <p className="signs">
      <span>{texts.backupsSince(dayTime(whole.fromMs, language))}</span>
      {isLeaving && <em>{texts.leaving}</em>}
      {signs.map(([sign, words, { time, revision, timeline: timelineNumber }]) => (
        <button
          key={`${sign}/${timelineNumber}/${revision}/${words}`}
          type="button"
          className="sign"
          onClick={() => onChoose(`${revision}@${timelineNumber}`)}
        >
          <Icon sign={sign} />
          {time !== undefined && <span className="quiet">{momentTime(Date.parse(time))}</span>}
          <span className="words" title={words}>
            {words}
          </span>
        </button>
      ))}
    </p>
  );
}

/** Returns the icon, the label and the point in time of each pin, fork and gap, oldest first. */
function listSigns({ pins, forks, gaps }: Timeline, texts: Texts, pinLabel: PinLabel): [Sign, string, Point][] {
  const signs = [
    ...pins.map((pin): [Sign, string, Point] => ['flag', pinLabel(pin), pin]),
    ...forks.map((fork): [Sign, string, Point] => ['fork', texts.fork, fork]),
    ...gaps.map(({ after }): [Sign, string, Point] => ['ring', texts.gap, after]),
  ];
  return signs.toSorted(([, , left], [, , right]) => Date.parse(left.time ?? '') - Date.parse(right.time ?? ''));
}
