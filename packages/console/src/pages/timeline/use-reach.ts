import type { Timeline } from '@etcd-ops/http-api';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, shortTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';

/**
 * Returns the texts that describe the time range which the backups cover.
 * @param restorableTo The time up to which a fleet confirms that the backups are complete.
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
    return { title: texts.fileRevisions(from, to), note: texts.fileRevisionsWhy };
  }
  // Round the start time up to a whole second, as `etcd-ops list` does. Rounding down would show a time that cannot be restored.
  const since = shortTime(Math.ceil(Date.parse(first.fromTime ?? newest.time) / 1_000) * 1_000, language);
  return {
    title: texts.restorableTo(texts.ago(age(nowMs - Date.parse(restorableTo ?? newest.time), texts))),
    note: texts.anySince(since, gaps.length),
  };
}
