import { expect, test } from 'vitest';
import { fieldChanges } from './field-changes.ts';

test('a change beyond the shown start of a long value is listed', () => {
  const start = 'x'.repeat(200);
  expect(fieldChanges({ config: `${start}a` }, { config: `${start}b` })).toEqual([
    { path: 'config', before: `${start}…`, after: `${start}…` },
  ]);
});
