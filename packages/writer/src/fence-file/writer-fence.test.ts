import { cp, mkdir, rm, utimes } from 'node:fs/promises';
import { hostname } from 'node:os';
import { Readable } from 'node:stream';
import { EtcdOpsError, KEY_VERSIONS_MAX, LocalStore, putWriter, writerKey, type WriterRecord } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import type { StoredEnd } from '../evidence/stored-end.ts';
import { expect, onTestFinished, test } from 'vitest';
import { FenceFiles } from './fence-files.ts';
import { reviewFence } from './fence-review.ts';
import { fencedStore } from './fenced-store.ts';
import { isPossibleOriginal } from '../evidence/possible-original.ts';
import { WriterFence } from './writer-fence.ts';

const AT = '2026-11-20T06:00:00.000Z';
const OWN = { cluster: 'prod', writer: '1'.repeat(16) };
const IN_USE = { code: 'REPOSITORY_IN_USE' };

/** A repository, and hosts whose pauses take no time. */
async function createSite() {
  const dir = tempDir();
  onTestFinished(async () => await dir[Symbol.asyncDispose]());
  await mkdir(dir.file('original'));
  const store = new LocalStore(dir.file('store'));
  let nowMs = Date.parse(AT);
  let boots = 0;
  const boot = (
    disk: string,
    {
      duringWait = async () => {},
      place = `boot ${++boots}`,
      isOnce = false,
      rows = 'same',
      uploadPause = (): EtcdOpsError | undefined => undefined,
      isBacklogReplaced = async (): Promise<boolean> => false,
    } = {},
  ) => {
    const seen = { waitedMs: 0, isOutdated: false };
    const sleep = async (ms: number): Promise<void> => {
      seen.waitedMs += ms;
      nowMs += ms;
      await duringWait();
    };
    const files = new FenceFiles(dir.file(disk), {
      name: 'prod',
      store: { provider: 'Local', bucket: dir.file('store') },
    });
    const clock = { now: () => nowMs, sleep };
    const end = { timeline: 1, revision: 5, rows: rows as StoredEnd['rows'], clusterId: '1' };
    const review = async (): Promise<void> => {
      const fencing = await files.readFencing();
      if (fencing !== undefined) await reviewFence(fencing, { store, cluster: 'prod', files, end, nowMs });
    };
    const fence = new WriterFence({
      ...OWN,
      store,
      files,
      process: { place, pid: 1, start: '1' },
      clock,
      uploadPause,
      isBacklogReplaced,
      compare: async () => end,
      onWaiting: () => undefined,
      onFenced: () => undefined,
      onOutdated: isOnce ? undefined : () => void (seen.isOutdated = true),
      signal: new AbortController().signal,
    });
    const view = fencedStore(store, () => fence);
    const renew = async (fields: Partial<WriterRecord> = {}): Promise<void> => {
      const facts = {
        host: hostname(),
        endpoints: [],
        clusterId: '1',
        timeline: 1,
        since: AT,
        seenAt: AT,
        ttlMs: 180_000,
      };
      const record = await putWriter(view, {
        version: 1,
        kind: 'writer',
        state: 'writes',
        ...OWN,
        ...facts,
        ...fields,
      });
      await utimes(store.localPath(writerKey(record))!, new Date(nowMs), new Date(nowMs));
      nowMs += 5_000;
    };
    return { seen, end, files, view, renew, review, write: () => view.put(`prod/of-${disk}`, Buffer.from('rows')) };
  };
  return {
    store,
    boot,
    pass: (ms: number) => void (nowMs += ms),
    copyDisk: () => cp(dir.file('original'), dir.file('copy'), { recursive: true }),
  };
}

test.for([
  ['ended', 0],
  ['writes', 60_000],
] as const)('a host whose record says "%s" writes again after %i ms', async ([state, waitedMs]) => {
  const { boot } = await createSite();
  await boot('original').renew({ state });
  const again = boot('original');
  await again.write();
  expect(again.seen).toEqual({ waitedMs, isOutdated: false });
});

