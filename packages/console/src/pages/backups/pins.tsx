import type { Moment, Timeline } from '@etcd-ops/http-api';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { ask, clusterPath } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import { usePinLabel } from '../deleted/use-alarm-pins.ts';
import { Failure } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { Icon } from '../parts/icon.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { useBackupTexts } from './backup-texts.ts';
import { ReleasePin } from './release-pin.tsx';

export function Pins(props: {
  cluster: string;
  timeline: Timeline;
  moment: Moment | undefined;
  hasServices: boolean;
}): ReactNode {
  const { cluster, timeline, moment, hasServices } = props;
  const texts = useBackupTexts();
  const pinLabel = usePinLabel(cluster, timeline);
  const { language } = usePreferences();
  const nameOf = useMomentName();
  const queries = useQueryClient();
  const { isLimited, note, noteId } = useRoleLimit('operate', cluster);
  const [reason, setReason] = useState('');
  const [name, setName] = useState('');
  const change = useMutation({
    mutationFn: async (pin: object) => await ask(clusterPath(cluster, 'pins'), {}, pin),
    onSuccess: async () => {
      setReason('');
      setName('');
      await queries.invalidateQueries({ queryKey: ['timeline', cluster] });
    },
  });
  const pin = (): void => {
    if (moment === undefined) return;
    const { revision, timeline: of } = moment;
    change.mutate({ revision, timeline: of, reason: reason || name, ...(name !== '' && { name }) });
  };
  return (
    <section aria-labelledby="pins">
      <h2 id="pins">{texts.pins}</h2>
      {timeline.retention && <p>{texts.keeps(timeline.retention[language])}</p>}
      {hasServices && <RetentionNotice timeline={timeline} />}
      {timeline.pins.length === 0 && <p className="soft">{texts.noPins}</p>}
      <ul className="task-list">
        {timeline.pins.map((one) => (
          <li key={one.id}>
            <span>
              <Icon sign="flag" /> {nameOf(one)}: {pinLabel(one)}
            </span>
            <ReleasePin
              cluster={cluster}
              pin={one}
              subject={pinLabel(one)}
              command={one.unpinCommand}
              purpose="release"
            />
          </li>
        ))}
      </ul>
      {moment === undefined || !hasServices ? (
        hasServices && timeline.newest !== undefined && <p className="soft">{texts.chooseToPin}</p>
      ) : (
        <Form className="pin-form" onSubmit={pin}>
          <input
            ref={scrollIntoView}
            aria-label={texts.pinName}
            placeholder={texts.pinName}
            value={name}
            onChange={({ target }) => setName(target.value)}
          />
          <input
            required={name === ''}
            maxLength={1_000}
            aria-label={texts.pinReason}
            placeholder={texts.pinReason}
            value={reason}
            onChange={({ target }) => setReason(target.value)}
          />
          <button type="submit" className="button" disabled={isLimited || change.isPending} aria-describedby={noteId}>
            {texts.pin(nameOf(moment))}
          </button>
        </Form>
      )}
      {hasServices && note}
      {change.error !== null && <Failure error={change.error} />}
    </section>
  );
}

/**
 * Scrolls to the form that pins a revision. The form is below the list of backups. If the page is opened with a point in time already
 * chosen, the user has come to pin that point in time, and needs to see the form.
 */
function scrollIntoView(field: HTMLElement | null): void {
  field?.scrollIntoView({ block: 'nearest' });
}

/** Shows how many full snapshots retention will delete next. */
function RetentionNotice({ timeline }: { timeline: Timeline }): ReactNode {
  const texts = useBackupTexts();
  const { language } = usePreferences();
  const leaving = timeline.fulls.filter(({ isLeaving }) => isLeaving === true);
  const times = leaving.flatMap(({ time }) => (time === undefined ? [] : [Date.parse(time)]));
  if (times.length === 0) return <p className="soft">{texts.nothingLeaves}</p>;
  return <p className="soft">{texts.leaving(leaving.length, shortTime(Math.min(...times), language))}</p>;
}
