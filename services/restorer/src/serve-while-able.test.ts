import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { serveWhileAble } from './serve-while-able.ts';

test('a restorer takes no requests while it stands back, and takes them again afterwards', async () => {
  const [clock, peers] = [new ManualClock(), { standsBack: false }];
  let subscriptions = 0;
  const served = await serveWhileAble({ peers, clock }, async () => {
    subscriptions++;
    return { [Symbol.asyncDispose]: async () => void subscriptions-- };
  });
  for (const standsBack of [false, true, false]) {
    peers.standsBack = standsBack;
    await clock.advance(5_000);
    expect(subscriptions).toBe(standsBack ? 0 : 1);
  }
  await served[Symbol.asyncDispose]();
  expect(subscriptions).toBe(0);
});