test('a host writes and deletes nothing while its fence file is unreadable, and then writes again', async () => {
  const { store, boot } = await createSite();
  const host = boot('original');
  await store.put('prod/old', Buffer.from('rows'));
  await mkdir(host.files.fencePath);
  const unreadable = { code: 'FENCE_UNREADABLE', retriable: true };
  await expect(host.write()).rejects.toMatchObject(unreadable);
  await expect(host.view.delete(['prod/old'])).rejects.toMatchObject(unreadable);
  expect([await store.stat('prod/of-original'), await store.stat('prod/old')]).toEqual([undefined, expect.anything()]);
  await rm(host.files.fencePath, { recursive: true });
  await host.write();
  expect(await store.stat('prod/of-original')).toBeDefined();
});

test('a clone with the same name writes and deletes nothing, also after its original has stopped, until the fence is lifted', async () => {
  const { store, boot, copyDisk } = await createSite();
  const original = boot('original');
  await original.renew();
  await copyDisk();
  const clone = boot('copy', { duringWait: original.renew });
  await expect(clone.write()).rejects.toMatchObject(IN_USE);
  await expect(clone.view.putFile('prod/of-copy', clone.files.fencePath)).rejects.toMatchObject(IN_USE);
  await expect(clone.view.putStream('prod/of-copy', Readable.from([Buffer.from('rows')]))).rejects.toMatchObject(
    IN_USE,
  );
  await original.write();
  await expect(clone.view.delete(['prod/of-original'])).rejects.toMatchObject(IN_USE);
  await original.renew({ state: 'ended', host: 'elsewhere' });
  await expect(boot('copy').write()).rejects.toMatchObject(IN_USE);
  expect(await store.stat('prod/of-copy')).toBeUndefined();

  await rm(clone.files.fencePath);
  await expect(clone.write()).rejects.toThrow('older than the repository');
  expect(await boot('copy').write()).toBe('created');
});

test.for([
  ['localhost:2379', 120_000],
  ['etcd:2379', 0],
] as const)(
  'an older copy under a new name that backs up %s waits %i ms, and is not fenced',
  async ([endpoint, waitedMs]) => {
    const { boot, copyDisk } = await createSite();
    const original = boot('original');
    await original.renew({ host: 'elsewhere' });
    await copyDisk();
    await original.renew({ host: 'elsewhere', state: 'ended', endpoints: [endpoint] });
    const copy = boot('copy');
    await expect(copy.write()).rejects.toThrow('older than the repository');
    expect(copy.seen.waitedMs).toBe(waitedMs);
  },
);

test('a daemon writes nothing until the election has admitted it', async () => {
  const pauses = [new EtcdOpsError('STORE_BUSY', { message: 'It waits' })];
  const host = (await createSite()).boot('original', { uploadPause: () => pauses.pop() });
  await expect(host.write()).rejects.toThrow('It waits');
  expect(await host.write()).toBe('created');
});

test.for([true, false])('a daemon writes only after its backlog was compared; replaced: %s', async (isReplaced) => {
  const outages = [new EtcdOpsError('STORE_UNREACHABLE', { message: 'It is late' })];
  const isBacklogReplaced = async (): Promise<boolean> => {
    if (outages.length > 0) throw outages.pop()!;
    return isReplaced;
  };
  const host = (await createSite()).boot('original', { isBacklogReplaced });
  await expect(host.write()).rejects.toThrow('It is late');
  expect(await host.write().catch(String)).toContain(isReplaced ? 'older than the repository' : 'created');
  expect(host.seen.isOutdated).toBe(isReplaced);
});

