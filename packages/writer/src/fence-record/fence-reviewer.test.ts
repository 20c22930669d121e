import {
  encodeWriter,
  endSuspension,
  LocalStore,
  otherWriters,
  readFence,
  readStandbys,
  systemClock,
  writerKey,
  type WriterRecord,
} from '@etcd-ops/core';
import { RepositoryLease } from '../lease/repository-lease.ts';
import type { StoredEnd } from '../evidence/stored-end.ts';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { FenceReviewer, type FenceReviewerOptions } from './fence-reviewer.ts';

const OWN = { cluster: 'prod', writer: 'a'.repeat(16) };
const RIVAL = { cluster: 'prod', writer: 'b'.repeat(16) };
const ENDPOINTS = ['http://etcd.shop.svc:2379'];
const AT = '2027-01-01T00:00:00.000Z';
const FACTS = { host: 'pod', endpoints: ENDPOINTS, clusterId: 'c1', timeline: 1, seenAt: AT };
const { signal } = new AbortController();

/** Both sides have the same ids and addresses, as when one Git repository declares them. */
function openSite(fence: FenceReviewerOptions['fence'] = 'record') {
  const dir = tempDir();
  const store = new LocalStore(dir.path);
  const spec: FenceReviewerOptions['spec'] = { name: 'prod', endpoints: ENDPOINTS };
  const local = { clusterId: 0xc1n, revision: 500, rows: 'other' as StoredEnd['rows'], storedTo: 10, answers: true };
  let skippedMs = 0;
  let renewals = 0;
  const clock = { now: () => Date.now() + skippedMs };
  const reviewer = new FenceReviewer({ spec, clock, fence });
  const renew = async (fields: Partial<WriterRecord> = {}): Promise<void> => {
    const seenAt = new Date(++renewals * 60_000).toISOString();
    const lease = { version: 1, kind: 'writer', state: 'writes', since: AT, ttlMs: 180_000 } as const;
    const record = { ...lease, ...RIVAL, ...FACTS, headRevision: 20, seenAt, ...fields };
    await store.put(writerKey(record), encodeWriter(record));
  };
  const review = async () => {
    const { clusterId, revision, rows, storedTo, answers } = local;
    const compare = async () => ({ timeline: 1, revision: storedTo, rows, clusterId: clusterId.toString(16) });
    const etcd = answers ? { head: { clusterId, revision, raftTerm: 2n }, compare } : undefined;
    await reviewer.review({ store, writer: OWN.writer, etcd, signal });
    return await readFence(store, OWN);
  };
  return {
    store,
    spec,
    local,
    renew,
    review,
    watch: async (fields: Partial<WriterRecord> = {}, times = 3) => {
      for (let turn = 0; turn < times; turn++) await renew(fields).then(review);
      return await readFence(store, OWN);
    },
    skip: (seconds: number) => void (skippedMs += seconds * 1_000),
    newLease: () =>
      new RepositoryLease({ store, facts: () => ({ ...OWN, ...FACTS }), ttlMs: () => 180_000, clock: systemClock }),
    [Symbol.asyncDispose]: () => dir.remove(),
  };
}

type Site = ReturnType<typeof openSite>;

test.for<[string, boolean, Partial<Site['local']>, Partial<WriterRecord>]>([
  ['other rows', true, {}, {}],
  ['a restore with a raised revision', true, { rows: 'unknown' }, {}],
  ['one etcd that has compacted the stored end', false, { rows: 'unknown' }, { headRevision: 500 }],
  ['an idle copy', false, { rows: 'same' }, {}],
  ['a rival whose etcd is gone', false, {}, { seenAt: AT }],
  ['a rival that was removed', false, {}, { isRemoved: true }],
  ['a rival that only claims', false, {}, { state: 'claims' }],
  ['an etcd that does not answer', false, { answers: false }, {}],
])('%s: fenced is %s', async ([, isFenced, local, rival]) => {
  await using site = openSite();
  Object.assign(site.local, local);
  expect(await site.watch(rival, 2)).toBeUndefined();
  expect((await site.watch(rival, 1)) !== undefined).toBe(isFenced);
});

test('a rival without deltas shows by its renewals that it is alive', async () => {
  await using site = openSite();
  await expect.poll(() => site.watch({ deltaPeriodMs: 0, seenAt: new Date(0).toISOString() })).toBeDefined();
});

