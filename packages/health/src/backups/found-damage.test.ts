import { inventoryOf } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { describeProblem } from '../describe-problem.ts';
import { assessDamage } from './found-damage.ts';

const inventory = inventoryOf(
  [{ revision: 1 }, { revision: 10, compact: 10 }],
  [
    { first: 2, last: 5 },
    { first: 6, last: 10 },
    { first: 11, last: 15 },
    { first: 16, last: 20 },
  ],
);
const { fulls, deltas } = inventory.timelines[0]!;

test.for([
  [
    [fulls[1]],
    'The full snapshot of 2026-11-20 06:10:00Z is damaged; every point in time can still be restored.',
    'backup',
  ],
  [
    [deltas[1]],
    'A backup file is damaged; the newest state can still be restored, but not revisions 6 to 9 of timeline 1.',
    'verify',
  ],
  [
    [deltas[3]],
    'A backup file is damaged; the newest state that can still be restored is revision 15, and later changes cannot be restored.',
    'backup',
  ],
  [
    [fulls[1], deltas[1]],
    '2 backup files are damaged; the newest state that can still be restored is revision 5, and later changes cannot be restored.',
    'backup',
  ],
  [fulls, '2 backup files are damaged; nothing can be restored.', 'backup'],
] as const)('damage says what can be restored: $1', ([objects, message, command]) => {
  const keys = objects.map((object) => object!.key);
  const problem = { id: 'proof-failed', facts: { damage: assessDamage(inventory, keys) } } as const;
  expect(describeProblem(problem, { language: 'en' })).toMatchObject({ message, command: ['etcd-ops', command] });
  expect(describeProblem(problem, { language: 'zh' }).message).toMatch(/^[^。]*已损坏；[^。]*。$/);
});
