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
  const usedColumns = columns.filter((column) => column < keys || rows.some((row) => (row[column] ?? '') !== ''));
  const keyColumns = usedColumns.slice(0, keys);
  const columnWidth = (column: number): number =>
    Math.max(displayWidth(headings[column]!), ...rows.map((row) => displayWidth(row[column] ?? ''))) + GAP_WIDTH;
  const totalWidth = (some: readonly number[]): number => some.reduce((sum, column) => sum + columnWidth(column), 0);
  // Each width includes the gap after the column, but the last column of a table needs no gap.
  const availableWidth = (terminalWidth ?? Infinity) + GAP_WIDTH - totalWidth(keyColumns);
  // Fill the tables from left to right. Each block lists the columns of one table, without the key columns.
  const blocks: number[][] = [[]];
  for (const column of usedColumns.slice(keys)) {
    const block = blocks.at(-1)!;
    const needed = column === headings.length - 1 ? Math.min(columnWidth(column), LAST_WIDTH_MIN) : columnWidth(column);
    if (block.length > 0 && totalWidth(block) + needed > availableWidth) blocks.push([column]);
    else block.push(column);
  }
  const cellsOfBlock = (cells: readonly string[], block: readonly number[]): string[] =>
    [...keyColumns, ...block].map((column) => cells[column] ?? '');
  return blocks
    .map((block, index) => {
      const shown = index === 0 ? rows : rows.filter((row) => block.some((column) => (row[column] ?? '') !== ''));
      return renderTable(
        cellsOfBlock(headings, block),
        shown.map((row) => cellsOfBlock(row, block)),
        terminalWidth,
      );
    })
    .join('\n\n');
}
