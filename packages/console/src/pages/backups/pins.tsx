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

/** Lists the pins, and offers to pin the chosen point in time. Only services (`hasServices`) can create a pin for the console. */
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
  const createPin = useMutation({
    mutationFn: async (pin: object) => await ask(clusterPath(cluster, 'pins'), {}, pin),
    onSuccess: async () => {
      setReason('');
      setName('');
      await queries.invalidateQueries({ queryKey: ['timeline', cluster] });
    },
  });
  const submit = (): void => {
    if (moment === undefined) return;
    const { revision, timeline: timelineNumber } = moment;
    createPin.mutate({ revision, timeline: timelineNumber, reason: reason || name, ...(name !== '' && { name }) });
  };
  return (
    <section aria-labelledby="pins">
      <h2 id="pins">{texts.pins}</h2>
      {timeline.retention && <p>{texts.keeps(timeline.retention[language])}</p>}
      {hasServices && <RetentionNotice timeline={timeline} />}
      {timeline.pins.length === 0 && <p className="soft">{texts.noPins}</p>}
      <ul className="task-list">
        {timeline.pins.map((pin) => (
          <li key={pin.id}>
            <span>
              <Icon sign="flag" /> {nameOf(pin)}: {pinLabel(pin)}
            </span>
            <ReleasePin
              cluster={cluster}
              pin={pin}
              subject={pinLabel(pin)}
              command={pin.unpinCommand}
              purpose="release"
            />
          </li>
        ))}
      </ul>
      {moment === undefined || !hasServices ? (
        hasServices && timeline.newest !== undefined && <p className="soft">{texts.chooseToPin}</p>
      ) : (
        <Form className="pin-form" onSubmit={submit}>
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
          <button
            type="submit"
            className="button"
            disabled={isLimited || createPin.isPending}
            aria-describedby={noteId}
          >
            {texts.pin(nameOf(moment))}
          </button>
        </Form>
      )}
      {hasServices && note}
      {createPin.error !== null && <Failure error={createPin.error} />}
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
