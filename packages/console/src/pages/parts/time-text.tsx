import { useId, type ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { exactTime, momentTime, shortTime } from '../base/times.ts';
import { CopyButton } from './copy-button.tsx';

/** Shows a time, or `children` instead. A click reveals the time zone, the UTC time and the revision, for copying. */
export function TimeText(props: { time: string; revision?: number | undefined; children?: ReactNode }): ReactNode {
  const { time, revision, children } = props;
  const { language } = usePreferences();
  const texts = useTexts();
  const id = useId();
  const timeMs = Date.parse(time);
  const offset = new Intl.DateTimeFormat('en', { timeZoneName: 'longOffset' }).formatToParts(timeMs).at(-1)?.value;
  const lines = [
    `${exactTime(timeMs)} ${offset}`,
    new Date(timeMs).toISOString().replace('T', ' ').replace('Z', ' UTC'),
  ];
  const shown = revision === undefined ? shortTime(timeMs, language) : momentTime(timeMs);
  return (
    <>
      <button type="button" className="time" popoverTarget={id}>
        <time dateTime={time}>{children ?? shown}</time>
      </button>
      <span popover="auto" id={id} className="time-facts">
        {[...lines, ...(revision === undefined ? [] : [texts.revision(String(revision))])].map((line) => (
          <span key={line}>
            <code>{line}</code> <CopyButton text={line} />
          </span>
        ))}
      </span>
    </>
  );
}
