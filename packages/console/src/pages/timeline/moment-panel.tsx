import type { Activity, Moment, Timeline } from '@etcd-ops/http-api';
import { useEffect, useState, type ReactNode } from 'react';
import { mayBeOlder } from '../base/asked-times.ts';
import { parseMoment, type MomentWords } from '../base/moment-words.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { useClusters } from '../base/queries.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import type { Texts } from '../base/texts-en.ts';
import { age, zonedTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { Form } from '../parts/form.tsx';
import { Icon } from '../parts/icon.tsx';
import { OlderState } from '../parts/older-state.tsx';
import { refusalOf, typedMoment } from '../parts/other-moment.tsx';
import { Prose } from '../parts/prose.tsx';
import { TimeText } from '../parts/time-text.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { useRestoreTexts } from '../restore/restore-texts.ts';
import { AtCommand } from './at-command.tsx';
import { burstRoute } from './use-activity.ts';
import type { Choice } from './use-choice.ts';

interface PanelProps {
  route: ClusterRoute;
  timeline: Timeline;
  moment: Moment | undefined;
  choice: Choice;
  bursts: Activity['bursts'];
  /** Whether the cluster is unable to serve clients. */
  isDown: boolean;
  /** Whether the main button is highlighted. A page highlights only one button, and that of a problem listed above comes first. */
  hasMain: boolean;
}

/** The panel for the chosen point in time. The user can type another time, step by one revision, browse the keys or start a restore. */
export function MomentPanel({ route, timeline, moment, choice, bursts, isDown, hasMain }: PanelProps): ReactNode {
  const texts = useTexts();
  const restoreTexts = useRestoreTexts();
  const momentName = useMomentName();
  /** Whether the backups have timestamps. A snapshot file has none. */
  const hasTimes = timeline.newest?.time !== undefined;
  const source = useClusters().data?.find(({ name }) => name === route.cluster)?.source;
  // Only backups in a store can be restored here, and only a fleet can pin them.
  const canRestore = source === 'fleet' || source === 'repository';
  const burst = bursts.find(({ before }) => `${before.revision}@${before.timeline}` === moment?.id);
  // A cluster that is down has no current keys to show.
  const newestWhileDown = isDown && route.at === undefined ? timeline.newest : undefined;
  const at = newestWhileDown === undefined ? route.at : `${newestWhileDown.revision}@${newestWhileDown.timeline}`;
  const shown = moment ?? newestWhileDown;
  // At the point just before a burst, the key browser opens on the deleted keys.
  const keysRoute =
    burst === undefined ? { ...route, page: 'keys' as const, at } : burstRoute(route.cluster, 'keys', burst);
  return (
    <section className="moment-panel" aria-label={texts.chosenMoment}>
      <MomentField moment={moment} choice={choice} hasTimes={hasTimes} />
      <div className="what">
        <GapEdges timeline={timeline} choice={choice} />
        {moment === undefined ? (
          <>
            <strong>{texts.chooseMoment}</strong>
            <p>{hasTimes ? texts.chooseMomentWhy : texts.chooseRevisionWhy}</p>
          </>
        ) : (
          <MomentFacts route={route} moment={moment} timeline={timeline} bursts={bursts} />
        )}
        {moment !== undefined && canRestore && <AtCommand cluster={route.cluster} momentId={moment.id} />}
      </div>
      {source === 'fleet' && moment !== undefined && (
        <a className="button bare" href={hrefOf({ ...route, page: 'backups' })}>
          {texts.pinMoment}
        </a>
      )}
      {canRestore && (
        <a className={isDown ? 'button' : 'button bare'} href={hrefOf({ ...route, page: 'restore' })}>
          {restoreTexts.restore}…
        </a>
      )}
      <a className={hasMain ? 'button main past' : 'button'} href={hrefOf(keysRoute)}>
        {shown === undefined ? texts.seeKeysNow : texts.seeKeysAt(momentName(shown))}
      </a>
    </section>
  );
}

/** Offers the points in time just before and just after a gap in the backups, because nothing inside a gap can be restored. */
function GapEdges({ timeline, choice }: Pick<PanelProps, 'timeline' | 'choice'>): ReactNode {
  const texts = useTexts();
  const momentName = useMomentName();
  const { error, wantedRevision = 0 } = choice;
  const gap = timeline.gaps.find(
    ({ after, before }) => after.revision < wantedRevision && wantedRevision < (before?.revision ?? Infinity),
  );
  // The edges are offered only after the server has refused a revision inside a gap.
  if (error === null || gap === undefined) return null;
  return (
    <p className="edges">
      {[gap.after, gap.before].map((edge) =>
        edge === undefined ? null : (
          <button
            key={edge.revision}
            type="button"
            className="button"
            onClick={() => choice.byId(`${edge.revision}@${edge.timeline}`)}
          >
            {texts.take(momentName(edge))}
          </button>
        ),
      )}
    </p>
  );
}

function MomentFacts({
  route,
  moment,
  timeline,
  bursts,
}: Pick<PanelProps, 'route' | 'timeline' | 'bursts'> & { moment: Moment }): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  const nowMs = useClock();
  const { revision, time } = moment;
  const burst = bursts.find(({ before }) => before.revision === revision && before.timeline === moment.timeline);
  const isFull = timeline.fulls.some((full) => full.revision === revision && full.timeline === moment.timeline);
  return (
    <>
      {burst !== undefined && <strong>{texts.beforeBurst(burst.deletes)}</strong>}
      {burst === undefined && isFull && <strong>{texts.atFull}</strong>}
      <p>
        {time !== undefined && (
          <>
            <TimeText time={time} revision={revision} />
            {texts.comma}
            {texts.ago(age(nowMs - Date.parse(time), texts))}
            {texts.comma}
          </>
        )}
        {texts.revision(revision.toLocaleString(language))}
      </p>
      {moment.isTimeAmbiguous === true && <p>{texts.timeAmbiguous}</p>}
      <OlderState moment={moment} route={route} />
      {moment.warnings
        .filter((_, index) => !mayBeOlder(moment.warningFacts?.[index]))
        .map((warning) => (
          <p key={warning} className="moment-warning">
            <Prose text={warning} />
          </p>
        ))}
    </>
  );
}

