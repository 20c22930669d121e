import { LocalStore } from '@etcd-ops/core';
import { putDelta, putFull } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findLoss } from './lost-keys.ts';

test('another cluster id is a loss, unless the earlier etcd was never written to', async ({ signal }) => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  const lossAfter = (revision: number) =>
    findLoss(
      { timeline: 1, revision, clusterId: 'a', keys: 0 },
      { cluster: 'prod', clusterId: 'b', keys: 9 },
      { restored: undefined, store, signal },
    );
  const replaced = { otherCluster: { before: 'a', now: 'b' } };
  // Without its backups, the end of the timeline is unknown.
  expect(await lossAfter(1)).toEqual(replaced);
  await putFull(store, { revision: 1 });
  expect(await lossAfter(1)).toEqual({});
  expect(await lossAfter(2)).toEqual(replaced);
  await putDelta(store, { first: 2, last: 2 });
  expect(await lossAfter(1)).toEqual(replaced);
});
