import type { Timeline } from '@etcd-ops/http-api';
import { formatBytes } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Icon } from '../parts/icon.tsx';
import { useChartWidth } from './use-chart-width.ts';
import { groupMarks, isInView, labelledMarks, LATE_SHARE, type View } from './view.ts';

const MARK_PX = 18;
/** The width of a label such as `12 snapshots, 10 tested`, with its mark and margins. */
const LABEL_PX = 180;

/** The chart's lane of full snapshots. Snapshots that are close together share one mark. */
export function Fulls({ view, fulls }: { view: View; fulls: Timeline['fulls'] }): ReactNode {
  const texts = useTexts();
  const width = useChartWidth();
  const shown = fulls
    .map((full) => ({ ...full, timeMs: Date.parse(full.time ?? '') }))
    .filter(({ timeMs }) => isInView(view, timeMs));
  const groups = groupMarks(view, shown, MARK_PX / width);
  const hasLabel = labelledMarks(
    groups.map(({ share }) => share),
    LABEL_PX / width,
  );
  return (
    <div className="lane fulls">
      <b>{texts.fulls}</b>
      {groups.map(({ share, items }, index) => {
        const { timeMs, bytes } = items.at(-1)!;
        const tested = items.filter(({ isProven }) => isProven).length;
        const singleLabel = tested > 0 ? `${formatBytes(bytes)}, ${texts.proven}` : formatBytes(bytes);
        const label = items.length === 1 ? singleLabel : texts.severalFulls(items.length, tested);
        return (
          <span
            key={timeMs}
            className={share > LATE_SHARE ? 'full end' : 'full'}
            style={{ left: `${share * 100}%` }}
            title={label}
          >
            <span className={tested > 0 ? 'box tested' : 'box'}>{tested > 0 && <Icon sign="check" />}</span>
            {hasLabel[index] === true && <small>{label}</small>}
          </span>
        );
      })}
    </div>
  );
}
