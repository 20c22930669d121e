import fs, { cpSync, existsSync, mkdirSync, readdirSync, statSync, truncateSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import {
  eventsStream,
  EventWriter,
  isStreamMissing,
  lastEvent,
  positionKey,
  positions,
  privateStorePath,
  streamFacts,
  STREAMS_FOLDER,
} from '@etcd-ops/bus';
import { encryptBuffer, EtcdOpsError } from '@etcd-ops/core';
import { sampleIdentities, sampleRecipients } from '@etcd-ops/core/testing';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { createLogger } from '@etcd-ops/service-kit';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test, vi } from 'vitest';
import { storedSite } from '@etcd-ops/writer/testing';
import { openPrivateBus } from '../run/private-store.ts';
import { readSetAsideProblems, setAsideEvents } from '../run/set-aside.ts';
import { deleteStoredBacklogs } from './delete-stored-backlogs.ts';
import { discardBacklog, discardOutdatedBacklog } from './discard-backlog.ts';
import { addFull, captureBacklog, captureRows, rowsOf } from '../roles/testing/backlog.ts';
import { recallWriterId } from '../standby/writer-id.ts';

const logger = createLogger({ level: 'silent', name: 'test' });

/** The revisions 3 to 5 of the second timeline were captured. */
interface Scene {
  deltas?: ReturnType<typeof rowsOf>[];
  full?: ReturnType<typeof rowsOf>;
  compacted?: number;
  timeline?: number;
  uploaded?: number;
  encryption?: 'with the key' | 'without a key';
  /** If true, no rows can be read from the backups, as on a host that has only the public key. */
  hasOnlyDigests?: boolean;
  isDamaged?: boolean;
}

type Fate = 'deleted' | 'seems stored' | 'unknown' | 'differs';

async function siteOf(scene: Scene) {
  const { deltas = [], full, compacted, timeline = 2, uploaded = 2, encryption, hasOnlyDigests, isDamaged } = scene;
  const site = await storedSite();
  const { repository, spec: cluster, files } = site;
  for (const rows of deltas) {
    const key = await repository.addDelta(rows, { timeline });
    if (isDamaged === true) {
      const bytes = await repository.store.get(key, { bytesMax: 2 ** 20 });
      await repository.store.put(key, bytes.fill(0, 0, 8));
    }
    if (encryption === undefined) continue;
    const plain = await repository.store.get(key, { bytesMax: 2 ** 20 });
    await repository.store.put(`${key}.age`, await encryptBuffer(plain, await sampleRecipients(0)));
    await repository.store.delete([key]);
  }
  if (full !== undefined) await addFull(repository, full, { compacted });
  const identities = async () => {
    if (hasOnlyDigests === true) throw new EtcdOpsError('IDENTITY_MISSING', { message: 'No key' });
    return encryption === 'with the key' ? await sampleIdentities(0) : undefined;
  };
  const options = { cluster, stateDir: dirname(files.fencePath), logger, identities };
  await using own = await openPrivateBus(options);
  await captureBacklog(own.bus, cluster, { uploaded });
  const readSetAside = async () => (await readSetAsideProblems(options.stateDir)).map(({ facts }) => facts);
  const readFate = async (): Promise<Fate> => {
    const [facts] = await readSetAside();
    if (facts === undefined) return 'deleted';
    if ((facts as { path: string }).path.endsWith('-stored-backlog')) return 'seems stored';
    return 'differs' in facts ? 'differs' : 'unknown';
  };
  return { ...site, options, readSetAside, readFate };
}