function MomentField(props: { moment: Moment | undefined; choice: Choice; hasTimes: boolean }): ReactNode {
  const { moment, choice, hasTimes } = props;
  const texts = useTexts();
  const { language } = usePreferences();
  const chosenText = typedMoment(moment);
  const [typed, setTyped] = useState(chosenText);
  useEffect(() => setTyped(chosenText), [chosenText]);
  /** The text of the latest request. */
  const [submitted, setSubmitted] = useState<string>();
  // `15m ago` counts back from the current time, not from the newest backup, which may be hours old in an idle cluster.
  const { words, cause } = parseMoment(typed, { nowMs: Date.now(), language, revision: moment?.revision });
  const isUnparsable = typed.trim() !== '' && typed !== chosenText && words === undefined;
  const submit = (): void => {
    if (words === undefined) return;
    setSubmitted(typed);
    choice.byWords(words);
  };
  const { error } = choice;
  // The server's refusal is shown only until the user edits the refused text.
  const isEdited = typed !== chosenText && (error === null || typed !== submitted);
  const isRefused = error !== null && !isEdited;
  return (
    <Form className="moment-field" onSubmit={submit}>
      <label htmlFor="moment">{texts.chosenMoment}</label>
      <div>
        <button type="button" className="button bare" aria-label={texts.changeBack} onClick={() => choice.step(-1)}>
          <Icon sign="left" />
        </button>
        <input
          id="moment"
          value={typed}
          autoComplete="off"
          spellCheck={false}
          aria-invalid={isUnparsable || isRefused}
          aria-describedby="moment-hint"
          onChange={({ target }) => setTyped(target.value)}
        />
        <button type="button" className="button bare" aria-label={texts.changeOn} onClick={() => choice.step(1)}>
          <Icon sign="right" />
        </button>
      </div>
      <p id="moment-hint" aria-live="polite" className={isUnparsable || isRefused ? 'wrong' : 'quiet'}>
        {isRefused && <Prose text={refusalOf(error, texts)} />}
        {isUnparsable && (cause ?? texts.notUnderstood)}
        {isEdited && words !== undefined && `${describeTypedMoment(words, texts, language)} ↵`}
        {!isEdited && error === null && (hasTimes ? texts.momentHint : texts.revisionHint)}
      </p>
    </Form>
  );
}

function describeTypedMoment(words: MomentWords, { understood }: Texts, language: 'en' | 'zh'): string {
  if (words.kind === 'time') return `${understood.time} ${zonedTime(words.timeMs, language)}`;
  if (words.kind === 'revision') return `${understood.revision} ${words.revision.toLocaleString(language)}`;
  if (words.kind === 'snapshot') return `${understood.pin} ${words.key}`;
  return `${understood.beforeDelete} ${words.prefix}`;
}
