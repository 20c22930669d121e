import { utimesSync } from 'node:fs';
import { LocalStore, readWriter, systemClock } from '@etcd-ops/core';
import { RepositoryLease } from '@etcd-ops/writer';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findForgotten } from './forgotten-clusters.ts';

const [LOST, OTHER] = ['a'.repeat(16), 'b'.repeat(16)];
const MINUTE_MS = 60_000;

interface Written {
  writer: string;
  minutesAgo: number;
  isRemoved?: boolean;
}

test.for<[string, Written[], boolean]>([
  ['stopped with the lost fleet', [{ writer: LOST, minutesAgo: 61 }], true],
  ['was removed just before the loss', [{ writer: LOST, minutesAgo: 61, isRemoved: true }], false],
  ['was removed earlier, by a version that left no mark', [{ writer: LOST, minutesAgo: 70 }], false],
  ['belongs to another fleet that has stopped', [{ writer: OTHER, minutesAgo: 60 }], false],
  ['stays with the fleet from which ours has moved', [{ writer: LOST, minutesAgo: 0 }], false],
  [
    'was taken over by another fleet',
    [
      { writer: LOST, minutesAgo: 60 },
      { writer: OTHER, minutesAgo: 0 },
    ],
    false,
  ],
])('a cluster that %s', async ([, records, isForgotten]) => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  const nowMs = Date.now();
  const write = async (cluster: string, { minutesAgo, ...own }: Written): Promise<void> => {
    const at = new Date(nowMs - minutesAgo * MINUTE_MS);
    const facts = {
      cluster,
      host: 'h',
      endpoints: [],
      clusterId: 'abc',
      timeline: 1,
      seenAt: at.toISOString(),
      ...own,
    };
    await new RepositoryLease({ store, facts: () => facts, ttlMs: () => 3 * MINUTE_MS, clock: systemClock }).take(
      'same-cluster',
    );
    const { key } = (await readWriter(store, { cluster, writer: own.writer }))!;
    utimesSync(dir.file(key), at, at);
  };
  await write('prod', { writer: LOST, minutesAgo: 60 });
  for (const record of records) await write('billing', record);
  expect(await findForgotten(store, ['prod'], { nowMs })).toEqual(isForgotten ? ['billing'] : []);
});
