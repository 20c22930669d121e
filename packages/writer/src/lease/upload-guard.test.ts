import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { fleetId, type Bus } from '@etcd-ops/bus';
import { cancelled, EtcdOpsError, putWriter, systemClock, type WriterRecord } from '@etcd-ops/core';
import { versionedStore } from '@etcd-ops/core/testing';
import { UploadGuard } from './upload-guard.ts';

const [TTL_MS, OTHER] = [180_000, '2'.repeat(16)];
const TAKEN_OVER = { code: 'REPOSITORY_IN_USE', facts: { host: 'cp2' } };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function createSite() {
  const jsm = async () => ({ streams: { info: async () => ({ created: 'then', state: { last_seq: 1 } }) } });
  const bus = { disconnects: 0, jsm } as unknown as Bus;
  const clock = { ...systemClock, now: () => Date.now() };
  const [store, own] = [versionedStore(clock.now), await fleetId(bus)];
  const renew = async (writer: string, state: WriterRecord['state'] = 'writes', graceMs?: number): Promise<void> => {
    const now = new Date().toISOString();
    const etcd = { endpoints: [], clusterId: '1', timeline: 1, since: now, seenAt: now };
    const host = writer === own ? 'cp1' : 'cp2';
    await putWriter(store, {
      version: 1,
      kind: 'writer',
      cluster: 'prod',
      writer,
      host,
      state,
      ttlMs: TTL_MS,
      ...(graceMs !== undefined && { graceMs }),
      ...etcd,
    });
  };
  await renew(own);
  const guard = new UploadGuard({ spec: { name: 'prod' }, bus, store, clock, signal: AbortSignal.any([]) });
  /** Begins an upload that takes this long, and returns a function that awaits its outcome. */
  const upload = (sinceMs: number, ms: number) => {
    const seen = { hasBegun: false };
    const outcome = guard
      .run({ sinceMs, lateAfterMs: 20_000 }, (takenOver) => {
        seen.hasBegun = true;
        return new Promise((resolve, reject) => {
          setTimeout(resolve, ms, 'stored');
          takenOver.addEventListener('abort', () => reject(cancelled(takenOver.reason)));
        });
      })
      .catch((error: unknown) => error);
    return Object.assign(async () => (await vi.advanceTimersByTimeAsync(ms), await outcome), { seen });
  };
  /** Moves only the wall clock, as a suspension of the machine does. */
  const suspend = (): void => void vi.setSystemTime(Date.now() + 2 * TTL_MS);
  return { store, own, renew, upload, suspend };
}

test('an upload that is on time causes no request', async () => {
  const { store, upload } = await createSite();
  store.requests.length = 0;
  expect(await upload(Date.now(), 15_000)()).toBe('stored');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(store.requests).toEqual([]);
});

test('an upload in flight is aborted within a second of waking up to a successor', async () => {
  const { renew, upload, suspend } = await createSite();
  const outcome = upload(Date.now(), 2_000);
  await vi.advanceTimersByTimeAsync(1_000);
  suspend();
  await renew(OTHER);
  expect(await outcome()).toMatchObject(TAKEN_OVER);
});

test('a slow upload is aborted when the takeover comes later', async () => {
  const { renew, upload, suspend } = await createSite();
  suspend();
  const outcome = upload(0, 60_000);
  await vi.advanceTimersByTimeAsync(30_000);
  await renew(OTHER);
  expect(await outcome()).toMatchObject(TAKEN_OVER);
});

test('no late upload begins after a takeover, until this writer has the lease again', async () => {
  const { own, renew, upload, suspend } = await createSite();
  suspend();
  await renew(OTHER);
  for (const refused of [() => upload(0, 1), () => upload(0, 1)]) {
    const outcome = refused();
    expect([await outcome(), outcome.seen]).toMatchObject([TAKEN_OVER, { hasBegun: false }]);
  }
  await renew(own);
  expect(await upload(0, 1)()).toBe('stored');
});

test('beside another writer, only a daemon that has just released its lease stores its last delta', async () => {
  const { own, renew, upload } = await createSite();
  await renew(OTHER);
  await renew(own, 'ended');
  expect(await upload(0, 1)()).toMatchObject(TAKEN_OVER);
  await renew(own, 'ended', 120_000);
  expect(await upload(0, 4_000)()).toBe('stored');
  expect(await upload(0, 20_000)()).toMatchObject(TAKEN_OVER);
});

test.for<[string, (site: Awaited<ReturnType<typeof createSite>>) => unknown]>([
  ['the lease has only lapsed', () => undefined],
  ['another writer only claims the lease', ({ renew }) => renew(OTHER, 'claims')],
  ['another writer has ended', ({ renew }) => renew(OTHER, 'ended')],
  ['both writers hold a lease', ({ renew, own }) => Promise.all([renew(OTHER), renew(own)])],
  [
    'the records cannot be read',
    async ({ renew, store }) => {
      await renew(OTHER);
      store.get = () => Promise.reject(new EtcdOpsError('STORE_DENIED', { message: 'AccessDenied' }));
    },
  ],
])('a late upload goes on if %s', async ([, prepare]) => {
  const site = await createSite();
  site.suspend();
  await prepare(site);
  site.store.requests.length = 0;
  expect(await site.upload(0, 30_000)()).toBe('stored');
  expect(site.store.requests.filter((kind) => kind === 'list').length).toBeLessThanOrEqual(7);
});
