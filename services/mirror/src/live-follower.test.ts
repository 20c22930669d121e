import { systemClock } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { followLive, type ChangeFeed } from './live-follower.ts';
import type { MirrorMetrics } from './metrics.ts';
import type { RevisionWriter } from './revision-writer.ts';

test('looks for writes of other clients before a transaction, which could overwrite them', async () => {
  let steps = 0;
  const step = (): Promise<'done'> => {
    steps++;
    return Promise.resolve('done');
  };
  const writer = { position: 1, step } as unknown as RevisionWriter;
  const feed: ChangeFeed = { connected: true, follow: () => Promise.resolve('aborted') };
  const end = await followLive({
    feed,
    writer,
    from: { timeline: 1, clusterId: 'a', revision: 1 },
    onTtl: () => {},
    mustEnd: () => Promise.resolve(true),
    hasNewRequests: () => Promise.resolve(false),
    clock: systemClock,
    metrics: {} as MirrorMetrics,
    signal: new AbortController().signal,
  });
  expect({ end, steps }).toEqual({ end: 'changed', steps: 0 });
});