describe('a backlog that is discarded', skipFor(missingServers()), () => {
  const otherKey = rowsOf(3, 5).map((row) => (row.main === 5 ? { ...row, tombstone: true } : row));

  const hasOnlyDigests = true;

  test.for<[string, Fate, Scene]>([
    ['a delta with these rows and more', 'deleted', { deltas: [rowsOf(2, 9)] }],
    [
      'overlapping deltas with these rows',
      'deleted',
      { deltas: [rowsOf(2, 2), rowsOf(3, 3), rowsOf(3, 4), rowsOf(4, 6)] },
    ],
    ['a delta for each row', 'deleted', { deltas: [rowsOf(3, 3), rowsOf(4, 4), rowsOf(5, 5)] }],
    ['these rows encrypted, with the key', 'deleted', { deltas: [rowsOf(3, 9)], encryption: 'with the key' }],
    ['the rows that were not uploaded before', 'deleted', { deltas: [rowsOf(4, 5)], uploaded: 3 }],
    ['no delta, if all was uploaded before', 'deleted', { uploaded: 5 }],
    ['these rows encrypted, without a key', 'unknown', { deltas: [rowsOf(3, 9)], encryption: 'without a key' }],
    ['other rows at these revisions', 'differs', { deltas: [rowsOf(3, 9, 'other')] }],
    ['another row before an equal last one', 'differs', { deltas: [rowsOf(3, 3), rowsOf(4, 4, 'new'), rowsOf(5, 5)] }],
    ['a deletion in place of the last put', 'differs', { deltas: [otherKey] }],
    ['a gap', 'unknown', { deltas: [rowsOf(3, 3), rowsOf(5, 9)] }],
    ['a gap before the digest of the last row', 'unknown', { deltas: [rowsOf(3, 3), rowsOf(5, 5)] }],
    ['all but the last row', 'unknown', { deltas: [rowsOf(3, 4)] }],
    ['these rows in another timeline', 'unknown', { deltas: [rowsOf(3, 9)], timeline: 1 }],
    ['a damaged delta with the digest of the last row', 'unknown', { deltas: [rowsOf(3, 5)], isDamaged: true }],
    ['a full with these rows and more', 'deleted', { full: rowsOf(2, 9), compacted: 2 }],
    ['a full with the first row, and a delta with the rest', 'deleted', { full: rowsOf(2, 3), deltas: [rowsOf(4, 9)] }],
    ['a full with other rows', 'differs', { full: rowsOf(2, 9, 'other') }],
    ['a full that was compacted at the first row', 'unknown', { full: rowsOf(3, 9), compacted: 3 }],
    ['a full with only the digest of the last row', 'unknown', { full: rowsOf(4, 5), compacted: 4 }],
    ['a full that was compacted at the last row', 'unknown', { full: rowsOf(5, 5), compacted: 5 }],
    ['a full with the digest, compacted at the first row', 'seems stored', { full: rowsOf(3, 5), compacted: 3 }],
    [
      'the digest of a delta with the last row',
      'seems stored',
      { deltas: [rowsOf(3, 5), rowsOf(6, 9)], hasOnlyDigests },
    ],
    ['the digest of a full with the last row', 'seems stored', { full: rowsOf(2, 5), hasOnlyDigests }],
    ['the digest of its only row', 'deleted', { deltas: [rowsOf(3, 5)], uploaded: 4, hasOnlyDigests }],
    ['the digest of an earlier row', 'unknown', { deltas: [rowsOf(3, 4), rowsOf(5, 9)], hasOnlyDigests }],
    ['another digest in a delta', 'differs', { deltas: [rowsOf(3, 3, 'other'), rowsOf(4, 9)], hasOnlyDigests }],
    ['another digest in a full', 'differs', { full: rowsOf(2, 5, 'other'), hasOnlyDigests }],
  ])('beside %s is: %s', async ([, fate, scene]) => {
    await using site = await siteOf(scene);
    await using own = await openPrivateBus(site.options);
    await discardBacklog(own.bus, site.options);
    await expect(streamFacts(own.bus, 'test')).rejects.toSatisfy(isStreamMissing);
    await discardBacklog(own.bus, site.options);
    expect(await site.readFate()).toBe(fate);
  });

  test.for<
    [
      string,
      Fate,
      {
        etcd: string;
        stored: string;
        compacted?: number;
        otherAt?: number;
        later?: { compacted?: number; timeline?: number };
      },
    ]
  >([
    ['has these rows', 'deleted', { etcd: 'own', stored: 'own' }],
    ['has compacted the first row', 'seems stored', { etcd: 'own', stored: 'own', compacted: 4 }],
    ['has another row before an equal last one', 'differs', { etcd: 'own', stored: 'own', otherAt: 4 }],
    ['has other rows', 'differs', { etcd: 'other', stored: 'other' }],
    ['has these rows, unlike the backups', 'unknown', { etcd: 'own', stored: 'other' }],
    ['fits only a later timeline', 'unknown', { etcd: 'own', stored: 'other', later: { timeline: 3 } }],
    ['fits only the backups after a gap', 'unknown', { etcd: 'own', stored: 'other', later: { compacted: 8 } }],
  ])('without a digest of its last row, beside an etcd that %s, is: %s', async ([, fate, values], { signal }) => {
    await using site = await siteOf({ hasOnlyDigests });
    await using etcd = await startEtcd();
    using keys = new EtcdKeys({ endpoints: etcd.endpoints }, { signal });
    for (let revision = 2; revision <= 9; revision++) {
      const value = Buffer.from(revision === values.otherAt ? 'other' : values.etcd);
      await keys.write([], [{ key: Buffer.from('a'), value, lease: 0n }]);
    }
    if (values.compacted !== undefined) await etcd.etcdctl('compact', String(values.compacted));
    const clusterId = (await keys.readTogether([])).clusterId.toString(16);
    await addFull(site.repository, rowsOf(2, values.later ? 6 : 9, values.stored), { clusterId });
    if (values.later) await addFull(site.repository, rowsOf(2, 9, values.etcd), { clusterId, ...values.later });
    await using own = await openPrivateBus(site.options);
    await discardBacklog(own.bus, { ...site.options, cluster: { ...site.spec, endpoints: etcd.endpoints } });
    expect(await site.readFate()).toBe(fate);
  });

  test.for<[Fate, string]>([
    ['deleted', 'own'],
    ['differs', 'other'],
  ])('is %s if it has resumed from the backups after rows with the value %s', async ([fate, value]) => {
    await using site = await siteOf({ deltas: [rowsOf(3, 9, value), rowsOf(10, 12)] });
    await using own = await openPrivateBus(site.options);
    const { writer } = await EventWriter.open(own.bus, 'test');
    const start = { timeline: 2, clusterId: 1n, observedMs: 1, digest: null, revision: 9 };
    await writer.publish({ ...start, kind: 'start', cause: 'resume' });
    await captureRows(own.bus, rowsOf(10, 12));
    await discardBacklog(own.bus, site.options);
    expect(await site.readFate()).toBe(fate);
  });

  test.for<[Fate, number, string]>([
    ['deleted', 2, 'own'],
    ['differs', 2, 'other'],
    ['deleted', 3, 'own'],
    ['differs', 3, 'other'],
  ])('is %s if it has its revisions again in timeline %i, with the value %s', async ([fate, timeline, value]) => {
    await using site = await siteOf({ deltas: [rowsOf(3, 9)] });
    await site.repository.addDelta(rowsOf(3, 9), { timeline: 3 });
    await using own = await openPrivateBus(site.options);
    const { writer } = await EventWriter.open(own.bus, 'test');
    const start = { timeline, clusterId: 1n, observedMs: 1, digest: null, revision: 2 };
    await writer.publish({ ...start, kind: 'start', cause: 'resume' });
    await captureRows(own.bus, rowsOf(3, 5, value), timeline);
    await discardBacklog(own.bus, site.options);
    expect(await site.readFate()).toBe(fate);
  });

  test('is reported by the worst of its directories, also by one of version 0.10', async () => {
    await using site = await siteOf({});
    const add = async (ending: string, ageMs: number) => {
      const path = `${privateStorePath(site.options.stateDir)}.set-aside-${Date.now() - ageMs}${ending}`;
      mkdirSync(path);
      return { path, reported: await site.readSetAside() };
    };
    let others: string[] | undefined;
    for (const [ending, ageMs, facts] of [
      ['-stored-backlog', 0, { isBacklog: true }],
      ['', 40 * 86_400_000, {}],
      ['-backlog', 2_000, { isBacklog: true }],
      ['-differing-backlog', 3_000, { isBacklog: true, differs: true }],
    ] as const) {
      const { path, reported } = await add(ending, ageMs);
      expect(reported).toEqual([{ host: expect.any(String), path, others, ...facts }]);
      others = [path, ...(others ?? [])];
    }
  });

  test.for<[string, Fate, Scene & { kind?: 'unknown'; isOf011?: true; isCut?: true }]>([
    ['these rows', 'deleted', { deltas: [rowsOf(3, 9)] }],
    ['these rows, and is from version 0.11', 'deleted', { deltas: [rowsOf(2, 9)], isOf011: true }],
    ['the rows that were not uploaded before', 'deleted', { deltas: [rowsOf(4, 9)], uploaded: 3 }],
    ['only the digest of the last row', 'seems stored', { deltas: [rowsOf(3, 5)], hasOnlyDigests }],
    ['another row before an equal last one', 'seems stored', { deltas: [rowsOf(3, 4, 'new'), rowsOf(5, 5)] }],
    ['lost a delta', 'seems stored', { deltas: [rowsOf(5, 9)] }],
    ['the rows that are still readable', 'seems stored', { deltas: [rowsOf(3, 9)], isCut: true }],
    ['these rows, but is of another kind', 'unknown', { deltas: [rowsOf(3, 9)], kind: 'unknown' }],
  ])('and set aside, if the store later has %s, is: %s', async ([, fate, scene]) => {
    await using site = await siteOf(scene);
    const uploaded = scene.isOf011 ? undefined : { timeline: 2, revision: scene.uploaded ?? 2 };
    const path = await setAsideEvents(site.options.stateDir, 'test', scene.kind ?? 'same-digest', uploaded);
    const block = join(path, STREAMS_FOLDER, eventsStream('test'), 'msgs', '1.blk');
    if (scene.isCut) truncateSync(block, statSync(block).size - 1);
    const isAnyLeft = await deleteStoredBacklogs({ ...site.options, clusters: () => [site.spec] });
    expect(isAnyLeft).toBe(fate === 'seems stored');
    expect(await site.readFate()).toBe(fate);
    expect(readdirSync(dirname(path)).some((name) => name.includes('set-aside'))).toBe(fate !== 'deleted');
  });

  test.for([
    [1, 1],
    [3, 0],
  ])('beside a position at revision 9 of timeline %i leaves %i folders', async ([timeline, count]) => {
    await using site = await siteOf({ uploaded: 9 });
    await using own = await openPrivateBus(site.options);
    const { value, revision } = (await positions(own.bus).get(positionKey('test')))!;
    await positions(own.bus).update(positionKey('test'), { ...value, timeline: timeline! }, revision);
    await discardBacklog(own.bus, site.options);
    expect(await site.readSetAside()).toHaveLength(count!);
  });

  test('is set aside if messages behind a hole cannot be compared', async () => {
    await using site = await siteOf({ deltas: [rowsOf(3, 9)] });
    await using own = await openPrivateBus(site.options);
    await (await own.bus.jsm()).streams.deleteMessage(eventsStream('test'), 2);
    await discardBacklog(own.bus, site.options);
    expect(await site.readSetAside()).toHaveLength(1);
  });

  test('is copied on a file system without hard links', async () => {
    await using site = await siteOf({});
    await using restoring = new AsyncDisposableStack();
    restoring.defer(syncBuiltinESMExports);
    restoring.use(vi.spyOn(fs.promises, 'link').mockRejectedValue(new Error('EPERM')));
    syncBuiltinESMExports();
    const path = await setAsideEvents(site.options.stateDir, 'test', 'unknown');
    expect(readdirSync(path, { recursive: true })).toContainEqual(expect.stringMatching(/1\.blk$/));
  });

  test('stays in the stream if the daemon stops meanwhile', async () => {
    await using site = await siteOf({});
    await using own = await openPrivateBus(site.options);
    const discarding = discardBacklog(own.bus, { ...site.options, signal: AbortSignal.abort() });
    await expect(discarding).rejects.toMatchObject({ code: 'CANCELLED' });
    expect([(await lastEvent(own.bus, 'test'))?.last, await site.readSetAside()]).toEqual([5, []]);
  });

  test('on a reverted host can still be read by a nats-server', async () => {
    await using site = await siteOf({ deltas: [rowsOf(3, 9, 'other')] });
    await site.files.saveState({ writer: 'a'.repeat(16), count: 1, isOutdated: true });
    {
      await using own = await openPrivateBus(site.options);
      await discardOutdatedBacklog(own.bus, site.options);
    }
    expect(await site.files.readState()).toMatchObject({ isOutdated: false });
    const [facts] = (await site.readSetAside()) as { path: string }[];
    await using copy = tempDir();
    cpSync(facts!.path, privateStorePath(copy.path), { recursive: true });
    await using reader = await openPrivateBus({ stateDir: copy.path, logger });
    expect(await streamFacts(reader.bus, 'test')).toMatchObject({ messages: 3 });
    expect(await lastEvent(reader.bus, 'test')).toMatchObject({ last: 5 });
  });

  test.for([
    ['own', 0],
    ['other', 1],
  ] as const)('on a fenced host, beside a delta with the value %s, leaves %i folders', async ([value, count]) => {
    await using site = await siteOf({ deltas: [rowsOf(3, 9, value)] });
    await site.files.fence({ reason: 'diverged', host: 'successor', at: new Date().toISOString(), isProven: true });
    expect(await recallWriterId({ ...site.options, fenceFiles: site.files })).toBe('');
    expect(existsSync(privateStorePath(site.options.stateDir))).toBe(false);
    expect(await site.readSetAside()).toHaveLength(count);
  });
});
