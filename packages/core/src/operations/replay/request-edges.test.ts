import { afterAll, expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { Scratch } from '../../formats/bolt/testing/scratch.ts';
import { rowsOfHistory, writeModelStore, type Operation } from '../../formats/mvcc/testing/model-store.ts';
import type { RaftRequest } from './raft-request.ts';
import { applyRequests } from './replay-log.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

const caller = { user: '', authRevision: 0 };
const LEASE = 7n;

/** Returns whether the requests write a revision after a database of this history. */
async function writes(history: Operation[], requests: RaftRequest[]): Promise<boolean> {
  const path = scratch.file();
  writeModelStore(path, rowsOfHistory(history.map((one) => [one])));
  using file = BoltFile.open(path);
  const { applier } = await applyRequests(file, requests, { onRow: () => undefined, signal: undefined });
  return applier.revision > history.length + 1;
}

test.for<[string, Operation, boolean]>([
  ['keeps it', { key: 'other' }, true],
  ['was written without it', { key: 'lock' }, false],
  ['has another one', { key: 'lock', lease: 8n }, false],
  ['was deleted', { key: 'lock', deleted: true }, false],
])('the end of a lease, for a key of the database that %s', async ([, later, isDeleted]) => {
  const requests: RaftRequest[] = [
    { caller, kind: 'grant', lease: LEASE, ttlSeconds: 60 },
    { caller, kind: 'revoke', lease: LEASE },
  ];
  expect(await writes([{ key: 'lock', lease: LEASE }, later], requests)).toBe(isDeleted);
});

// etcd reads from its compact revision to its newest one, both included (server/storage/mvcc/kvstore_txn.go).
test.for([
  [2, false],
  [3, true],
  [4, true],
  [5, false],
] as const)('a transaction that reads revision %i of 3 to 4 is applied: %s', async ([revision, isApplied]) => {
  const success = [
    { kind: 'range', key: 'a', rangeEnd: '', revision },
    { kind: 'delete', key: 'a', rangeEnd: '', prevKv: false },
  ] as const;
  const requests: RaftRequest[] = [
    { caller, kind: 'compact', revision: 3 },
    { caller, kind: 'txn', compares: [], success: [...success], failure: [] },
  ];
  expect(await writes([{ key: 'a' }, { key: 'b' }, { key: 'c' }], requests)).toBe(isApplied);
});