test('a standby leaves the fence to its election', async () => {
  await using site = openSite('file');
  expect(await site.watch()).toBeUndefined();
});

test('after a restart, a fenced writer neither takes the lease, stores nor collects in the place of a stopped rival', async () => {
  await using site = openSite();
  const fence = await site.watch();
  await site.renew({ state: 'ended' });
  for (const kinship of ['unproven', 'other-history'] as const) {
    await expect(site.newLease().take(kinship)).rejects.toMatchObject({
      code: 'REPOSITORY_IN_USE',
      facts: { side: 'newcomer' },
      remedy: expect.stringContaining(`--set takeOver=${fence!.id}`),
    });
  }
  const nowMs = Date.now();
  expect(await otherWriters(site.store, { ...OWN, nowMs })).toMatchObject([{ writer: RIVAL.writer }]);
  expect(await otherWriters(site.store, { ...OWN, writer: 'c'.repeat(16), nowMs })).toEqual([]);
  expect(await readStandbys(site.store, 'prod')).toEqual([]);
  await site.newLease().take('same-cluster');
  expect(await readFence(site.store, OWN)).toBeUndefined();
});

const SUSPENDED = { isRemoved: true, isSuspended: true };

test.for<[string, boolean, (site: Site, id: string) => unknown]>([
  ['nothing changes', true, () => undefined],
  ['the rows can no longer be compared', true, ({ local }) => (local.rows = 'unknown')],
  ['etcd is away', true, ({ local }) => (local.answers = false)],
  ['the rival is suspended', true, ({ renew }) => renew(SUSPENDED)],
  ['an order names an earlier fence', true, ({ spec }) => (spec.takeOver = 'f00000000')],
  ['an order names this fence', false, ({ spec }, id) => (spec.takeOver = id)],
  ['the rival is removed', false, ({ renew }) => renew({ isRemoved: true })],
  [
    'it is suspended, then removed',
    false,
    ({ renew, store }) => renew(SUSPENDED).then(() => endSuspension(store, RIVAL)),
  ],
  ['etcd agrees with the backups', false, ({ local }) => (local.rows = 'same')],
  ['etcd is replaced', false, ({ local }) => (local.clusterId = 0xc2n)],
])('the rival is silent, and %s: fenced is %s', async ([, isFenced, change]) => {
  await using site = openSite();
  const fence = await site.watch();
  site.skip(100);
  await change(site, fence!.id);
  expect(await site.review()).toEqual(isFenced ? fence : undefined);
});

test('an etcd that is replaced beside the rival stays fenced', async () => {
  await using site = openSite();
  await site.watch();
  site.local.clusterId = 0xc2n;
  await site.review();
  site.skip(600);
  expect(await site.review()).toMatchObject({ clusterId: 'c2' });
});

test('beside the rival, only new rows in common lift the fence', async () => {
  await using site = openSite();
  await site.watch();
  site.local.rows = 'same';
  expect(await site.watch()).toBeDefined();
  site.local.storedTo = 501;
  expect(await site.watch()).toBeUndefined();
});

test('a request to take over lapses if the rival goes on', async () => {
  await using site = openSite();
  site.spec.takeOver = (await site.watch())!.id;
  expect(await site.watch({}, 3)).toBeUndefined();
  expect(await site.watch({}, 2)).toMatchObject({ id: expect.not.stringContaining(site.spec.takeOver) });
});

test.for<[string, boolean, Partial<WriterRecord>, Partial<WriterRecord>]>([
  ['its own', true, OWN, {}],
  ['its own claim', false, { ...OWN, state: 'claims' }, {}],
  ['that of its etcd with a lost NATS', true, {}, { clusterId: 'c2' }],
  ['that of its address with a lost NATS', true, {}, { endpoints: ['other:2379'] }],
  ['one that fits the rival, too', false, {}, {}],
  ['that of a third etcd', false, { clusterId: 'c3' }, { clusterId: 'c2' }],
])('an earlier record is %s: displaced is %s', async ([, wasDisplaced, earlier, rival]) => {
  await using site = openSite();
  await site.renew({ writer: 'c'.repeat(16), state: 'ended', ...earlier });
  expect(await site.watch(rival, 9)).toMatchObject({ wasDisplaced });
});
