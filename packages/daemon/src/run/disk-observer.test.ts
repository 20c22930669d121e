import type { JudgedDisks } from '@etcd-ops/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { fakeDisk } from '@etcd-ops/core/testing';
import type { Survey } from '@etcd-ops/alerting';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { DiskObserver } from './disk-observer.ts';

const MIB = 2 ** 20;
const EMPTY: Survey = { clusters: new Map(), problems: [], extent: 'complete' };

test.for([
  [5_000, [], 'no-daemon not-stored', false],
  [5_000, [1], 'no-daemon not-stored', true],
  [5_000, [3_000, 1], 'disk-low no-daemon not-stored', true],
  [10, [1], 'disk-full not-stored', true],
] as const)(
  '%i MiB beside databases of %j show "%s", and may end an alert of the disk: %s',
  async ([freeMib, databases, ...expected], { signal }) => {
    await using dir = tempDir();
    using _disk = fakeDisk(() => freeMib * MIB);
    const observer = new DiskObserver(dir.path, undefined);
    for (const [index, mib] of databases.entries()) observer.noteDatabase(`c${index}`, mib * MIB);
    observer.noteDatabase('c0', undefined);
    const problems = (['no-daemon', 'not-stored'] as const).map((id) => ({ id, facts: {} }));
    const seen = await observer.addTo({ ...EMPTY, problems, wouldShow: () => false }, signal);
    expect([seen.problems.map(({ id }) => id).join(' '), seen.wouldShow!({ id: 'disk-low' })]).toEqual(expected);
    expect(seen.wouldShow!({ id: 'not-stored' })).toBe(false);
  },
);

test("a slow member delays no observation, and only its answer may end an alert of etcd's disk", async ({ signal }) => {
  using _disk = fakeDisk(() => 5_000 * MIB);
  const answer = Promise.withResolvers<JudgedDisks>();
  const judge = vi.fn<() => Promise<JudgedDisks>>(() => answer.promise);
  const observer = new DiskObserver('/', { name: 'c' } as ClusterSpec, judge);
  observer.noteDatabase('c', MIB);
  const observe = async () => {
    const seen = await observer.addTo(EMPTY, signal);
    return [...seen.clusters.get('c')!.found!.map(({ id }) => id), seen.wouldShow!({ id: 'etcd-disk-low' })];
  };
  expect(await observe()).toEqual([false]);
  const facts = { host: 'cp1', member: 'm1', path: '/data', freeBytes: 1, neededBytes: 2 };
  answer.resolve({ problems: [{ id: 'etcd-disk-low', facts }], notes: [], isKnown: true });
  await expect.poll(observe).toEqual(['etcd-disk-low', true]);
  expect(judge).toHaveBeenCalledOnce();
});
