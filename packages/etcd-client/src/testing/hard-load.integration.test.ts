import { expect, test } from 'vitest';
import { etcdVersions, startEtcd } from '@etcd-ops/test-kit';
import { HARD_LOAD_OPERATIONS, type HardLoadOperation } from './hard-load-operations.ts';
import { HARD_LOAD_FLAGS, hardLoad } from './index.ts';

const KINDS = Object.keys(HARD_LOAD_OPERATIONS) as HardLoadOperation[];

test.each(etcdVersions())('every kind of operation reaches etcd %s', async (version) => {
  await using etcd = await startEtcd({ version, extraFlags: HARD_LOAD_FLAGS });
  const report = await hardLoad({
    endpoints: etcd.endpoints,
    operations: 300,
    valueBytesMax: 100_000,
    txnOpsMax: 1_000,
  });
  const kinds = Object.keys(report.done);
  expect(kinds, JSON.stringify(report.refusals)).toHaveLength(20);
  expect(report.revision).toBeGreaterThan(150);
  expect(report.shortLeases.length).toBeGreaterThan(0);
});

test.each(etcdVersions())('a seed gives the same operations with any number of writers on etcd %s', async (version) => {
  const operationsOf = async (writers: number): Promise<number[]> => {
    await using etcd = await startEtcd({ version });
    const { done, refused } = await hardLoad({
      endpoints: etcd.endpoints,
      operations: 150,
      valueBytesMax: 1_000,
      writers,
    });
    // Whether etcd refuses an operation depends on the order in which the requests arrive.
    return KINDS.map((kind) => (done[kind] ?? 0) + (refused[kind] ?? 0));
  };
  expect(await operationsOf(4)).toEqual(await operationsOf(1));
});
