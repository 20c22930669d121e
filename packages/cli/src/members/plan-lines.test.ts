import { recoverySteps, type MemberRecoveryPlan } from '@etcd-ops/actions/recover';
import { expect, test } from 'vitest';
import { planLines } from './plan-lines.ts';

test('the plan of a recovery names each step in a sentence, and gives a vote only to the named members', () => {
  const steps: MemberRecoveryPlan['steps'] = ['backup', 'remove', 'add', 'start', 'promote'];
  const lost = { peerUrls: [], clientUrls: undefined, member: undefined, steps, why: { en: '', zh: '' } };
  const plan = { steps, rejoins: [{ ...lost, name: 'm4' }], alsoRemoved: [{ ...lost, name: 'm5' }] };
  const lines = planLines(recoverySteps(plan));
  expect(lines.map(({ en }) => en)).toEqual([
    '  1. Take a full snapshot.',
    '  2. Remove m4 from the cluster.',
    '  3. Remove m5 from the cluster.',
    '  4. Add m4 as a learner, which has no vote yet.',
    '  5. Wait until you have started etcd on the host of m4, with the commands that are printed then.',
    '  6. Give m4 its vote once it has copied the data.',
    '  7. Add m5 as a learner, which has no vote yet.',
  ]);
  // The member that was not asked for is added last, after the proof that all others are equal.
  const withAlarm = recoverySteps({ ...plan, steps: [...steps, 'disarm'] });
  expect(withAlarm.slice(-2).map(({ step }) => step)).toEqual(['disarm', 'add']);
  expect(lines[1]!.zh).toBe('  2. 将 m4 移出集群。');
});
