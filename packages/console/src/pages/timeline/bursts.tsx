import { useSyncExternalStore, type CSSProperties, type ReactNode } from 'react';
import { hrefOf } from '../base/place.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import { readableKey } from '../keys/readable.ts';
import { placeOfBurst, type Burst } from './use-activity.ts';
import { isInView, shareOf, type View } from './view.ts';

/** Width of a label with its button, and the margins of the chart. */
const LABEL_PX = 300;
const MARGINS_PX = 170;
const CHART_PX_MAX = 1_720;

/**
 * Labels the spikes of deletions (bursts) on the timeline chart. Each label is placed beside its bar, or below the chart if the label of a
 * larger spike takes that space. Clicking a label selects the point in time before the deletions.
 */
export function Bursts(props: {
  cluster: string;
  view: View;
  bursts: readonly Burst[];
  /** Whether the deleted keys exist again. */
  isBack: (burst: Burst) => boolean;
  /**
   * Whether an alarm above the chart already describes this spike of deletions. If so, the label only links to the point in time before the
   * deletions.
   */
  isShownAbove: (burst: Burst) => boolean;
  onChoose: (id: string) => void;
}): ReactNode {
  const { cluster, view, bursts, isBack, isShownAbove, onChoose } = props;
  const texts = useTexts();
  const { language } = usePreferences();
  const width = useSyncExternalStore(onResize, () => innerWidth);
  const shown = bursts.filter(({ time }) => isInView(view, Date.parse(time)));
  if (shown.length === 0) return null;
  const shares = shown.map(({ time }) => shareOf(view, Date.parse(time)));
  const sides = sidesOf(shares, LABEL_PX / (Math.min(width, CHART_PX_MAX) - MARGINS_PX));
  return (
    <ul className="bursts">
      {shown.map((burst, index) => {
        const { time, deletes, seconds, namespace, under, before } = burst;
        const what = namespace === undefined ? readableKey(under) : texts.ofNamespace(namespace);
        const where = [what, shortTime(Date.parse(time), language)].filter((words) => words !== '').join(texts.comma);
        const choose = (): void => onChoose(`${before.revision}@${before.timeline}`);
        const side = sides[index];
        return (
          <li
            key={`${before.timeline}/${before.revision}/${what}`}
            className={side && `at-bar ${side}`}
            style={{ '--at': `${shares[index]! * 100}%` } as CSSProperties}
          >
            <button type="button" title={where} onClick={choose}>
              {isShownAbove(burst) ? (
                <u>{texts.chooseBefore}</u>
              ) : (
                <>
                  <strong className={isBack(burst) ? 'back' : undefined}>{texts.burst(deletes, seconds)}</strong>
                  <span>{where}</span>
                </>
              )}
            </button>
            {isBack(burst) ? (
              <span>{texts.keysBack}</span>
            ) : (
              !isShownAbove(burst) && (
                <a
                  className="button"
                  href={hrefOf(placeOfBurst(cluster, 'undelete', burst))}
                  aria-label={`${texts.undeleteShort}: ${where}`}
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

function onResize(listener: () => void): () => void {
  addEventListener('resize', listener);
  return () => removeEventListener('resize', listener);
}

/**
 * Places each label, in order, on the side of its bar where it covers no other label. Positions and the label's width are fractions of the
 * chart's width.
 */
function sidesOf(shares: readonly number[], width: number): ('right' | 'left' | undefined)[] {
  const taken: (readonly [number, number])[] = [];
  return shares.map((share) => {
    for (const [side, from, to] of [
      ['right', share, share + width],
      ['left', share - width, share],
    ] as const) {
      if (from < 0 || to > 1 || taken.some(([begin, end]) => begin < to && from < end)) continue;
      taken.push([from, to]);
      return side;
    }
    return undefined;
  });
}
