import { rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EtcdOpsError, LocalStore, openStore, readInventory, receiptKey, replicate } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { sampleBackups } from '../restore/testing/sample-backups.ts';
import { checkOffsite, type OffsiteStore } from './check-offsite.ts';

const MINUTE_MS = 60_000;

/** A first store with a full snapshot and two deltas, and the folder of its off-site store. */
async function twoStores() {
  const scratch = tempDir();
  const { store, inventory } = await sampleBackups(scratch.file('first'));
  const folder = scratch.file('far');
  const { fulls, deltas } = inventory.timelines[0]!;
  const open: OffsiteStore['open'] = () => openStore({ provider: 'Local', bucket: folder });
  return {
    folder,
    full: join(folder, fulls[0]!.key),
    deltas: deltas.map(({ key }) => join(folder, key)),
    source: store,
    copy: () => replicate({ source: store, target: new LocalStore(folder), cluster: 'test', destination: 'far' }),
    check: async ({
      minutes = 0,
      hasFirst = true,
      ...offsite
    }: { minutes?: number; hasFirst?: boolean; open?: typeof open; mayLackAccess?: boolean } = {}) =>
      await checkOffsite(
        { name: 'far', periodMs: 5 * MINUTE_MS, open, ...offsite },
        {
          cluster: 'test',
          first: hasFirst ? { store, inventory: await readInventory(store, 'test') } : undefined,
          identities: undefined,
          nowMs: Date.now() + minutes * MINUTE_MS,
          signal: new AbortController().signal,
        },
      ),
    [Symbol.asyncDispose]: async () => await scratch[Symbol.asyncDispose](),
  };
}

test('a complete copy passes, also of an idle cluster and without the first store', async () => {
  await using stores = await twoStores();
  await stores.copy();
  expect(await stores.check({ minutes: 9_000 })).toMatchObject({ id: 'offsite.copy', level: 'ok' });
  expect(await stores.check({ hasFirst: false })).toMatchObject({ level: 'ok' });
});

test('a copy may lag until the next one is overdue', async () => {
  await using stores = await twoStores();
  await stores.copy();
  rmSync(stores.deltas[1]!);
  expect(await stores.check({ minutes: 19 })).toMatchObject({ level: 'ok' });
  expect(await stores.check({ minutes: 21 })).toMatchObject({ level: 'warn', code: 'BACKUP_STALE' });
});

test('an empty store is tolerated only until the first copy is made or overdue', async () => {
  await using stores = await twoStores();
  expect(await stores.check()).toMatchObject({ level: 'skip' });
  expect(await stores.check({ minutes: 21 })).toMatchObject({ level: 'warn', code: 'NO_BACKUP' });
  await stores.copy();
  rmSync(stores.folder, { recursive: true });
  expect(await stores.check()).toMatchObject({ level: 'warn', code: 'NO_BACKUP' });
});

test.for(['full', 'delta'])('a damaged %s is a warning', async (kind) => {
  await using stores = await twoStores();
  await stores.copy();
  writeFileSync(kind === 'full' ? stores.full : stores.deltas[1]!, Buffer.alloc(500));
  expect(await stores.check()).toMatchObject({ level: 'warn', code: 'OBJECT_DAMAGED' });
});

test('a missing delta is a warning, except while a copy is running', async () => {
  await using stores = await twoStores();
  await stores.copy();
  rmSync(stores.deltas[0]!);
  expect(await stores.check()).toMatchObject({ level: 'warn', code: 'NEWEST_NOT_RESTORABLE' });
  utimesSync(join(stores.folder, receiptKey('test')), 1, 1);
  expect(await stores.check()).toMatchObject({ level: 'ok' });
  expect(await stores.check({ minutes: 21 })).toMatchObject({ level: 'warn', code: 'BACKUP_STALE' });
});

test('a store that another source has taken over is a warning', async () => {
  await using stores = await twoStores();
  await stores.copy();
  const earlier = await stores.source.get(receiptKey('test', 'far'));
  await stores.copy();
  await stores.source.put(receiptKey('test', 'far'), earlier);
  expect(await stores.check()).toMatchObject({ level: 'warn', code: 'STORE_EXISTS' });
});

test('refused credentials are a warning, except on a workstation', async () => {
  await using stores = await twoStores();
  const open = () => Promise.reject(new EtcdOpsError('STORE_CREDENTIALS', { message: 'There are none' }));
  expect(await stores.check({ open })).toMatchObject({ level: 'warn' });
  expect(await stores.check({ open, mayLackAccess: true })).toMatchObject({ level: 'skip' });
});

test('an unreachable store is a warning', async () => {
  await using stores = await twoStores();
  const failure = new EtcdOpsError('STORE_UNREACHABLE', { message: 'It does not respond' });
  expect(await stores.check({ open: () => Promise.reject(failure) })).toMatchObject({
    level: 'warn',
    code: failure.code,
  });
});
