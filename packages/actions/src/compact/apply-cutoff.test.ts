import { createPin, reachedMsOf, restorableRanges, retentionPolicyOf } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { applyCutoff } from './apply-cutoff.ts';

const ROWS = rowsOfHistory(Array.from({ length: 11 }, (_, at) => [{ key: 'a', value: Buffer.from(String(at)) }]));
const START_MS = Date.UTC(2026, 0, 1);

/** Stores a full snapshot of revision 4, and the deltas 3-6 and 7-12. `cut` removes everything before revision 8. */
async function createSite() {
  const scratch = tempDir();
  onTestFinished(() => scratch.remove());
  const repository = new TestRepository(scratch.file('store'));
  const { store } = repository;
  const rowsOf = (first: number, last: number) => ROWS.filter(({ main }) => first <= main && main <= last);
  let createdAtMs = START_MS;
  const addFull = async (revision: number, options: Parameters<TestRepository['addFull']>[1] = {}) => {
    const path = scratch.file(String((createdAtMs += 1_000)));
    writeModelStore(path, rowsOf(1, revision), { finished: 4, scheduled: 4 });
    await repository.addFull(path, { createdAtMs, ...options });
  };
  await addFull(4);
  for (const rows of [rowsOf(3, 6), rowsOf(7, 12)]) await repository.addDelta(rows, { lastObservedMs: createdAtMs });
  const context = {
    store,
    cluster: 'test',
    now: Date.now,
    policy: retentionPolicyOf({ maxBackups: 1 }),
    orphanGraceMs: 0,
    identities: undefined,
    recipients: undefined,
    scratchRoot: scratch.path,
  };
  return {
    repository,
    addFull,
    cut: (time: { reachedByMs?: number } = {}) =>
      applyCutoff(
        { timeline: 1, revision: 8, ...time },
        { ...context, signal: new AbortController().signal, onProgress: () => undefined },
      ),
    restorable: async () => restorableRanges(await repository.inventory()).map(({ from, to }) => `${from}-${to}`),
  };
}

test('an earlier pin keeps the delta that begins before its full', async () => {
  const { repository, cut, restorable } = await createSite();
  const pin = { cluster: 'test', inventory: await repository.inventory(), reason: 'audit', nowMs: Date.now() };
  await createPin(repository.store, { ...pin, target: { kind: 'revision', revision: 5 } });
  await cut();
  expect(await restorable()).toEqual(['4-6', '8-12']);
});

test('a later full is made again from itself, even if a restore would prefer another', async () => {
  const { repository, addFull, cut, restorable } = await createSite();
  await addFull(9, { etcdVersion: '3.5.17', manifest: { authRevision: 2, authEnabled: true } });
  await addFull(10, {
    etcdVersion: '3.5.18',
    cause: 'compact',
    manifest: { interim: true, authRevision: 1, authEnabled: false },
  });
  await cut();
  expect((await repository.inventory()).timelines[0]!.fulls.at(-1)!.manifest).toMatchObject({
    revision: 10,
    compactRevision: 8,
    etcdVersion: '3.5.18',
  });
  expect(await restorable()).toEqual(['8-12']);
});

test('nothing is removed if the store returns the new full with other bytes', async () => {
  const { repository, cut } = await createSite();
  const { timelines } = await repository.inventory();
  const stream = repository.store.stream.bind(repository.store);
  const oldKey = timelines[0]!.fulls[0]!.key;
  vi.spyOn(repository.store, 'stream').mockImplementation((key, options) =>
    stream(key.includes('/full/') ? oldKey : key, options),
  );
  await expect(cut()).rejects.toThrow('differs from the data written');
  expect((await repository.inventory()).timelines).toEqual(timelines);
});

test('nothing is removed if the newest state cannot be restored', async () => {
  const { repository, cut } = await createSite();
  await repository.addDelta([{ ...ROWS.at(-1)!, main: 20 }]);
  const { timelines } = await repository.inventory();
  await expect(cut()).rejects.toMatchObject({ code: 'NEWEST_NOT_RESTORABLE' });
  expect((await repository.inventory()).timelines).toEqual(timelines);
});

test('nothing is removed if two deltas differ at the cutoff', async () => {
  const { repository, cut } = await createSite();
  const other = rowsOfHistory(Array.from({ length: 8 }, () => [{ key: 'other' }]));
  await repository.addDelta(other.filter(({ main }) => main >= 8));
  const { timelines } = await repository.inventory();
  await expect(cut()).rejects.toThrow('differ');
  expect((await repository.inventory()).timelines).toEqual(timelines);
});

test('the state of the cutoff gets a full with the named time, and no later full gets that time', async () => {
  const { repository, addFull, cut } = await createSite();
  await addFull(10);
  await cut({ reachedByMs: START_MS });
  const { fulls } = (await repository.inventory()).timelines[0]!;
  expect(fulls.map((full) => [full.revision, reachedMsOf(full) <= START_MS])).toEqual([
    [8, true],
    [10, false],
  ]);
});
