import type { FindMomentQuery, Moment } from '@etcd-ops/http-api';
import { useEffect, useState, type ReactNode } from 'react';
import { ApiProblem } from '../base/api.ts';
import { parseMoment, type MomentWords } from '../base/moment-words.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import type { Texts } from '../base/texts-en.ts';
import { exactTime, zonedTime } from '../base/times.ts';
import { Form } from './form.tsx';
import { Prose } from './prose.tsx';
import type { FoundMoment } from './use-found-moment.ts';

/** The input for the second point in time of a comparison. It accepts a time, a revision or `before delete` with a prefix. */
export function OtherMoment(props: { label: string; shown: Moment | undefined; found: FoundMoment }): ReactNode {
  const { label, shown, found } = props;
  const texts = useTexts();
  const shownText = typedMoment(shown);
  const [typed, setTyped] = useState(shownText);
  useEffect(() => setTyped(shownText), [shownText]);
  const { language } = usePreferences();
  // `words` is the parsed point in time, and `cause` says why a text that looks like a time is invalid.
  const { words, cause } = parseMoment(typed, { nowMs: Date.now(), language, revision: shown?.revision });
  const isInvalid = typed.trim() !== '' && typed !== shownText && words === undefined;
  const { error } = found;
  return (
    <Form
      className="other-moment"
      onSubmit={() => {
        if (words !== undefined) found.find(queryOf(words));
      }}
    >
      <input
        value={typed}
        aria-label={label}
        aria-invalid={isInvalid}
        placeholder={texts.momentShort}
        autoComplete="off"
        spellCheck={false}
        onChange={({ target }) => setTyped(target.value)}
      />
      <p className="wrong small" role="status">
        {isInvalid && (cause ?? texts.notUnderstood)}
        {!isInvalid && error !== null && <Prose text={refusalOf(error, texts)} />}
      </p>
      {typed !== shownText && words?.kind === 'time' && (
        // Preview how the typed time is read, before the user presses Enter.
        <p className="quiet small">{`${texts.understood.time} ${zonedTime(words.timeMs, language)} ↵`}</p>
      )}
    </Form>
  );
}

export function queryOf(words: MomentWords): FindMomentQuery {
  if (words.kind === 'time') return { time: new Date(words.timeMs).toISOString() };
  if (words.kind === 'beforeDelete') return { beforeDelete: words.prefix };
  if (words.kind === 'snapshot') return { pin: words.key };
  const { revision, timeline } = words;
  return timeline === undefined ? { revision } : { revision, timeline };
}

/** Formats a point in time as the user would type it. Returns an empty string if none is chosen. */
export function typedMoment(moment: Moment | undefined): string {
  if (moment === undefined) return '';
  if (moment.isTimeAmbiguous === true) return moment.id;
  return moment.time === undefined ? String(moment.revision) : exactTime(Date.parse(moment.time));
}

/** Returns the reason why a point in time was not found. */
export function refusalOf(error: Error, texts: Texts): string {
  return error instanceof ApiProblem ? `${error.message}. ${error.problem.remedy}` : texts.noAnswer;
}
