import { expect, test } from 'vitest';
import { replacementLines } from './hosts-report.ts';

test('a repeated recover member says so when it has only to clear up', () => {
  const result = { isPlan: true, member: 'm2', members: ['m2'], why: '', steps: [], alsoRemoved: [] };
  expect(replacementLines({ changes: undefined, result, targets: [] })).toEqual([
    { en: expect.stringContaining('has already recovered m2'), zh: expect.stringContaining('已恢复 m2') },
  ]);
});
