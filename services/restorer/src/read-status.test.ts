import { clusterSpecSchema, failureOf } from '@etcd-ops/bus';
import { orError } from '@etcd-ops/core';
import { requireSpec, type ServiceContext } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { endedFailures, standing } from './read-status.ts';

const failuresOf = (refused: object) =>
  endedFailures([
    ['gc', { version: 1, taskId: 't', finishedAt: '2026-11-20T06:00:00Z', ok: true, summary: { refused } }],
  ]);

test('deletions that the store refused are a failure of a collection that ended as done', () => {
  expect(failuresOf({ count: 12, problems: [{ key: 'k', problem: 'access denied' }] })).toMatchObject([
    { of: 'gc', code: 'STORE_DENIED', message: 'The store refused to delete 12 expired backups: access denied' },
  ]);
  // A run within the pause before the next attempt.
  expect(failuresOf({ count: 12, problems: [] })).toHaveLength(1);
  expect(failuresOf({ count: 0, problems: [] })).toEqual([]);
});

test('a damaged object that a copy has left out is a failure of that copy', () => {
  const summary = { damaged: { count: 1, keys: ['prod/a'] } };
  expect(
    endedFailures([['copy.far', { version: 1, taskId: 't', finishedAt: '2026-11-20T06:00:00Z', ok: true, summary }]]),
  ).toMatchObject([{ of: 'copy.far', code: 'OBJECT_DAMAGED' }]);
});

test('a failure ends when its work is switched off or its destination is removed', () => {
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['10.0.0.1:2379'],
    store: { provider: 'Local', bucket: '/a' },
    destinations: [{ name: 'far', store: { provider: 'Local', bucket: '/b' } }],
  });
  const left = (at: string): string[] => {
    const failures = ['defrag', 'gc', 'copy.far', 'copy.removed'].map((of) => ({ of, at, code: 'X', message: 'no' }));
    return standing(spec, undefined, failures).map(({ of }) => of);
  };
  expect(left('2020-01-01T00:00:00Z')).toEqual(['gc', 'copy.far']);
  expect(left(new Date().toISOString())).toEqual(['defrag', 'gc', 'copy.far']);
});

test('"not managed" ends when the cluster is captured again, and other failures stay', async () => {
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['a:1'],
    store: { provider: 'Local', bucket: '/a' },
  });
  const error = await orError(async () => requireSpec({ clusters: new Map() } as unknown as ServiceContext, 'prod'));
  const nowMs = Date.now();
  const owner = { version: 1, watcher: 'w', since: new Date(nowMs).toISOString() } as const;
  const left = (atMs: number): string[] => {
    const at = new Date(atMs).toISOString();
    const failures = [
      { of: 'full', at, ...failureOf(error) },
      { of: 'gc', at, code: 'CONFIG_INVALID', message: 'no' },
    ];
    return standing(spec, owner, failures).map(({ of }) => of);
  };
  expect(left(nowMs - 1)).toEqual(['gc']);
  expect(left(nowMs + 1)).toEqual(['full', 'gc']);
});