test('a single backup on the directory of a running daemon does not fence it', async () => {
  const { boot } = await createSite();
  const daemon = boot('original');
  await daemon.renew();
  await expect(boot('original', { isOnce: true, duringWait: daemon.renew }).write()).rejects.toMatchObject(IN_USE);
  expect(await daemon.write()).toBe('created');
});

test.for([
  ['cloned', 'same', [false, true]],
  ['cloned', 'other', [false, false]],
  ['diverged', 'same', [true, true]],
  ['diverged', 'unknown', [false, false]],
] as const)('a fence (%s) with %s rows is lifted at once and later: %j', async ([reason, rows, expected]) => {
  const { boot, pass } = await createSite();
  const host = boot('original', { rows });
  await host.renew();
  await host.files.fence({ reason, host: 'elsewhere', at: AT });
  const writes = () =>
    host
      .review()
      .then(host.write)
      .then(Boolean, () => false);
  const atOnce = await writes();
  pass(120_000);
  expect([atOnce, await writes()]).toEqual(expected);
});

test('a clone that boots before its stopped original waits for it, and is fenced', async () => {
  const { store, boot, copyDisk } = await createSite();
  const stopped = boot('original', { place: 'original' });
  await stopped.renew({ host: 'elsewhere', state: 'ended', endpoints: ['https://127.0.0.1:2379'] });
  await copyDisk();
  await expect(boot('copy', { duringWait: stopped.renew }).write()).rejects.toMatchObject(IN_USE);
  expect(await store.stat('prod/of-copy')).toBeUndefined();
});

test.for([
  ['localhost:2379', 120_000],
  ['etcd:2379', 0],
] as const)('a renamed host that backs up %s writes again after %i ms', async ([endpoint, waitedMs]) => {
  const { boot } = await createSite();
  await boot('original').renew({ host: 'former', state: 'ended', endpoints: [endpoint] });
  const renamed = boot('original');
  await renamed.write();
  expect(renamed.seen).toEqual({ waitedMs, isOutdated: false });
});

test('of two copies of a running process, the one that renews first goes on', async () => {
  const { boot, copyDisk } = await createSite();
  const first = boot('original', { place: 'one boot' });
  await first.renew();
  await copyDisk();
  const second = boot('copy', { place: 'one boot', duringWait: first.renew });
  await second.write();
  await first.renew();
  await expect(second.write()).rejects.toMatchObject(IN_USE);
});

test('a reverted host restarts before it writes, and waits only once', async () => {
  const { boot, copyDisk } = await createSite();
  const original = boot('original');
  await original.renew();
  await copyDisk();
  await original.renew();
  const reverted = boot('copy');
  await expect(reverted.write()).rejects.toMatchObject({ code: 'CANCELLED', facts: { stopping: 'process' } });
  expect(reverted.seen.isOutdated).toBe(true);
  const restarted = boot('copy');
  await restarted.write();
  expect(restarted.seen).toEqual({ waitedMs: 0, isOutdated: false });
});

test.for([
  ['other', 1, 'REPOSITORY_IN_USE'],
  ['other', 0, 'created'],
  ['same', 1, 'created'],
] as const)(
  'a renamed host that sees %s rows grow by %i while the record stands still ends with %s',
  async ([rows, growth, expected]) => {
    const { boot, copyDisk } = await createSite();
    await boot('original').renew({ host: 'elsewhere', endpoints: ['localhost:2379'] });
    await copyDisk();
    const copy = boot('copy', { rows, duringWait: async (): Promise<void> => void (copy.end.revision += growth) });
    expect(await copy.write().catch((error: unknown) => (error as { code: string }).code)).toBe(expected);
  },
);

test.for([3_600_000, -3_600_000])(
  'a host whose clock has jumped by %i ms checks again before it writes',
  async (ms) => {
    const { boot, pass } = await createSite();
    const host = boot('original');
    await host.write();
    await host.files.fence({ reason: 'cloned', host: 'elsewhere', at: AT });
    pass(ms);
    await expect(host.write()).rejects.toMatchObject(IN_USE);
  },
);

