import type { ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { shortTime } from '../base/times.ts';
import { useDeletedTexts } from '../deleted/deleted-texts.ts';
import { StandingReason } from '../deleted/standing-reason.tsx';
import type { Standing } from '../deleted/use-standings.ts';
import { readableKey } from '../keys/readable.ts';
import { burstRoute, type Burst } from './use-activity.ts';
import { useChartWidth } from './use-chart-width.ts';
import { groupMarks, isInView, type View } from './view.ts';

/** The width of a mark with a range of numbers, such as `2–4`. */
const NUMBERS_PX = 40;

/** Numbers the bursts in the view, oldest first. The number links a bar to its label below the chart. */
function numbered(view: View, bursts: readonly Burst[]): { burst: Burst; timeMs: number; number: number }[] {
  return bursts
    .map((burst) => ({ burst, timeMs: Date.parse(burst.time) }))
    .filter(({ timeMs }) => isInView(view, timeMs))
    .toSorted((left, right) => left.timeMs - right.timeMs)
    .map((one, index) => ({ ...one, number: index + 1 }));
}

/** Shows the number of each burst below its bar. */
export function BurstNumbers(props: {
  view: View;
  bursts: readonly Burst[];
  isBack: (burst: Burst) => boolean;
}): ReactNode {
  const { view, bursts, isBack } = props;
  // Numbers that would overlap are merged into one range.
  return groupMarks(view, numbered(view, bursts), NUMBERS_PX / useChartWidth()).map(({ share, items }) => (
    <i
      key={items[0]!.number}
      className={items.every(({ burst }) => isBack(burst)) ? 'burst-number back' : 'burst-number'}
      style={{ left: `${share * 100}%` }}
    >
      {items.length === 1 ? items[0]!.number : `${items[0]!.number}–${items.at(-1)!.number}`}
    </i>
  ));
}

/** Lists the spikes of deletions below the chart. Clicking a label selects the point in time before the deletions. */
export function Bursts(props: {
  cluster: string;
  view: View;
  bursts: readonly Burst[];
  standingOf: (burst: Burst) => Standing | undefined;
  /** Whether an alarm above the chart already describes this burst. If so, the label only links to the point in time before it. */
  isShownAbove: (burst: Burst) => boolean;
  onChoose: (id: string) => void;
}): ReactNode {
  const { cluster, view, bursts, standingOf, isShownAbove, onChoose } = props;
  const isBack = (burst: Burst): boolean => standingOf(burst)?.answer === 'yes';
  const deletedTexts = useDeletedTexts();
  const texts = useTexts();
  const { language } = usePreferences();
  const shown = numbered(view, bursts);
  if (shown.length === 0) return null;
  return (
    <ul className="bursts">
      {shown.map(({ burst, timeMs, number }) => {
        const { deletes, seconds, namespace, under, before } = burst;
        const subject = namespace === undefined ? readableKey(under) : texts.ofNamespace(namespace);
        const description = [subject, shortTime(timeMs, language)].filter((words) => words !== '').join(texts.comma);
        const choose = (): void => onChoose(`${before.revision}@${before.timeline}`);
        return (
          <li key={`${before.timeline}/${before.revision}/${subject}`}>
            <i className={isBack(burst) ? 'burst-number back' : 'burst-number'}>{number}</i>
            <button type="button" title={description} onClick={choose}>
              {isShownAbove(burst) ? (
                <u>{texts.chooseBefore}</u>
              ) : (
                <>
                  <strong className={isBack(burst) ? 'back' : undefined}>{texts.burst(deletes, seconds)}</strong>
                  <span>{description}</span>
                  <StandingReason standing={standingOf(burst)} />
                </>
              )}
            </button>
            {isBack(burst) ? (
              <span>{deletedTexts.restored}</span>
            ) : (
              !isShownAbove(burst) && (
                <a
                  className="button"
                  href={hrefOf(burstRoute(cluster, 'undelete', burst))}
                  aria-label={`${texts.undeleteShort}: ${description}`}
                >
                  {texts.undeleteShort}
                </a>
              )
            )}
          </li>
        );
      })}
    </ul>
  );
}
