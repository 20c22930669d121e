import type { Activity, Moment, Timeline } from '@etcd-ops/http-api';
import { formatDuration } from '@etcd-ops/messages';
import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask, clusterPath } from '../base/api.ts';
import type { ClusterPlace } from '../base/place.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, clockTime, dayTime, longTime, shortTime, zoneName } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Segments } from '../parts/segments.tsx';
import { Chart } from './chart.tsx';
import { MomentPanel } from './moment-panel.tsx';
import { Overview } from './overview.tsx';
import { useChoice } from './use-choice.ts';
import { isStillInPlace, RANGE_NAMES, viewOf, type RangeName, type View } from './view.ts';

interface TimelineProps {
  place: ClusterPlace;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
}

const STEPS = 180;
const NO_BURSTS: Activity['bursts'] = [];

/** Shows what can be restored, and lets the reader choose a moment. */
export function TimelinePage({
  place,
  timeline,
  moment,
  restorableTo,
  notice,
  children,
}: TimelineProps & { restorableTo?: string | undefined; notice?: ReactNode; children?: ReactNode }): ReactNode {
  const texts = useTexts();
  if (timeline === undefined) {
    return (
      <main className="page">
        <h1>{texts.timeline}</h1>
        {notice}
        <Waiting>{texts.loading}</Waiting>
      </main>
    );
  }
  return (
    <main className="page">
      <Headline timeline={timeline} restorableTo={restorableTo} />
      {notice}
      {timeline.newest !== undefined && <Travel place={place} timeline={timeline} moment={moment} />}
      {children}
    </main>
  );
}

/** `restorableTo`: a running fleet knows that nothing has changed since the newest backup. */
function Headline(props: { timeline: Timeline; restorableTo: string | undefined }): ReactNode {
  const { timeline, restorableTo } = props;
  const texts = useTexts();
  const { language } = usePreferences();
  const nowMs = useClock();
  const { newest, ranges, gaps, provedAt, recoveryMs } = timeline;
  const [first] = ranges;
  if (newest === undefined || first === undefined) {
    return <Lead title={texts.nothingRestorable}>{texts.nothingRestorableWhy}</Lead>;
  }
  if (newest.time === undefined) {
    const [from, to] = [first.from.toLocaleString(language), newest.revision.toLocaleString(language)];
    return <Lead title={texts.fileHolds(from, to)}>{texts.fileHoldsWhy}</Lead>;
  }
  const since = shortTime(Date.parse(first.fromTime ?? newest.time), language);
  const proof = provedAt === undefined ? texts.neverProven : texts.provenAt(shortTime(Date.parse(provedAt), language));
  return (
    <Lead title={texts.restorableTo(texts.ago(age(nowMs - Date.parse(restorableTo ?? newest.time), texts)))}>
      {texts.anySince(since, gaps.length)} {proof}
      {recoveryMs !== undefined && ` ${texts.recoveryTook(formatDuration(recoveryMs))}`}
    </Lead>
  );
}

function Lead({ title, children }: { title: string; children: ReactNode }): ReactNode {
  return (
    <div className="lead">
      <h1>{title}</h1>
      <p>{children}</p>
    </div>
  );
}

function Travel({ place, timeline, moment }: TimelineProps & { timeline: Timeline }): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  const [range, setRange] = useState<RangeName>('hour');
  const [shownMs, setShownMs] = useState<number>();
  const choice = useChoice(place, { timeline, moment });
  const newestMs = Date.parse(timeline.newest?.time ?? '');
  const chosenMs = moment?.time === undefined ? undefined : Date.parse(moment.time);
  const hasTimes = !Number.isNaN(newestMs);
  const view = viewOf(range, hasTimes ? newestMs : 0, shownMs ?? chosenMs);
  const activity = useActivity(place.cluster, view, hasTimes);
  const bursts = activity.data?.bursts ?? NO_BURSTS;
  const zoom = (by: number): void => {
    const next = RANGE_NAMES[RANGE_NAMES.indexOf(range) + by];
    if (next !== undefined) setRange(next);
  };
  const choose = (timeMs: number): void => {
    setShownMs(undefined);
    choice.byTime(timeMs);
  };
  const isOneDay = view.toMs - view.fromMs <= 86_400_000;
  const end = isOneDay ? `${clockTime(view.toMs)} ${zoneName(view.toMs)}` : dayTime(view.toMs, language);
  return (
    <section className="travel" aria-label={texts.timeline}>
      {hasTimes && (
        <>
          <div className="travel-head">
            <h2>{texts.span(isOneDay ? longTime(view.fromMs, language) : dayTime(view.fromMs, language), end)}</h2>
            <Segments
              label={texts.range}
              value={range}
              choices={RANGE_NAMES.map((name) => [name, texts.rangeNames[name]])}
              onChoose={setRange}
            />
          </div>
          <Chart
            view={view}
            timeline={timeline}
            activity={activity.data}
            moment={moment}
            choice={choice}
            zoom={zoom}
            onTime={choose}
            onSeeKeys={choice.seeKeys}
          />
          {activity.error !== null && <Failure error={activity.error} onRetry={() => void activity.refetch()} />}
          <Overview timeline={timeline} view={view} onShow={setShownMs} onChoose={choice.byId} />
        </>
      )}
      <MomentPanel place={place} timeline={timeline} moment={moment} choice={choice} bursts={bursts} />
    </section>
  );
}

function useActivity(cluster: string, view: View, enabled: boolean) {
  const { fromMs, toMs } = view;
  const span = { from: new Date(fromMs).toISOString(), to: new Date(toMs).toISOString(), steps: STEPS };
  return useQuery({
    queryKey: ['activity', cluster, span],
    queryFn: async () => await ask<Activity>(clusterPath(cluster, 'activity'), span),
    enabled,
    placeholderData: (last, query) =>
      last !== undefined && query?.queryKey[1] === cluster && isStillInPlace(last, view) ? last : undefined,
    staleTime: Infinity,
  });
}
