import type { Moment, Point, Timeline } from '@etcd-ops/http-api';
import { useIsFetching } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { go, isPlanPage, type Route } from '../base/route.ts';
import { age, momentTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { useSettled } from '../base/use-settled.ts';
import { useActivity } from '../timeline/use-activity.ts';
import { barsOfBursts, barsPath, percentOf, RANGES, STEPS, viewOf } from '../timeline/view.ts';
import { Icon } from './icon.tsx';
import { MomentSwitch } from './moment-switch.tsx';
import { OlderState } from './older-state.tsx';
import { TimeText } from './time-text.tsx';

/** Returns a function that labels a point in time with its time, or with its revision if no time selects it. */
export function useMomentName(): (moment: {
  revision: number;
  time?: string | undefined;
  isTimeAmbiguous?: boolean;
}) => string {
  const { language } = usePreferences();
  const texts = useTexts();
  return ({ revision, time, isTimeAmbiguous = false }) =>
    time === undefined || isTimeAmbiguous
      ? texts.revision(revision.toLocaleString(language))
      : momentTime(Date.parse(time));
}

/** Returns the route of the same page for the current state. The keys page then shows the running cluster, without a comparison. */
export function routeAtPresent(route: Route): Route {
  const page = isPlanPage(route.page) ? 'keys' : route.page;
  return { ...route, page, at: undefined, since: page === 'usage' ? route.since : undefined };
}

/** The bar that shows which point in time a page displays, with a switch back to the current state. */
export function WhenStrip(props: { route: Route; moment: Moment; timeline: Timeline | undefined }): ReactNode {
  const { route, moment, timeline } = props;
  const { language } = usePreferences();
  const texts = useTexts();
  const nowMs = useClock();
  const nameOf = useMomentName();
  const momentName = nameOf(moment);
  const toNow = (): void => go(routeAtPresent(route));
  return (
    <section className="when" aria-label={texts.chosenMoment}>
      {isPlanPage(route.page) ? (
        <p className="direction">
          <span className="chip">
            <Icon sign="clock" />
            {momentName}
          </span>
          → <span className="now-dot" /> {texts.now}
        </p>
      ) : (
        <MomentSwitch value="then" then={momentName} onNow={toNow} />
      )}
      {moment.time === undefined || timeline === undefined ? (
        <span />
      ) : (
        <Chart cluster={route.cluster!} timeMs={Date.parse(moment.time)} timeline={timeline} />
      )}
      <p className="facts">
        {moment.time !== undefined && (
          <TimeText time={moment.time} revision={moment.revision}>
            {texts.ago(age(nowMs - Date.parse(moment.time), texts))}
          </TimeText>
        )}
        <code>{texts.revision(moment.revision.toLocaleString(language))}</code>
      </p>
      <OlderState moment={moment} route={{ ...route, cluster: route.cluster! }} />
    </section>
  );
}

/**
 * The bar that is shown when the running cluster is unreachable, and the page shows the newest backup instead. It has a link back to the
 * point in time that the user had chosen.
 */
export function StoredNowStrip(props: { route: Route; newest: Point; last: Moment | undefined }): ReactNode {
  const { route, newest, last } = props;
  const { language } = usePreferences();
  const texts = useTexts();
  const nowMs = useClock();
  const nameOf = useMomentName();
  const toThen = (): void => go(last === undefined ? { ...route, page: 'timeline' } : { ...route, at: last.id });
  return (
    <section className="when live" aria-label={texts.chosenMoment}>
      <MomentSwitch
        value="now"
        dated={texts.newest}
        then={last === undefined ? texts.chooseMoment : nameOf(last)}
        onThen={toThen}
      />
      <p className="facts">
        <span>{texts.asStored}</span>
        {newest.time !== undefined && <span>{texts.ago(age(nowMs - Date.parse(newest.time), texts))}</span>}
        <code>{texts.revision(newest.revision.toLocaleString(language))}</code>
      </p>
    </section>
  );
}

const WRITES_PX = 18;
const DELETES_PX = 10;
const IDLE_AFTER_MS = 400;

/** A small chart of the writes and deletes in the hour around the point in time, or less if the backups cover less than an hour. */
function Chart({ cluster, timeMs, timeline }: { cluster: string; timeMs: number; timeline: Timeline }): ReactNode {
  // Load the chart only after the page's other requests have finished, because they read the same backups.
  const requestsInFlight = useIsFetching({ predicate: ({ queryKey }) => !String(queryKey[0]).startsWith('live') });
  const isIdle = useSettled(String(requestsInFlight), IDLE_AFTER_MS) === '0';
  const [enabled, setEnabled] = useState(false);
  // Once enabled, the query stays enabled, because its own request ends the idle state.
  if (isIdle && !enabled) setEnabled(true);
  const [nowMs] = useState(Date.parse(timeline.asOf));
  const backupSpanMs = nowMs - Date.parse(timeline.ranges[0]?.fromTime ?? '');
  // Choose the shortest range that shows all backups with a margin.
  const range = (['fiveMinutes', 'quarter'] as const).find((name) => backupSpanMs < RANGES[name] * 0.9) ?? 'hour';
  const view = viewOf(range, Math.max(nowMs, timeMs), timeMs);
  const {
    writes = [],
    deletes = [],
    bursts = [],
  } = useActivity(cluster, view, { timeline: undefined, enabled }).data ?? {};
  return (
    <div className="strip" aria-hidden="true">
      <svg viewBox={`0 0 ${STEPS} ${WRITES_PX + DELETES_PX}`} preserveAspectRatio="none">
        <path d={barsPath(writes, { most: Math.max(0, ...writes), height: WRITES_PX, up: true })} />
        <path
          className="removed"
          transform={`translate(0 ${WRITES_PX})`}
          d={barsPath(deletes, { most: Math.max(0, ...deletes), height: DELETES_PX, up: false })}
        />
        <path
          // The bursts are drawn over the other deletes in their own colour.
          className="many"
          transform={`translate(0 ${WRITES_PX})`}
          d={barsPath(barsOfBursts(view, deletes, bursts), {
            most: Math.max(0, ...deletes),
            height: DELETES_PX,
            up: false,
          })}
        />
      </svg>
      <i className="line" />
      <i className="cursor" style={{ left: percentOf(view, timeMs) }} />
    </div>
  );
}
