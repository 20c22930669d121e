import { expect, test } from 'vitest';
import { diffRows, firstRows, foldEqual, markWords, type DiffRow } from './diff-rows.ts';

const shown = (row: DiffRow): (string | undefined)[] =>
  markWords(row).map((parts, side) => {
    const line = side === 0 ? row.left : row.right;
    return (
      line && `${line.number} ${parts.map(({ text, isDifferent }) => (isDifferent ? `[${text}]` : text)).join('')}`
    );
  });

test('lays changed lines side by side and marks their words', () => {
  const rows = diffRows('a\nimage: web:2.14\nb\nold\n', 'a\nimage: web:2.15\nb\n');
  expect(rows.map(shown)).toEqual([
    ['1 a', '1 a'],
    ['2 image: web:2.[14]', '2 image: web:2.[15]'],
    ['3 b', '3 b'],
    ['4 old', undefined],
  ]);
});

test('folds equal lines that are far from a difference', () => {
  const lines = Array.from({ length: 30 }, (_, index) => `line ${index}`);
  const after = lines.with(15, 'other');
  const folds = foldEqual(diffRows(lines.join('\n'), after.join('\n')));
  expect(folds.map(({ isFolded, rows }) => [isFolded, rows.length])).toEqual([
    [true, 12],
    [false, 7],
    [true, 11],
  ]);
});

test('a value that was empty or absent has no lines', () => {
  expect(diffRows('', 'a')).toHaveLength(1);
  expect(diffRows('', '')).toEqual([]);
});

test('shows a difference in the last line break, and one in the middle of a long line', () => {
  expect(diffRows('abc', 'abc\n')).toMatchObject([{ isEqual: false, right: { text: 'abc⟨U+000A⟩' } }]);
  const long = 'x'.repeat(3_000);
  expect(diffRows(`${long}a${long}`, `${long}b${long}`).map(shown)).toEqual([
    [`1 ${long}[a]${long}`, `1 ${long}[b]${long}`],
  ]);
});

test('the limit of rows spares folded ones, and counts the rest', () => {
  const lines = Array.from({ length: 30 }, (_, index) => `line ${index}`);
  const folds = foldEqual(diffRows(lines.join('\n'), lines.with(15, 'other').join('\n')));
  const { shown: first, omitted } = firstRows(folds, 5);
  expect([first.map(({ rows }) => rows.length), omitted]).toEqual([[12, 5], 13]);
  expect(firstRows(folds, 8).omitted).toBe(0);
});
