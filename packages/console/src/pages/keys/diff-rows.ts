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
  parts: Part[];
}

/** Two lines side by side. Equal lines are not highlighted. */
export interface DiffRow {
  left: Line | undefined;
  right: Line | undefined;
  isEqual: boolean;
}

/** Longer lines are not compared word by word, which would take too long. */
const WORD_DIFF_LENGTH_MAX = 2_000;
/** The maximum number of edits to compute. Beyond it, all lines count as different. */
const EDITS_MAX = 5_000;

/** Arranges two texts side by side, line by line. */
export function diffRows(before: string, after: string): DiffRow[] {
  const [beforeLines, afterLines] = [linesOf(before), linesOf(after)];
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
        rows.push({ left: plainLine(++leftNumber, text), right: plainLine(++rightNumber, text), isEqual: true });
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
      const [leftParts, rightParts] = markWords(leftText, rightText);
      rows.push({
        left: leftText === undefined ? undefined : { number: ++leftNumber, parts: leftParts },
        right: rightText === undefined ? undefined : { number: ++rightNumber, parts: rightParts },
        isEqual: false,
      });
    }
  }
  return rows;
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

function plainLine(number: number, text: string): Line {
  return { number, parts: [{ text, isDifferent: false }] };
}

function markWords(before: string | undefined, after: string | undefined): [Part[], Part[]] {
  if (before === undefined || after === undefined || before.length + after.length > WORD_DIFF_LENGTH_MAX) {
    return [[{ text: before ?? '', isDifferent: false }], [{ text: after ?? '', isDifferent: false }]];
  }
  const words = diffWordsWithSpace(before, after);
  const side = (omitted: 'added' | 'removed', highlighted: 'added' | 'removed'): Part[] =>
    words.filter((word) => !word[omitted]).map((word) => ({ text: word.value, isDifferent: word[highlighted] }));
  return [side('added', 'removed'), side('removed', 'added')];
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
