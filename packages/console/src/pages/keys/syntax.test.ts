import { expect, test } from 'vitest';
import { foldedDiff } from './diff-rows.ts';
import { tokensOf } from './syntax.ts';

test('colours names, texts and numbers, and loses no character', () => {
  const kinds = (line: string, form: 'json' | 'yaml'): string => {
    const tokens = tokensOf(line, form);
    expect(tokens.map(({ text }) => text).join('')).toBe(line);
    return tokens.flatMap(({ kind, text }) => (kind === undefined ? [] : [`${kind} ${text}`])).join('|');
  };
  expect(kinds('  - image: shop/web:2.1', 'yaml')).toBe('name image|string shop/web:2.1');
  expect(kinds('  f:spec: {}', 'yaml')).toBe('name f:spec');
  expect(kinds(String.raw`  "a\": b": 1.0,`, 'json')).toBe(String.raw`name "a\": b"|literal 1.0`);
  expect(kinds('  "x: y",', 'json')).toBe('string "x: y"');
});

test('managedFields is one fold of a comparison, also where it differs', () => {
  const of = (time: number): string => `metadata:\n  managedFields:\n    - time: ${time}\n  name: web\nspec: ${time}\n`;
  const folds = foldedDiff(of(1), of(2), 'yaml');
  expect(folds.filter(({ isManagedFields }) => isManagedFields).map(({ rows }) => rows.length)).toEqual([2]);
  expect(folds.flatMap(({ rows }) => rows)).toHaveLength(5);
});
