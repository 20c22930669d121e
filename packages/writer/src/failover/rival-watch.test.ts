import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { RivalWatch } from './rival-watch.ts';

test.for([
  ['has no record yet', 8, 8],
  ['writes', 3, 3],
  ['writes', 8, 12],
  ['was suspended', 8, 8],
  ['is fenced', 8, 8],
  ['writes', 99, undefined],
] as const)('beside a daemon that %s, a rival appears at poll %i and is found at %s', async ([state, at, expected]) => {
  const own = state === 'has no record yet' ? undefined : { writer: 'own', record: { host: 'here' } };
  const [clock, there] = [new ManualClock(), { host: 'there' }];
  let poll = 0;
  const watch = new RivalWatch({
    writers: { list: async () => [], active: () => (poll < at ? own : { writer: 'senior', record: there }) } as never,
    fenceFiles: {
      readRefusal: async () => (state === 'is fenced' && poll >= at ? { facts: there } : undefined),
    } as never,
    pollPeriodMs: 10,
    clock,
  });
  let foundAt: number | undefined;
  while (++poll <= 20) {
    clock.skip(state === 'was suspended' && poll === at ? 21 : 10);
    if ((await watch.find('own')) === 'there') foundAt ??= poll;
  }
  expect(foundAt).toBe(expected);
});
