import { displayWidth, renderTable } from '@etcd-ops/texts';

const GAP_WIDTH = 2;
/** The minimum width of the last column. It contains sentences, which are wrapped to the remaining width. */
const LAST_WIDTH_MIN = 40;

/**
 * Renders a table that is too wide for the terminal as several tables, one below the other. The leftmost columns identify the row, and are
 * repeated in each table. `keys` is the number of these columns. Empty columns are omitted. Empty rows are shown only in the top table.
 */
export function renderFoldedTable(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  {
    keys,
    terminalWidth = process.stdout.isTTY ? process.stdout.columns : undefined,
  }: { keys: number; terminalWidth?: number | undefined },
): string {
  const columns = headings.map((_, column) => column);
  const used = columns.filter((column) => column < keys || rows.some((row) => (row[column] ?? '') !== ''));
  const keyColumns = used.slice(0, keys);
  const width = (column: number): number =>
    Math.max(displayWidth(headings[column]!), ...rows.map((row) => displayWidth(row[column] ?? ''))) + GAP_WIDTH;
  const widthOf = (some: readonly number[]): number => some.reduce((sum, column) => sum + width(column), 0);
  const availableWidth = (terminalWidth ?? Infinity) + GAP_WIDTH - widthOf(keyColumns);
  const blocks: number[][] = [[]];
  for (const column of used.slice(keys)) {
    const block = blocks.at(-1)!;
    const needed = column === headings.length - 1 ? Math.min(width(column), LAST_WIDTH_MIN) : width(column);
    if (block.length > 0 && widthOf(block) + needed > availableWidth) blocks.push([column]);
    else block.push(column);
  }
  const pick = (cells: readonly string[], block: readonly number[]): string[] =>
    [...keyColumns, ...block].map((column) => cells[column] ?? '');
  return blocks
    .map((block, index) => {
      const shown = index === 0 ? rows : rows.filter((row) => block.some((column) => (row[column] ?? '') !== ''));
      return renderTable(
        pick(headings, block),
        shown.map((row) => pick(row, block)),
        terminalWidth,
      );
    })
    .join('\n\n');
}
