import { expect, test } from 'vitest';
import { readYaml } from './read-yaml.ts';

test.for([
  'a: 1\n---',
  'a: 1\n---\n',
  'a: 1\r\n---\r\n\r\n',
  'a: 1\n--- # end\n# b: 2\n---\n...\n',
  '---\n# Source: empty.yaml\n---\na: 1\n',
])('the empty documents of %j are skipped', (text) => {
  const { document, faults } = readYaml(text, {});
  expect({ value: document.toJS() as unknown, faults }).toEqual({ value: { a: 1 }, faults: [] });
});

test.for(['', '# a: 1\n', '---\n---\n'])('%j has no value', (text) => {
  const { document, faults } = readYaml(text, {});
  expect({ value: document.toJS() as unknown, faults }).toEqual({ value: null, faults: [] });
});

test.for([
  ['a: 1\n---\nb: 2\n', 2],
  ['a: 1\n---\n---\nb: 2\n---\n', 3],
  ['a: 1\n---\n""\n', 2],
] as const)('the second document of %j is a fault in line %i', ([text, line]) => {
  expect(readYaml(text, {}).faults).toMatchObject([{ line, code: 'MULTIPLE_DOCS' }]);
  expect(readYaml(text, { logLevel: 'silent' }).faults).toEqual([]);
});
