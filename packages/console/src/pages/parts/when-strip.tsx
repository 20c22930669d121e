import type { Moment, Point, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { go, type Place } from '../base/place.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, shortTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { Icon } from './icon.tsx';
import { MomentSwitch } from './moment-switch.tsx';
import { TimeText } from './time-text.tsx';

/** Returns the name of a moment: its time, or its revision if no time is known. */
export function useMomentName(): (moment: { revision: number; time?: string | undefined }) => string {
  const { language } = usePreferences();
  const texts = useTexts();
  return ({ revision, time }) =>
    time === undefined ? texts.revision(revision.toLocaleString(language)) : shortTime(Date.parse(time), language);
}

/** The same page about now. Keys of now are those of the running cluster, which is compared with nothing. */
export function nowOf(place: Place): Place {
  const page = place.page === 'undelete' ? 'keys' : place.page;
  return { ...place, page, at: undefined, since: page === 'usage' ? place.since : undefined };
}

/** Shows the chosen moment, on every page except the timeline. */
export function WhenStrip(props: { place: Place; moment: Moment; timeline: Timeline | undefined }): ReactNode {
  const { place, moment, timeline } = props;
  const { language } = usePreferences();
  const texts = useTexts();
  const nowMs = useClock();
  const nameOf = useMomentName();
  const shown = nameOf(moment);
  const toNow = (): void => go(nowOf(place));
  return (
    <section className="when" aria-label={texts.chosenMoment}>
      {place.page === 'undelete' ? (
        <p className="direction">
          <span className="chip">
            <Icon sign="clock" />
            {shown}
          </span>
          → <span className="now-dot" /> {texts.now}
        </p>
      ) : (
        <MomentSwitch value="then" then={shown} onNow={toNow} />
      )}
      <Strip moment={moment} timeline={timeline} />
      <p className="facts">
        {moment.time !== undefined && (
          <TimeText time={moment.time} revision={moment.revision}>
            {texts.ago(age(nowMs - Date.parse(moment.time), texts))}
          </TimeText>
        )}
        <code>{texts.revision(moment.revision.toLocaleString(language))}</code>
      </p>
    </section>
  );
}

/** Above the newest stored keys, where the running cluster cannot be reached: the way back to the moment. */
export function StoredNowStrip(props: { place: Place; newest: Point; last: Moment | undefined }): ReactNode {
  const { place, newest, last } = props;
  const { language } = usePreferences();
  const texts = useTexts();
  const nowMs = useClock();
  const nameOf = useMomentName();
  const toThen = (): void => go(last === undefined ? { ...place, page: 'timeline' } : { ...place, at: last.id });
  return (
    <section className="when live" aria-label={texts.chosenMoment}>
      <MomentSwitch value="now" then={last === undefined ? texts.chooseMoment : nameOf(last)} onThen={toThen} />
      <p className="facts">
        <span>{texts.asStored}</span>
        {newest.time !== undefined && <span>{texts.ago(age(nowMs - Date.parse(newest.time), texts))}</span>}
        <code>{texts.revision(newest.revision.toLocaleString(language))}</code>
      </p>
    </section>
  );
}

/** Position of the moment within all stored history. */
function Strip({ moment: { time }, timeline }: { moment: Moment; timeline: Timeline | undefined }): ReactNode {
  const from = timeline?.ranges[0]?.fromTime;
  const to = timeline?.newest?.time;
  if (from === undefined || to === undefined || time === undefined) return <span />;
  const [fromMs, toMs] = [Date.parse(from), Date.parse(to)];
  const share = (one: string): string => `${((Date.parse(one) - fromMs) / Math.max(1, toMs - fromMs)) * 100}%`;
  return (
    <div className="strip" aria-hidden="true">
      <i className="line" />
      {timeline?.fulls.map((full) => (
        <i key={`${full.timeline}/${full.revision}`} className="tick" style={{ left: share(full.time ?? from) }} />
      ))}
      <i className="cursor" style={{ left: share(time) }} />
    </div>
  );
}
