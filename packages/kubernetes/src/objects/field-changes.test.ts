import { expect, test } from 'vitest';
import { fieldChanges } from './field-changes.ts';

test('a change beyond the shown start of a long value is listed', () => {
  const start = 'x'.repeat(200);
  expect(fieldChanges({ config: `${start}a` }, { config: `${start}b` })).toEqual([
    { path: 'config', before: `${start}…`, after: `${start}…` },
  ]);
});

test('every changed field is listed, also one that changes only its type', () => {
  const numbers = (first: number) => Array.from({ length: 70 }, (_, index) => first + index);
  expect(fieldChanges(numbers(0), numbers(1))).toHaveLength(70);
  expect(fieldChanges({ port: '80', hosts: [] }, { port: 80, hosts: {} })).toEqual([
    { path: 'port', before: '"80"', after: '80' },
    { path: 'hosts', before: '[]', after: '{}' },
  ]);
});
