import { expect, test } from 'vitest';
import { planLines } from './plan-lines.ts';

test('the plan of a recovery names each step in a sentence', () => {
  const lines = planLines([
    { step: 'backup', member: '' },
    { step: 'remove', member: 'm4' },
    { step: 'remove', member: 'm5' },
    { step: 'add', member: 'm4' },
    { step: 'start', member: 'm4' },
    { step: 'promote', member: 'm4' },
    { step: 'add', member: 'm5' },
  ]);
  expect(lines.map(({ en }) => en)).toEqual([
    '  1. Take a full snapshot.',
    '  2. Remove m4 from the cluster.',
    '  3. Remove m5 from the cluster.',
    '  4. Add m4 as a learner, which has no vote yet.',
    '  5. Wait until you have started etcd on the host of m4, with the commands that are printed then.',
    '  6. Give m4 its vote once it has copied the data.',
    '  7. Add m5 as a learner, which has no vote yet.',
  ]);
  expect(lines[1]!.zh).toBe('  2. 将 m4 移出集群。');
});
