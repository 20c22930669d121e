import { expect, test } from 'vitest';
import { foldedLines, isFolded } from './fold-changes.ts';

const change = (action: string, kind: string, name: string) => ({
  action,
  key: `${kind}/${name}`,
  name,
  namespace: 'shop',
});

test('a long plan has a row for each kind, and many reverts hide no deletion', () => {
  const changes = [
    ...Array.from({ length: 150 }, (_, index) => change('revert', 'configmaps', `c${index}`)),
    change('delete', 'secrets', 'new'),
  ];
  expect([isFolded(changes, { showAll: false }), isFolded(changes, { showAll: true })]).toEqual([true, false]);
  const lines = foldedLines(changes, { language: 'en', nameOf: (key) => key })
    .join('\n')
    .split('\n');
  expect(lines.slice(2).map((line) => line.replaceAll(/ +/g, ' '))).toEqual([
    'revert 150 configmaps shop/c0, shop/c1, ...',
    'delete 1 secrets shop/new',
    '--show-all lists all',
  ]);
});
