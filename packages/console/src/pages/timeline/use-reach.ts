import type { Timeline } from '@etcd-ops/http-api';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, shortTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';

/**
 * Says from when to when the backups reach.
 * @param restorableTo The time up to which a fleet confirms them.
 */
export function useReach(
  { newest, ranges: [first], gaps }: Timeline,
  restorableTo?: string,
): { title: string; note: string } {
  const texts = useTexts();
  const { language } = usePreferences();
  const nowMs = useClock();
  if (newest === undefined || first === undefined) {
    return { title: texts.nothingRestorable, note: texts.nothingRestorableWhy };
  }
  if (newest.time === undefined) {
    const [from, to] = [first.from.toLocaleString(language), newest.revision.toLocaleString(language)];
    return { title: texts.fileHolds(from, to), note: texts.fileHoldsWhy };
  }
  // Rounded up, as by `etcd-ops list`: the second before it cannot be restored.
  const since = shortTime(Math.ceil(Date.parse(first.fromTime ?? newest.time) / 1_000) * 1_000, language);
  return {
    title: texts.restorableTo(texts.ago(age(nowMs - Date.parse(restorableTo ?? newest.time), texts))),
    note: texts.anySince(since, gaps.length),
  };
}
