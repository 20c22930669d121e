import { ManualClock } from '@etcd-ops/core/testing';
import { readSignsOfLife } from '@etcd-ops/etcd-client/mirror-records';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { expect, test } from 'vitest';
import { Heartbeat } from './heartbeat.ts';

test.for([
  { seconds: 18, isStalled: false },
  { seconds: 22, isStalled: true },
  { seconds: 22, isCopying: true, isStalled: false },
  { seconds: 6, hasFailed: true, isStalled: true },
])(
  'a mirror without progress, which polls every 5 seconds: %j',
  async ({ seconds, isCopying, hasFailed, isStalled }) => {
    const [{ keys }, clock] = [new MemoryEtcd(), new ManualClock()];
    await using heartbeat = new Heartbeat({
      name: 'prod',
      keys,
      pollMs: 5_000,
      isCopying: () => isCopying === true,
      clock,
    });
    await heartbeat.start();
    if (hasFailed === true) heartbeat.failed(new Error('no answer'));
    await clock.advance(seconds * 1_000);
    expect(await readSignsOfLife(keys, 'prod')).toMatchObject([{ isStalled }]);
    heartbeat.progress();
    await clock.advance(6_000);
    expect(await readSignsOfLife(keys, 'prod')).toEqual([{ version: 1, isStalled: false }]);
  },
);
