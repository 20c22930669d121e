import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  DeltaEncoder,
  deltaKey,
  encodeManifest,
  fullKey,
  LocalStore,
  manifestKey,
  readInventory,
  readProofs,
  RowBlock,
  RowBlockBuilder,
} from '@etcd-ops/core';
import { divergedRepository } from '@etcd-ops/core/testing';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readBackupFacts } from './backup-facts.ts';
import { readNewestChain } from './newest-chain.ts';
import { judgeRepository } from './judge-repository.ts';

const CREATED_MS = Date.UTC(2026, 10, 20);
const SHA256 = 'ab'.repeat(32);
const { signal } = new AbortController();
let directory: string;
let store: LocalStore;
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-ops-misnamed-'));
  store = new LocalStore(directory);
  await putFull();
});
afterEach(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

const keyOf = (first: number, last: number): string =>
  deltaKey({ cluster: 'prod', timeline: 1, first, last, lastObservedMs: CREATED_MS + last });

function deltaOf(first: number, last: number): Buffer {
  const rows = new RowBlockBuilder();
  for (let revision = first; revision <= last; revision++) rows.append(revision, 0, false, Buffer.from('x'));
  const encoder = new DeltaEncoder({ clusterId: 1n, timeline: 1, epoch: '0'.repeat(32) });
  encoder.addRows(RowBlock.parse(rows.take()));
  encoder.addTime(last, CREATED_MS + last);
  return encoder.finish().bytes;
}

async function putFull(): Promise<void> {
  const facts = { cluster: 'prod', timeline: 1, revision: 10, codec: 'none' } as const;
  const key = fullKey({ ...facts, createdAtMs: CREATED_MS });
  await store.put(key, Buffer.from('a database'));
  const at = new Date(CREATED_MS).toISOString();
  const manifest = encodeManifest({
    version: 1,
    kind: 'full',
    ...facts,
    compactRevision: -1,
    lastRevisionDigest: SHA256,
    lastRevisionRows: 1,
    clusterId: '1',
    memberId: '1',
    etcdVersion: '3.5.16',
    createdAt: at,
    finishedAt: at,
    cause: 'schedule',
    plainBytes: 10,
    plainSha256: SHA256,
    storedBytes: 10,
    storedSha256: SHA256,
  });
  await store.put(manifestKey(key), manifest);
}

const found = async (): Promise<unknown> =>
  (await readNewestChain(store, await readInventory(store, 'prod'), { signal }))?.damaged ?? [];

test('reports nothing for deltas that match their names, or for a repository without deltas', async () => {
  expect(await found()).toEqual([]);
  await store.put(keyOf(11, 20), deltaOf(11, 20));
  await store.put(keyOf(21, 30), deltaOf(21, 30));
  expect(await found()).toEqual([]);
  expect(await readNewestChain(store, await readInventory(store, 'other'))).toBeUndefined();
});

test('reports a delta whose first or last revision differs from its name', async () => {
  await store.put(keyOf(11, 20), deltaOf(15, 20));
  await store.put(keyOf(21, 30), deltaOf(21, 28));
  expect(await found()).toEqual([
    { key: keyOf(11, 20), reason: 'it contains revisions 15 to 20 of timeline 1, which does not match its name' },
    { key: keyOf(21, 30), reason: 'it contains revisions 21 to 28 of timeline 1, which does not match its name' },
  ]);
});

test('distinguishes the bytes of another delta from an unreadable end', async () => {
  await store.put(keyOf(11, 20), deltaOf(21, 30));
  await store.put(keyOf(21, 30), deltaOf(21, 30).fill(0, deltaOf(21, 30).length - 40));
  expect(await found()).toEqual([
    { key: keyOf(11, 20), reason: 'it contains revisions 21 to 30 of timeline 1, which does not match its name' },
    { key: keyOf(21, 30), reason: expect.any(String) },
  ]);
});

test.for<[string, boolean | undefined]>([
  ['old 7-7, old 7, new 7-9', false],
  ['old 12, new 7-9', false],
  ['old 7-12, old 12, new 7-9, new 9', true],
  ['old 7-7, old 7, old 7-9 restarted', undefined],
])('%s has diverged histories that are settled: %s', async ([backups, isSettled]) => {
  let paths = 0;
  const repository = await divergedRepository(() => join(directory, String(paths++)), `old 3, old 4-6, ${backups}`);
  const [inventory, proofs] = [await repository.inventory(), await readProofs(repository.store, 'test')];
  const facts = await readBackupFacts(repository.store, { inventory, proofs, nowMs: Date.now() });
  expect([facts.chain!.diverged?.isSettled, facts.chain!.isSound]).toEqual([isSettled, isSettled !== false]);
  expect(judgeRepository(facts, { nowMs: CREATED_MS }).filter(({ id }) => id !== 'future-dates')).toEqual(
    isSettled === false ? [{ id: 'newest-not-restorable', facts: { revision: 6, isDiverged: true } }] : [],
  );
});
