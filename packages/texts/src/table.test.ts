import fc from 'fast-check';
import { expect, test } from 'vitest';
import { displayWidth } from './layout.ts';
import { formatBytes, formatNumberOf, renderTable } from './table.ts';

test('numbers are right-aligned, texts left-aligned, without trailing blanks', () => {
  expect(
    renderTable(
      ['name', 'size'],
      [
        ['a', '1.2 MB'],
        ['bcdef', '12 B'],
      ],
      undefined,
    ),
  ).toBe(['name     size', '-----  ------', 'a      1.2 MB', 'bcdef    12 B'].join('\n'));
});

test('Chinese characters take two columns', () => {
  const [heading, rule, first, second] = renderTable(
    ['集群', 'x'],
    [
      ['生产', 'a'],
      ['prod-1', 'b'],
    ],
    undefined,
  ).split('\n');
  expect(rule).toBe('------  -');
  expect(first).toBe('生产    a');
  expect(second).toBe('prod-1  b');
  expect(displayWidth(heading!)).toBe(displayWidth(second!));
});

test.each([
  ['🚀', 2],
  ['✅', 2],
  ['正常（3 分钟）', 14],
  ['e\u0301…', 2],
])('%s is %i columns wide', (text, width) => {
  expect(displayWidth(text)).toBe(width);
});

test('texts are wrapped within their column on a narrow terminal', () => {
  const text = 'etcd: no member can serve a watch, because no server listens at the given address';
  const lines = renderTable(['what', 'said'], [['error', text]], 40).split('\n');
  expect(lines.every((line) => displayWidth(line) <= 40)).toBe(true);
  expect(lines.slice(2).every((line, index) => line.startsWith(index === 0 ? 'error  ' : '       '))).toBe(true);
  expect(
    lines
      .slice(2)
      .map((line) => line.slice(7))
      .join(' '),
  ).toBe(text);
});

test('unbreakable text gets a separate line', () => {
  const key = 'prod/t00000001/full/00000000000000000001-1795176877580.db';
  const lines = renderTable(['revision', 'key'], [['1', key]], 50).split('\n');
  expect(lines.slice(2)).toEqual(['       1', `    ${key}`]);
});

test('no text is lost, whatever the cells contain', () => {
  const cell = fc.string({ unit: fc.constantFrom('a', 'b', ' ', '中', '文', '，', '1'), maxLength: 60 });
  fc.assert(
    fc.property(
      fc.array(fc.tuple(cell, cell), { minLength: 1, maxLength: 5 }),
      fc.integer({ min: 1, max: 90 }),
      (rows, width) => {
        const shown = renderTable(['h', 'i'], rows, width).replaceAll(/\s+/g, '');
        for (const row of rows) for (const text of row) expect(shown).toContain(text.replaceAll(/\s+/g, ''));
      },
    ),
  );
});

test.each([
  [0, '0 B'],
  [999, '999 B'],
  [1_234_567, '1.2 MB'],
  [98_000_000_000_000, '98 TB'],
])('%i bytes are %s', (bytes, text) => expect(formatBytes(bytes)).toBe(text));

test('singular and plural', () => {
  expect([0, 1, 2_000].map((count) => formatNumberOf(count, 'delta'))).toEqual(['0 deltas', '1 delta', '2,000 deltas']);
});