test.for([
  ['one member', true, { members: [{}] }],
  ['two members', false, { members: [{}, {}] }],
  ['the name of this host', false, { host: hostname() }],
  ['a distant etcd', false, { endpoints: ['etcd:2379'] }],
  ['a distant and a local address', true, { endpoints: ['etcd:2379', 'localhost:2379'] }],
] as const)('a writer with %s may be the original of this host: %s', ([, expected, fields]) => {
  const record = { host: 'elsewhere', endpoints: ['localhost:2379'], ...fields } as unknown as WriterRecord;
  expect(isPossibleOriginal(record)).toBe(expected);
});

/** The position from which the next renewal moves the record to the key of this generation. */
const movingTo = (generation: number) => ({ position: { generation: generation - 1, versions: KEY_VERSIONS_MAX } });

test('a host that moves its own record neither waits nor is fenced, also after a restart', async () => {
  const { boot } = await createSite();
  const host = boot('original');
  await host.renew();
  await host.renew(movingTo(1));
  await host.renew({ ...movingTo(2), state: 'ended' });
  const again = boot('original');
  await again.write();
  for (const { seen } of [host, again]) expect(seen).toEqual({ waitedMs: 0, isOutdated: false });
});

test('a clone from before a move is fenced, even if its original moves the record again during the wait', async () => {
  const { boot, copyDisk } = await createSite();
  const original = boot('original');
  await original.renew();
  await copyDisk();
  await original.renew(movingTo(1));
  const clone = boot('copy', { duringWait: () => original.renew(movingTo(2)) });
  await expect(clone.write()).rejects.toMatchObject(IN_USE);
  expect(await clone.files.readFencing()).toMatchObject({ reason: 'cloned' });
  await original.write();
});

test('a disk image from before a move is outdated', async () => {
  const { boot, copyDisk } = await createSite();
  const original = boot('original');
  await original.renew();
  await copyDisk();
  await original.renew({ ...movingTo(1), state: 'ended' });
  const reverted = boot('copy');
  await expect(reverted.write()).rejects.toMatchObject({ code: 'CANCELLED' });
  expect(reverted.seen.isOutdated).toBe(true);
});

test.for([
  ['deleted', false],
  ['left behind', true],
] as const)('a host that wakes up finds the other process, although its own key was %s', async ([, isLeft]) => {
  const { boot, copyDisk, pass, store } = await createSite();
  const sleeper = boot('original', { duringWait: () => other.renew({ position: { generation: 1, versions: 2 } }) });
  await sleeper.renew();
  await copyDisk();
  const [key, writtenAt] = [writerKey(OWN), new Date(AT)];
  const ownRecord = await store.get(key);
  const other = boot('copy');
  await other.renew(movingTo(1));
  if (isLeft) {
    await store.put(key, ownRecord);
    await utimes(store.localPath(key)!, writtenAt, writtenAt);
    pass(180_000);
    await other.renew({ position: { generation: 1, versions: 1 } });
  }
  await expect(sleeper.write()).rejects.toMatchObject(IN_USE);
});

test('an upload that has begun is aborted when its host is fenced', async () => {
  const { boot, copyDisk, store } = await createSite();
  const host = boot('original', { duringWait: () => other.renew() });
  await host.renew();
  await copyDisk();
  const [began, mayGoOn] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const content = async function* () {
    yield Buffer.from('first');
    began.resolve();
    await mayGoOn.promise;
    yield Buffer.from('second');
  };
  const upload = host.view.putStream('prod/large', content());
  await began.promise;
  const other = boot('copy');
  await other.renew();
  await expect(host.write()).rejects.toMatchObject(IN_USE);
  mayGoOn.resolve();
  await expect(upload).rejects.toMatchObject(IN_USE);
  expect(await store.stat('prod/large')).toBeUndefined();
});
