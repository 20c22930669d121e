import { memo, useContext, useMemo, useState, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Icon } from '../parts/icon.tsx';
import { useShowAll } from '../parts/show-all.tsx';
import { ComparedWith, useLaterName } from './compared-with.ts';
import {
  differInLastBreak,
  firstRows,
  foldedDiff,
  markWords,
  type DiffRow,
  type Line,
  type Part,
} from './diff-rows.ts';
import { Coloured } from './plain-text.tsx';
import type { Form } from './value-forms.ts';

const INITIAL_ROWS_MAX = 2_000;

/** Shows a side-by-side diff, with the earlier text on the left. On a phone the sides are stacked. */
export function DiffView({
  before,
  after,
  heads,
  isCurrent = false,
  label,
  form,
}: {
  form?: Form;
  before: string;
  after: string;
  heads: readonly [ReactNode, ReactNode];
  /** Whether both sides show the running cluster instead of a past point in time. */
  isCurrent?: boolean;
  /** The accessible name, which distinguishes several diffs on one page. */
  label?: string;
}): ReactNode {
  const texts = useTexts();
  const laterName = useLaterName();
  const folds = useMemo(() => foldedDiff(before, after, form), [before, after, form]);
  const [openedFolds, setOpenedFolds] = useState<readonly number[]>([]);
  const { showsAll, button: showAllButton } = useShowAll();
  const { shown, omitted } = firstRows(folds, showsAll ? Infinity : INITIAL_ROWS_MAX);
  const rowCount = folds.reduce((sum, { rows }) => sum + rows.length, 0);
  return (
    <>
      {differInLastBreak(before, after) && <p className="quiet small value-note">{texts.lastLineBreak}</p>}
      {omitted > 0 && <p className="quiet small value-note">{texts.firstLines(rowCount - omitted, rowCount)}</p>}
      <div
        className={isCurrent ? 'diff current' : 'diff'}
        role="region"
        tabIndex={0}
        aria-label={label ?? texts.compareWith(laterName)}
      >
        <table>
          <colgroup>
            <col className="number" />
            <col />
            <col className="number" />
            <col />
          </colgroup>
          <thead>
            <tr>
              <th colSpan={2}>{heads[0]}</th>
              <th colSpan={2}>{heads[1]}</th>
            </tr>
          </thead>
          {shown.map(({ rows, isFolded, isManagedFields }, index) => (
            <tbody key={`${rows[0]?.left?.number}/${rows[0]?.right?.number}`}>
              {isFolded && !openedFolds.includes(index) ? (
                <tr className="fold">
                  <td colSpan={4}>
                    <button type="button" onClick={() => setOpenedFolds([...openedFolds, index])}>
                      {(isManagedFields ? texts.foldedFields : texts.equalLines)(rows.length)}
                    </button>
                  </td>
                </tr>
              ) : (
                rows.map((row, at) => (
                  <Row
                    isFirst={!row.isEqual && rows[at - 1]?.isEqual !== false}
                    key={`${row.left?.number}/${row.right?.number}`}
                    row={row}
                    form={form}
                  />
                ))
              )}
            </tbody>
          ))}
        </table>
      </div>
      {omitted > 0 && showAllButton(texts.showRestOfDiff(omitted))}
    </>
  );
}

/** Moves the focus to the next or previous difference on the page, and wraps around at the end. */
export function focusDifference(step: 1 | -1): void {
  const differenceRows = [...document.querySelectorAll<HTMLElement>('.diff tr[tabindex]')];
  const focusedIndex = differenceRows.findIndex((row) => row === document.activeElement);
  // Without a focused difference, begin at the first (index 0) or the last (index -1).
  differenceRows.at(focusedIndex === -1 ? Math.min(step, 0) : (focusedIndex + step) % differenceRows.length)?.focus();
}

export function ThenHead({ name }: { name: string }): ReactNode {
  return (
    <>
      <Icon sign="clock" />
      {name}
    </>
  );
}

/** The heading of the later side. It is "Now", unless the user compares with another point in time. */
export function NowHead(): ReactNode {
  const texts = useTexts();
  const other = useContext(ComparedWith);
  if (other !== undefined) return <ThenHead name={other} />;
  return (
    <>
      <span className="now-dot" />
      {texts.now}
    </>
  );
}

/** Shows one row of the diff. `isFirst` marks the first row of a difference. */
const Row = memo(function Row(props: { row: DiffRow; isFirst: boolean; form: Form | undefined }): ReactNode {
  const { row, isFirst, form } = props;
  const { left, right, isEqual } = row;
  const [leftParts, rightParts] = isEqual ? [] : markWords(row);
  return (
    <tr className={isEqual ? 'equal' : 'different'} tabIndex={isFirst ? -1 : undefined}>
      <Side form={form} line={left} parts={leftParts} side={isEqual ? '' : 'then'} />
      <Side form={form} line={right} parts={rightParts} side={isEqual ? '' : 'now'} />
    </tr>
  );
});

/** Shows a line's number and text. `side` is the CSS class `then` or `now`. An equal line has neither, and no `parts` but syntax colours. */
function Side(props: {
  line: Line | undefined;
  parts: Part[] | undefined;
  side: string;
  form: Form | undefined;
}): ReactNode {
  const { line, parts, side, form } = props;
  if (line === undefined) return <td colSpan={2} className={`nothing ${side}`} />;
  return (
    <>
      <td className={`number ${side}`}>{line.number}</td>
      <td className={`text ${side}`}>
        {/* The index is the key, because the parts of a line have no other identity. */}
        {parts === undefined ? (
          <Coloured line={line.text} form={form} />
        ) : (
          parts.map(({ text, isDifferent }, index) => (isDifferent ? <mark key={index}>{text}</mark> : text))
        )}
      </td>
    </>
  );
}
