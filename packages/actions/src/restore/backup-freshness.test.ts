import { readdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import {
  copyRepository,
  LocalStore,
  readInventory,
  receiptKey,
  renewStandby,
  replicate,
  type ObjectStore,
  type WriterRecord,
} from '@etcd-ops/core';
import { ManualClock, TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { planClusterRestore } from './plan-restore.ts';
import { sampleBackups } from './testing/sample-backups.ts';

/** The sample backups end at revision 5, before this time. */
const START_MS = Math.ceil(Date.now() / 1_000) * 1_000 + 3_600_000;
const at = (seconds: number): string => new Date(START_MS + seconds * 1_000).toISOString();
const WRITER = { host: 'cp1', endpoints: [], headRevision: 5, seenAt: at(0), silentMs: 0 };

async function planNewest(store: ObjectStore, second = 0) {
  const backups = { kind: 'repository', store, inventory: await readInventory(store, 'test') } as const;
  await using planned = await planClusterRestore(
    { to: { kind: 'latest' } },
    { backups, nowMs: Date.parse(at(second)) },
  );
  return { ...planned.freshness!, warnings: planned.plan.warnings };
}

async function firstStore(folder: string, writer: Partial<WriterRecord> = {}): Promise<ObjectStore> {
  const { store } = await sampleBackups(folder);
  await new TestRepository(folder).addWriter({ ...WRITER, ...writer });
  return store;
}

test.for<[string, Partial<WriterRecord>]>([
  ['runs', { silentMs: 0 }],
  ['has renewed its record for an hour without a response of etcd', { silentMs: 3_600_000 }],
  ['was stopped cleanly', { state: 'ended' }],
])('the last response of etcd is reported without a warning for a daemon that %s', async ([, writer]) => {
  await using scratch = tempDir();
  expect(await planNewest(await firstStore(scratch.file('first'), writer), 3_600)).toEqual({
    backupsEnd: { revision: 5, at: expect.any(String) },
    etcdLastSeen: { revision: 5, at: at(0) },
    warnings: [],
  });
});

test.for<[number, 'the end of the backups' | 'the record']>([
  [3, 'the end of the backups'],
  [9, 'the record'],
])('beside an older record of revision %i, etcd was last seen by %s', async ([headRevision, source]) => {
  await using scratch = tempDir();
  const seenAt = new Date(1_000).toISOString();
  const { backupsEnd, etcdLastSeen } = await planNewest(
    await firstStore(scratch.file('first'), { headRevision, seenAt }),
  );
  expect(etcdLastSeen).toEqual(source === 'the record' ? { revision: 9, at: seenAt } : backupsEnd);
});

test.for<[string, number]>([
  ['1', 60],
  ['2', 0],
])('a standby of the cluster %s makes second %i the last one', async ([clusterId, second]) => {
  await using scratch = tempDir();
  const store = await firstStore(scratch.file('first'));
  const seen = { clusterId, revision: 5, at: at(60) };
  const record = { version: 1, kind: 'standby', host: 'cp3', member: '3', ttlMs: 1, seen } as const;
  await renewStandby(store, 'test', record, new AbortController().signal);
  expect((await planNewest(store)).etcdLastSeen).toEqual({ revision: 5, at: at(second) });
});

test('an unreadable record leaves unknown when etcd was last seen, and does not make the store a copy', async () => {
  await using scratch = tempDir();
  const store = await firstStore(scratch.file('first'));
  await store.put((await readInventory(store, 'test')).writers![0]!.key, Buffer.from('torn'));
  const found = await planNewest(store);
  expect(found.etcdLastSeen).toBeNull();
  expect(found.copiedAt).toBeUndefined();
});

test('a replica is dated by its receipt, and without a readable one by its objects', async () => {
  await using scratch = tempDir();
  const [source, target] = [await firstStore(scratch.file('first')), new LocalStore(scratch.file('copy'))];
  await replicate({ source, target, cluster: 'test', destination: 'far', clock: new ManualClock(START_MS) });
  expect(await planNewest(target)).toMatchObject({ etcdLastSeen: null, copiedAt: at(0), warnings: [] });
  expect((await planNewest(source)).copiedAt).toBeUndefined();
  await target.put(receiptKey('test'), Buffer.from('torn'));
  expect(Date.parse((await planNewest(target)).copiedAt!)).toBeLessThan(START_MS);
});

test('a plain copy is dated by the last backup that it received', async () => {
  await using scratch = tempDir();
  const folder = scratch.file('copy');
  const [source, target] = [await firstStore(scratch.file('first')), new LocalStore(folder)];
  await copyRepository({ source, target, cluster: 'test' });
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const time = new Date(at(name.includes('delta') ? 20 : 10));
    utimesSync(join(folder, name), time, time);
  }
  expect(await planNewest(target)).toMatchObject({ etcdLastSeen: null, copiedAt: at(20), warnings: [] });
});
