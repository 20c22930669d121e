import { displayWidth, padDisplay, wrap } from './layout.ts';
import { visible } from './visible.ts';

const GAP = '  ';
/** Maximum length of the line below a heading. */
const RULE_MAX = 80;
const WRAP_WIDTH_MIN = 24;
const CELL_INDENT = ' '.repeat(4);

/**
 * Renders a plain table: headings, then rows; numbers are right-aligned. On a terminal the last column stays within the width: texts are
 * wrapped, and unbreakable ones (keys, paths) get a separate line.
 */
export function renderTable(
  headings: readonly string[],
  rawRows: readonly (readonly string[])[],
  terminalWidth: number | undefined = process.stdout.isTTY ? process.stdout.columns : undefined,
): string {
  const rows = rawRows.map((row) => row.map(visible));
  const widths = headings.map((heading, column) =>
    rows.reduce((width, row) => Math.max(width, displayWidth(row[column] ?? '')), displayWidth(heading)),
  );
  // A column is numeric if every cell is a number, optionally with a unit, as in `1,234`, `1.5 MB` or `12 ms`.
  const isNumeric = headings.map(
    (_, column) => rows.length > 0 && rows.every((row) => /^[\d.,]*( ?[kMGT]?B| ms| s| %)?$/.test(row[column] ?? '')),
  );
  const lastColumn = headings.length - 1;
  const lastColumnStart = widths.slice(0, lastColumn).reduce((sum, width) => sum + width + GAP.length, 0);
  const lastColumnSpace = (terminalWidth ?? Infinity) - lastColumnStart;
  const renderRow = (cells: readonly string[]): string => {
    const aligned = cells
      .slice(0, lastColumn)
      .map((cell, column) => align(cell, widths[column]!, isNumeric[column] === true));
    const [first, ...more] = layOutLastCell(cells[lastColumn] ?? '', {
      space: lastColumnSpace,
      width: widths[lastColumn]!,
      numeric: isNumeric[lastColumn] === true,
    });
    return [
      [...aligned, first].join(GAP),
      ...more.map(({ text, own }) => (own ? CELL_INDENT : ' '.repeat(lastColumnStart)) + text),
    ]
      .map((text) => text.trimEnd())
      .join('\n');
  };
  // These are the dashed lines below the headings.
  const rules = widths.map((width) => '-'.repeat(Math.max(1, Math.min(width, RULE_MAX))));
  rules[lastColumn] = rules[lastColumn]!.slice(0, Math.max(WRAP_WIDTH_MIN, Math.min(lastColumnSpace, RULE_MAX)));
  return [renderRow(headings), rules.join(GAP), ...rows.map(renderRow)].join('\n');
}

function align(cell: string, width: number, numeric: boolean): string {
  return numeric ? ' '.repeat(Math.max(0, width - displayWidth(cell))) + cell : padDisplay(cell, width);
}

/** Returns the part of the last cell that stays in its row, and further lines. A line with `own` begins at the left, not in its column. */
function layOutLastCell(
  cell: string,
  { space, width, numeric }: { space: number; width: number; numeric: boolean },
): [first: string, ...more: { text: string; own: boolean }[]] {
  if (displayWidth(cell) <= space) return [align(cell, numeric ? width : 0, numeric)];
  const wordWidth = Math.max(...cell.split(/\s+/).map(displayWidth));
  // The cell moves to a line of its own if the column is too narrow for wrapping, or if it is a single word that does not fit.
  if (space < WRAP_WIDTH_MIN || (wordWidth > space && !cell.includes(' '))) return ['', { text: cell, own: true }];
  const [first = '', ...more] = wrap(cell, space);
  return [first, ...more.map((text) => ({ text, own: false }))];
}

export { formatBytes } from '@etcd-ops/core/remedy';

/**
 * Formats an integer with thousands separators, such as `1,234`. It avoids `toLocaleString`, whose first call would take longer than
 * printing the rest of a command's output.
 */
export function formatCount(count: number): string {
  const digits = String(Math.abs(count));
  // The first group has one to three digits, and all others have three.
  let start = digits.length % 3 || 3;
  let text = digits.slice(0, start);
  for (; start < digits.length; start += 3) text += `,${digits.slice(start, start + 3)}`;
  return count < 0 ? `-${text}` : text;
}

/** Returns a count with its noun, such as `1 delta` or `2 deltas`. */
export function formatNumberOf(count: number, what: string): string {
  return `${formatCount(count)} ${what}${count === 1 ? '' : 's'}`;
}

/** Formats a duration as `12 ms` or `1.5 s`. */
export function formatDuration(ms: number): string {
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}
