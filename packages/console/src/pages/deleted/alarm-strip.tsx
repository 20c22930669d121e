import type { Timeline, UndeleteSummary } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ReleasePin } from '../backups/release-pin.tsx';
import { ask, momentPath } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { DAY_MS, shortTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { useLive } from '../live/use-live.ts';
import { namesOfVolumes, useVolumeTexts } from '../undelete/volume-texts.ts';
import { useDeletedTexts } from './deleted-texts.ts';
import { StandingReason } from './standing-reason.tsx';
import { useAlarmDeletions } from './use-alarm-pins.ts';
import { undoHref, accidentOrDeletion, wordsOf, type Deletion } from './use-deleted.ts';
import { useStandings } from './use-standings.ts';

const SHOWN_MAX = 3;
const MINUTE_MS = 60_000;
/**
 * How long after a deletion the banner checks for PersistentVolumes whose data is at risk. Each check has to plan an undelete. Later checks
 * would be useless, because the storage provisioner has deleted the volumes by then.
 */
const VOLUME_CHECK_MS = 60 * MINUTE_MS;

/**
 * A banner for deletions that raised an alarm and are not restored. An alarm ends when the keys exist again, so for a day the banner also
 * shows an ended alarm whose old values are not back. Removing an alarm's pin removes it from the banner. Related deletions are grouped on
 * one line as an accident.
 * @param onlyEnded Set on a page that lists the open alarms as problems.
 */
export function AlarmStrip(props: { cluster: string; timeline: Timeline; onlyEnded?: boolean }): ReactNode {
  const { cluster, timeline, onlyEnded = false } = props;
  const texts = useDeletedTexts();
  const common = useTexts();
  const { language } = usePreferences();
  // `isUndone` says only that the alarm has ended.
  const isShown = ({ isUndone = false, time }: NonNullable<Timeline['pins'][number]['alarm']>): boolean =>
    isUndone ? Date.parse(timeline.asOf) - Date.parse(time) < DAY_MS : !onlyEnded;
  const alarms = timeline.pins.flatMap(({ alarm, timeline: pinTimeline, ...pin }) =>
    alarm === undefined || !isShown(alarm)
      ? []
      : [{ ...alarm, pin, isEarlier: pinTimeline !== timeline.newest?.timeline }],
  );
  const { data, error } = useAlarmDeletions(cluster, timeline);
  // This list has the same indexes as `alarms`. The map below then keeps each accident once.
  const deletionOfAlarm = alarms.map(({ deletion }) => data?.deletions.find(({ id }) => id === deletion));
  const accidents = new Map(
    deletionOfAlarm
      .filter((one) => one !== undefined)
      .map((one) => [accidentOrDeletion(one).id, accidentOrDeletion(one)]),
  );
  const standingOf = useStandings(cluster, timeline, [...accidents.values()]);
  if (alarms.length === 0 || (data === undefined && error === null)) return null;
  // Keys that all exist again are shown only once they are compared, so that a restored deletion does not flash up.
  const notUndone = [...accidents.values()].filter(
    (one) => standingOf(one).answer !== 'yes' && !(one.state === 'back' && standingOf(one).isComparing),
  );
  // Warn about an alarm whose deletion is missing from the list of deletions. Skip alarms from before a restore, because the restore may
  // have removed that deletion from the history.
  const unmatchedAlarmIndex = alarms.findIndex(
    ({ isEarlier, isUndone }, index) => !isEarlier && isUndone !== true && deletionOfAlarm[index] === undefined,
  );
  if (notUndone.length === 0 && unmatchedAlarmIndex < 0) return null;
  const haveEnded = unmatchedAlarmIndex < 0 && notUndone.every(({ state }) => state === 'back');
  const acknowledgeButton = (index: number, subject: string): ReactNode => {
    const { pin } = alarms[index]!;
    return (
      <ReleasePin
        key={pin.id}
        cluster={cluster}
        pin={pin}
        subject={subject}
        command={pin.unpinCommand}
        purpose="acknowledge"
      />
    );
  };
  return (
    <aside className={haveEnded ? 'alarm-strip ended' : 'alarm-strip'} aria-label={texts.alarm}>
      {notUndone
        .toSorted((left, right) => right.revision - left.revision)
        .slice(0, SHOWN_MAX)
        .map((accident) => (
          <div key={accident.id}>
            <strong>
              {texts.deleted(
                wordsOf(accident, language),
                shortTime(Date.parse(accident.time ?? accident.before ?? data!.since), language),
              )}
            </strong>
            <StandingReason standing={standingOf(accident)} />
            <AlarmVolumes cluster={cluster} deletion={accident} present={data!.timeline} />
            <a
              href={undoHref(cluster, data!.timeline, accident)}
              aria-label={texts.undoWhat(wordsOf(accident, language))}
            >
              {texts.undo}
            </a>
            {acknowledgeButton(
              deletionOfAlarm.findIndex((part) => part !== undefined && accidentOrDeletion(part).id === accident.id),
              wordsOf(accident, language),
            )}
          </div>
        ))}
      <div>
        {notUndone.length === 0 && <strong>{texts.alarmUnread}</strong>}
        {notUndone.length > SHOWN_MAX && <span>{common.notShown(notUndone.length - SHOWN_MAX)}</span>}
        <a href={hrefOf({ page: 'deleted', cluster })}>{texts.seeAll}</a>
        {notUndone.length === 0 &&
          acknowledgeButton(
            unmatchedAlarmIndex,
            common.alarmPinAt(shortTime(Date.parse(alarms[unmatchedAlarmIndex]!.time), language)),
          )}
      </div>
    </aside>
  );
}

/** Lists the volumes that are at risk because of a recent deletion of Kubernetes objects. `present` is the current timeline. */
function AlarmVolumes({
  cluster,
  deletion,
  present,
}: {
  cluster: string;
  deletion: Deletion;
  present: number;
}): ReactNode {
  const texts = useVolumeTexts();
  const { id, revision, timeline = present, registryPrefix, time, before } = deletion;
  const isRecent = useClock() - Date.parse(time ?? before ?? '') < VOLUME_CHECK_MS;
  const { data: live } = useLive(cluster);
  const { data } = useQuery({
    queryKey: ['plan', cluster, 'volumes', id],
    queryFn: async () =>
      await ask<UndeleteSummary>(
        momentPath(cluster, `${revision}@${timeline}`, '/plan'),
        {},
        { select: { deletion: id } },
      ),
    enabled: isRecent && registryPrefix !== undefined && live?.state === 'live',
    staleTime: 0,
  });
  const endangered = data?.volumes?.filter(({ isEndangered }) => isEndangered) ?? [];
  return endangered.length === 0 ? null : <strong role="alert">{texts.endangered(namesOfVolumes(endangered))}</strong>;
}
