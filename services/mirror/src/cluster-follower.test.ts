import { EtcdOpsError } from '@etcd-ops/core';
import type { SourceState } from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { ClusterFollower } from './cluster-follower.ts';
import type { CopyWholeOptions } from './copy-whole.ts';
import type { LiveSource } from './live-source.ts';

/** Copies of a source that compacts the revision being copied a number of times. */
function world(compactions: number) {
  const copied: number[] = [];
  const said: string[] = [];
  let revision = 10;
  const live = { newest: () => Promise.resolve({ revision: revision++, timeline: 1 }) };
  const copy = ({ revision: wanted }: SourceState): Promise<number> => {
    copied.push(wanted);
    if (copied.length <= compactions) return Promise.reject(new EtcdOpsError('ETCD_COMPACTED', { message: 'gone' }));
    return Promise.resolve(1);
  };
  const options = {
    target: { requests: {} },
    copier: { copy },
    need: { isDue: true, judge: () => Promise.resolve() },
    logger: { info: () => {}, warn: (event: string) => said.push(event) } as unknown as Logger,
    metrics: { state: () => {}, reached: () => {} },
  } as unknown as CopyWholeOptions;
  return { copied, said, follower: new ClusterFollower(live as unknown as LiveSource, options) };
}

test('a copy whose revision is compacted begins again at a newer one, and says why', async () => {
  const { copied, said, follower } = world(2);
  expect(await follower.catchUp()).toBe(true);
  expect(copied).toEqual([10, 11, 12]);
  expect(said).toEqual(Array(2).fill('mirror-copy-compacted'));
});

test('a source that compacts faster than it can be read ends the copy with the reason', async () => {
  const { copied, follower } = world(Infinity);
  await expect(follower.catchUp()).rejects.toMatchObject({
    code: 'ETCD_COMPACTED',
    remedy: expect.stringContaining('--from-cluster') as string,
  });
  expect(copied).toHaveLength(5);
});
