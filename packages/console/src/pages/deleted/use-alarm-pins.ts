import type { Deleted, Timeline } from '@etcd-ops/http-api';
import type { UseQueryResult } from '@tanstack/react-query';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import { readable } from '../keys/readable.ts';
import { useDeletedTexts } from './deleted-texts.ts';
import { useDeleted, wordsOf } from './use-deleted.ts';

const MINUTE_MS = 60_000;

export type PinLabel = (pin: Pick<Timeline['pins'][number], 'name' | 'reason' | 'alarm' | 'endsAlarm'>) => string;

/** Fetches the deletions since the oldest deletion alarm whose revision is still pinned. If no alarm has a pin, it sends no request. */
export function useAlarmDeletions(cluster: string, timeline: Timeline): UseQueryResult<Deleted> {
  const times = timeline.pins.flatMap(({ alarm }) => (alarm === undefined ? [] : [Date.parse(alarm.time)]));
  const query =
    times.length === 0 ? undefined : { since: new Date(Math.min(...times) - MINUTE_MS).toISOString(), limit: 1_000 };
  return useDeleted(cluster, timeline, query);
}

/**
 * Returns a function that labels a pin. If a deletion alarm created the pin, the label says what was deleted. The pin's stored reason is
 * not used, because it is in English only and contains just the deletion's id. If the deleted keys are unknown, for example because the
 * private key is missing, the label gives the time of the deletion.
 */
export function usePinLabel(cluster: string, timeline: Timeline): PinLabel {
  const texts = useTexts();
  const deletedTexts = useDeletedTexts();
  const { language } = usePreferences();
  const { data } = useAlarmDeletions(cluster, timeline);
  return ({ reason, name = reason, alarm, endsAlarm }) => {
    if (endsAlarm !== undefined) return deletedTexts.alarmEnded(endsAlarm);
    if (alarm === undefined) return readable(name === reason ? name : `${name} (${reason})`);
    const deletion = data?.deletions.find(({ id }) => id === alarm.deletion);
    return deletion === undefined
      ? texts.alarmPinAt(shortTime(Date.parse(alarm.time), language))
      : texts.alarmPin(wordsOf(deletion, language));
  };
}
