import { diffArrays, diffWordsWithSpace } from 'diff';
import { managedFieldsIn } from './syntax.ts';
import type { Form } from './value-forms.ts';

/** A part of a line. Parts with `isDifferent` are highlighted. */
export interface Part {
  text: string;
  isDifferent: boolean;
}

export interface Line {
  number: number;
  text: string;
}

/** Two lines side by side. Equal lines are not highlighted. */
export interface DiffRow {
  left: Line | undefined;
  right: Line | undefined;
  isEqual: boolean;
}

/** Longer lines are not compared word by word, which would take too long. */
const WORD_DIFF_LENGTH_MAX = 2_000;
/** The maximum number of edits to compute. Beyond it, the lines are compared by their position. */
const EDITS_MAX = 5_000;

/** Arranges two texts side by side, line by line. */
export function diffRows(before: string, after: string): DiffRow[] {
  const showsLastBreak = differInLastBreak(before, after);
  const [beforeLines, afterLines] = [linesOf(before, showsLastBreak), linesOf(after, showsLastBreak)];
  const changes = diffArrays(beforeLines, afterLines, { maxEditLength: EDITS_MAX }) ?? [
    { value: beforeLines, removed: true, added: false },
    { value: afterLines, removed: false, added: true },
  ];
  const rows: DiffRow[] = [];
  let [leftNumber, rightNumber] = [0, 0];
  for (let index = 0; index < changes.length; index++) {
    const { value, removed, added } = changes[index]!;
    if (!removed && !added) {
      for (const text of value) {
        rows.push({ left: { number: ++leftNumber, text }, right: { number: ++rightNumber, text }, isEqual: true });
      }
      continue;
    }
    // Removed lines that are directly followed by added lines are paired with them, row by row.
    const next = changes[index + 1];
    const isReplaced = removed && next?.added === true;
    const removedLines = removed ? value : [];
    const addedLines = isReplaced ? next.value : added ? value : [];
    if (isReplaced) index++;
    for (let line = 0; line < Math.max(removedLines.length, addedLines.length); line++) {
      const [leftText, rightText] = [removedLines[line], addedLines[line]];
      rows.push({
        left: leftText === undefined ? undefined : { number: ++leftNumber, text: leftText },
        right: rightText === undefined ? undefined : { number: ++rightNumber, text: rightText },
        isEqual: leftText === rightText,
      });
    }
  }
  return rows;
}

/** Returns whether only one of two texts ends with a line break. Their lines alone would not show that. */
export function differInLastBreak(before: string, after: string): boolean {
  return before !== '' && after !== '' && before.endsWith('\n') !== after.endsWith('\n');
}

function linesOf(text: string, showsLastBreak = false): string[] {
  return text === '' ? [] : text.replace(/\n$/, showsLastBreak ? '⟨U+000A⟩' : '').split('\n');
}

/** Splits the two lines of a row into the parts that they share and those that differ. */
export function markWords({ left, right }: DiffRow): [Part[], Part[]] {
  const [before, after] = [left?.text, right?.text];
  if (before === undefined || after === undefined) {
    return [[{ text: before ?? '', isDifferent: false }], [{ text: after ?? '', isDifferent: false }]];
  }
  if (before.length + after.length > WORD_DIFF_LENGTH_MAX) return markMiddle(before, after);
  const words = diffWordsWithSpace(before, after);
  const side = (omitted: 'added' | 'removed', highlighted: 'added' | 'removed'): Part[] =>
    words.filter((word) => !word[omitted]).map((word) => ({ text: word.value, isDifferent: word[highlighted] }));
  return [side('added', 'removed'), side('removed', 'added')];
}

/** Marks everything between the common beginning and the common end of two lines. */
function markMiddle(before: string, after: string): [Part[], Part[]] {
  const [left, right] = [Array.from(before), Array.from(after)];
  const shorter = Math.min(left.length, right.length);
  let [start, end] = [0, 0];
  while (start < shorter && left[start] === right[start]) start++;
  while (start + end < shorter && left.at(-1 - end) === right.at(-1 - end)) end++;
  const side = (characters: string[]): Part[] => [
    { text: characters.slice(0, start).join(''), isDifferent: false },
    { text: characters.slice(start, characters.length - end).join(''), isDifferent: true },
    { text: characters.slice(characters.length - end).join(''), isDifferent: false },
  ];
  return [side(left), side(right)];
}

/** A group of consecutive rows. Groups of equal rows are folded. */
export type Fold = { rows: DiffRow[]; isFolded: boolean; isManagedFields?: true };

const CONTEXT_LINES = 3;
const FOLDED_MIN = 4;

/** Folds runs of equal lines, but keeps a few lines of context around each difference. */
export function foldEqual(rows: readonly DiffRow[]): Fold[] {
  const isNearDifference = rows.map(() => false);
  for (const [index, row] of rows.entries()) {
    if (!row.isEqual) isNearDifference.fill(true, Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1);
  }
  const folds: Fold[] = [];
  for (const [index, row] of rows.entries()) {
    const last = folds.at(-1);
    if (last !== undefined && last.isFolded === !isNearDifference[index]) last.rows.push(row);
    else folds.push({ rows: [row], isFolded: !isNearDifference[index] });
  }
  return folds.map((fold) => (fold.rows.length < FOLDED_MIN ? { ...fold, isFolded: false } : fold));
}

/** Folds equal lines. It always folds `managedFields` too, because that field changes with every write. */
export function foldedDiff(before: string, after: string, form: Form | undefined): Fold[] {
  const rows = diffRows(before, after);
  const [leftSpan, rightSpan] = [before, after].map((text) => managedFieldsIn(linesOf(text), form));
  // A row that has no line on one side is judged by its other side.
  const isIn = (line: Line | undefined, span: typeof leftSpan): boolean =>
    line === undefined || (span !== undefined && line.number > span.from && line.number <= span.to);
  const isManaged = (row: DiffRow): boolean => isIn(row.left, leftSpan) && isIn(row.right, rightSpan);
  const from = rows.findIndex(isManaged);
  if (from === -1) return foldEqual(rows);
  const end = rows.findIndex((row, index) => index > from && !isManaged(row));
  const to = end === -1 ? rows.length : end;
  return [
    ...foldEqual(rows.slice(0, from)),
    { rows: rows.slice(from, to), isFolded: true, isManagedFields: true },
    ...foldEqual(rows.slice(to)),
  ];
}

/** Keeps the groups up to the first `max` rows that are not folded. `omitted` counts all rows after them. */
export function firstRows(folds: readonly Fold[], max: number): { shown: Fold[]; omitted: number } {
  const shown: Fold[] = [];
  let [left, omitted] = [max, 0];
  for (const fold of folds) {
    const rows = left > 0 && fold.isFolded ? fold.rows : fold.rows.slice(0, left);
    if (rows.length > 0) shown.push({ ...fold, rows });
    if (!fold.isFolded) left -= rows.length;
    omitted += fold.rows.length - rows.length;
  }
  return { shown, omitted };
}
