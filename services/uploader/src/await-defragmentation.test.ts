import type { Bus, ClusterSpec } from '@etcd-ops/bus';
import type { EtcdCluster } from '@etcd-ops/etcd-client';
import { serveMemberPages } from '@etcd-ops/etcd-client/testing';
import { expect, test } from 'vitest';
import { awaitDefragmentation } from './await-defragmentation.ts';

const SPEC = { name: 'prod', timeouts: { defragMs: 5_000, snapshotMs: 9_000, requestMs: 1_000 } } as ClusterSpec;

// Each number is the second at which that member's defragmentation ends.
test.for<[string, (number | 'no metrics')[], number, string?]>([
  ['idle members', [0, 0, 0], 0],
  ['the first member', [2, 0, 0], 2],
  ['the last member', [0, 0, 3], 3],
  ['a busy member beside an unknown one', ['no metrics', 2], 2],
  ['unknown members', ['no metrics', 0], 0],
  ['a member that hangs', [0, 99], 5],
  ['a counter without a queued defragmentation', [99], 0, 'full'],
])('for %s (%j), a full waits %i s', async ([, ends, expected, queued = 'defrag'], { signal }) => {
  await using owned = new AsyncDisposableStack();
  const members = await Promise.all(ends.map(async () => owned.use(await serveMemberPages())));
  let nowMs = 0;
  const sleep = async (ms: number): Promise<void> => {
    nowMs += ms;
    for (const [index, end] of ends.entries()) {
      if (end === 'no metrics') members[index]!.hasMetrics = false;
      else members[index]!.open = { Snapshot: 1, Defragment: Number(nowMs < end * 1_000) };
    }
  };
  await sleep(0);
  const info = async (_: string, { subjects_filter: lane }: { subjects_filter: string }) => ({
    state: { subjects: { [lane]: Number(lane.includes(queued) && lane.includes('prod')) } },
  });
  const bus = { jsm: async () => ({ streams: { info } }) } as unknown as Bus;
  const etcd = { members: () => members, access: {} } as unknown as EtcdCluster;
  await awaitDefragmentation(etcd, SPEC, { bus, signal, clock: { now: () => nowMs, monotonic: () => nowMs, sleep } });
  expect(nowMs / 1_000).toBe(expected);
});
