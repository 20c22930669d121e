import { expect, test } from 'vitest';
import type { MemberStep } from './plan-member.ts';
import { recoverySteps } from './recovery-order.ts';

test('only the named members get a vote, and another lost one is added last, after the proof that all are equal', () => {
  const steps: MemberStep[] = ['backup', 'remove', 'add', 'start', 'promote'];
  const lost = { peerUrls: [], clientUrls: undefined, member: undefined, steps, why: { en: '', zh: '' } };
  const order = recoverySteps({
    steps: [...steps, 'disarm'],
    rejoins: [{ ...lost, name: 'm4' }],
    alsoRemoved: [{ ...lost, name: 'm5' }],
  });
  expect(order.map(({ step, member }) => `${step} ${member}`.trim())).toEqual([
    'backup',
    'remove m4',
    'remove m5',
    'add m4',
    'start m4',
    'promote m4',
    'disarm',
    'add m5',
  ]);
});
