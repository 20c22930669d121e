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
    '  4. Add m4 as a learner (a non-voting member).',
    '  5. Wait for you to start etcd on the host of m4. The commands to run are printed when this step begins.',
    '  6. Promote m4 to a voting member once it has caught up.',
    '  7. Add m5 as a learner (a non-voting member).',
  ]);
  expect(lines[1]!.zh).toBe('  2. 将 m4 移出集群。');
});
