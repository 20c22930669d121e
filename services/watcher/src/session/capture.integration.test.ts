import { ensureEventStream, eventsStream } from '@etcd-ops/bus';
import { HARD_LOAD_FLAGS, hardLoad } from '@etcd-ops/etcd-client/testing';
import {
  etcdVersions,
  eventually,
  findBinary,
  missingBinary,
  planMembers,
  runEtcdutl,
  startEtcd,
  tempDir,
  useRealTimeouts,
} from '@etcd-ops/test-kit';
import { describe, expect, it } from 'vitest';
import { CLUSTER, compact, headOf, IMPATIENT, put, WatcherFixture } from '../testing/watcher-fixture.ts';
import { expectSameRows, rowsOf, takeSnapshot } from '../testing/same-rows.ts';

const versions = etcdVersions();

describe.each(versions.length === 0 ? ['none'] : versions)('watcher on etcd %s', (version) => {
  const need = (ctx: { skip: (reason: string) => void }): void => {
    if (version === 'none') ctx.skip(missingBinary('etcd'));
    if (findBinary('nats-server') === undefined) ctx.skip(missingBinary('nats-server'));
  };

  it('captures every row of a hard load while all processes are stopped and killed', async (ctx) => {
    useRealTimeouts();
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd({ version, extraFlags: HARD_LOAD_FLAGS });
    await put(etcd, 3);
    await using fixture = await WatcherFixture.open(etcd, version.startsWith('3.4') ? { natsVersion: '2.9' } : {});
    // Limits that keep a compaction from overtaking the watcher, which would cause a gap (tested elsewhere).
    const limits = { operations: 250, valueBytesMax: 300_000, txnOpsMax: 500, without: ['compact'] } as const;
    const load = (seed: number) => hardLoad({ endpoints: etcd.endpoints, seed, ...limits });
    {
      await using watcher = await fixture.startWatcher();
      await watcher.watching();
      await load(1);
      await compact(etcd, (await fixture.capturedRevision()) - 10);
    }
    const [start] = await fixture.starts();
    expect(start).toMatchObject({ cause: 'first', timeline: 1, revision: 4 });
    expect(start!.digest).toMatch(/^[0-9a-f]{64}$/);
    expect(await fixture.fullCauses()).toEqual(['first']);
    // No watcher is running.
    await load(2);
    {
      // Read first: on a busy machine, a load may be finished and captured before this call returns.
      const before = await fixture.capturedRevision();
      const child = await fixture.spawn('watcher');
      const loading = load(3);
      await eventually(async () => (await fixture.capturedRevision()) > before);
      await child.kill();
      await loading;
    }
    await using watcher = await fixture.startWatcher({}, IMPATIENT);
    await watcher.watching();
    const loading = load(4).catch(() => undefined);
    await eventually(async () => (await fixture.capturedRevision()) > start!.revision + 50);
    await etcd.kill();
    await loading;
    await etcd.restart();
    await watcher.watching();
    const more = load(5);
    await fixture.nats.kill();
    await fixture.nats.start();
    await more;
    const compared = await expectSameRows(fixture, etcd.endpoint, {
      after: start!.revision,
      timeline: 1,
      dir: dir.path,
    });
    expect(compared).toBeGreaterThan(1_000);
    expect((await fixture.starts()).map(({ cause }) => cause)).toEqual(['first']);
    const leases = (await fixture.events()).events.flatMap((event) => (event.kind === 'rows' ? event.leases : []));
    expect(leases.some(({ source, grantedTtlSeconds }) => source === 'ttl' && grantedTtlSeconds > 0)).toBe(true);
  });

  it('begins a new timeline when the cluster was restored without its knowledge', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    const plans = await planMembers(1, dir.path);
    const token = 'same-token';
    await using fixture = await (async () => {
      await using etcd = await startEtcd({ version, members: plans, token });
      await put(etcd, 5);
      const opened = await WatcherFixture.open(etcd);
      await using watcher = await opened.startWatcher();
      await watcher.watching();
      await put(etcd, 5, 'a');
      await takeSnapshot(etcd.endpoint, dir.file('old.db'));
      await put(etcd, 10, 'b');
      await eventually(async () => (await opened.capturedRevision()) === 21);
      return opened;
    })();
    // Same cluster id, member id and ports; its head has passed L by the time it is watched.
    const restored = [{ ...plans[0]!, dataDir: dir.file('restored') }];
    await runEtcdutl(
      { version },
      'snapshot',
      'restore',
      dir.file('old.db'),
      '--name',
      'm1',
      '--initial-cluster',
      `m1=http://127.0.0.1:${plans[0]!.peerPort}`,
      '--initial-cluster-token',
      token,
      '--initial-advertise-peer-urls',
      `http://127.0.0.1:${plans[0]!.peerPort}`,
      '--data-dir',
      dir.file('restored'),
    );
    await using etcd = await startEtcd({ version, members: restored, token });
    await put(etcd, 20, 'c');
    const head = await headOf(etcd);
    expect(head).toBe(31);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    const starts = await fixture.starts();
    expect(starts.map(({ cause, timeline }) => [cause, timeline])).toEqual([
      ['first', 1],
      ['fork', 2],
    ]);
    expect(starts[1]).toMatchObject({ revision: head, after: 21 });
    expect(starts[1]!.clusterId).toBe(starts[0]!.clusterId);
    await put(etcd, 3, 'd');
    await expectSameRows(fixture, etcd.endpoint, { after: head, timeline: 2, dir: dir.path });
    // Previously captured events stay unchanged.
    const { events } = await fixture.events();
    expect(Math.max(...[...rowsOf(events, 1).keys()].map((key) => Number.parseInt(key.slice(0, 16), 16)))).toBe(21);
  });

  it('follows a cluster that is replaced during capture by one with another id and fewer revisions', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    const plans = await planMembers(1, dir.path);
    const first = await startEtcd({ version, members: plans, token: 'one' });
    await using fixture = await WatcherFixture.open(first);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await put(first, 10);
    await eventually(async () => (await fixture.capturedRevision()) === 11);
    await first[Symbol.asyncDispose]();
    await eventually(() => !watcher.service.health().ready);
    expect(watcher.service.health().readyWithoutClusters).toBe(true);
    // A new cluster on the same ports, with another token: another cluster id, and a head below L.
    await using second = await startEtcd({
      version,
      members: [{ ...plans[0]!, dataDir: dir.file('new') }],
      token: 'two',
    });
    await put(second, 2);
    await eventually(async () => (await fixture.starts()).length === 2);
    await put(second, 3, 'b');
    const starts = await fixture.starts();
    expect(starts.map(({ cause, timeline, after }) => [cause, timeline, after])).toEqual([
      ['first', 1, undefined],
      ['fork', 2, 11],
    ]);
    expect(starts[1]!.clusterId).not.toBe(starts[0]!.clusterId);
    await expectSameRows(fixture, second.endpoint, { after: starts[1]!.revision, timeline: 2, dir: dir.path });
  });

  it('reports a gap when a compaction overtook it', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd({ version });
    await using fixture = await WatcherFixture.open(etcd);
    {
      await using watcher = await fixture.startWatcher();
      await watcher.watching();
      await put(etcd, 4);
      await eventually(async () => (await fixture.capturedRevision()) === 5);
    }
    await put(etcd, 10);
    await compact(etcd, 12);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await put(etcd, 3);
    const starts = await fixture.starts();
    expect(starts).toMatchObject([
      { cause: 'first', timeline: 1, revision: 1, digest: null },
      { cause: 'gap', timeline: 1, revision: 15, after: 5, compacted: 12 },
    ]);
    await expectSameRows(fixture, etcd.endpoint, { after: 15, timeline: 1, dir: dir.path });
  });

  it('continues after a compaction exactly at L or below it', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd({ version });
    await put(etcd, 4);
    await using fixture = await WatcherFixture.open(etcd);
    {
      await using watcher = await fixture.startWatcher();
      await watcher.watching();
      await put(etcd, 4, 'a');
      await eventually(async () => (await fixture.capturedRevision()) === 9);
    }
    await put(etcd, 4, 'b');
    await compact(etcd, 9);
    {
      await using watcher = await fixture.startWatcher();
      await watcher.watching();
      await expectSameRows(fixture, etcd.endpoint, { after: 5, timeline: 1, dir: dir.path });
    }
    expect((await fixture.starts()).map(({ cause }) => cause)).toEqual(['first']);
  });

  it('begins at a head that is the compact revision itself, with only a deletion', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd({ version });
    await put(etcd, 4);
    await etcd.etcdctl('del', 'k', '--prefix');
    await compact(etcd, 6);
    await using fixture = await WatcherFixture.open(etcd);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    expect(await fixture.starts()).toMatchObject([{ cause: 'first', revision: 6, digest: null }]);
    await put(etcd, 4, 'a');
    await expectSameRows(fixture, etcd.endpoint, { after: 6, timeline: 1, dir: dir.path });
  });
});

describe('watcher', () => {
  const need = (ctx: { skip: (reason: string) => void }): void => {
    if (versions.length === 0) ctx.skip(missingBinary('etcd'));
    if (findBinary('nats-server') === undefined) ctx.skip(missingBinary('nats-server'));
  };

  it('waits while the stream is full, and loses nothing', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd, { eventBytesMax: 2 * 1024 * 1024 });
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await hardLoad({
      endpoints: etcd.endpoints,
      operations: 150,
      valueBytesMax: 200_000,
      without: ['compact', 'putLarge'],
    });
    for (let index = 0; index < 40; index++) await etcd.etcdctl('put', `big${index}`, 'x'.repeat(100_000));
    const head = await headOf(etcd);
    expect(await fixture.capturedRevision()).toBeLessThan(head);
    // There is no uploader that would store and trim, so the stream only grows.
    await ensureEventStream(fixture.bus, CLUSTER, { bytesMax: 256 * 1024 * 1024 });
    await expectSameRows(fixture, etcd.endpoint, { after: 1, timeline: 1, dir: dir.path });
    // After a long wait the watch was cancelled, and is just being opened again.
    await eventually(() => watcher.service.health().ready);
  });

  it('two watchers share one cluster without a gap or a repetition', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd);
    const first = await fixture.startWatcher();
    await first.watching();
    await using second = await fixture.startWatcher();
    const loading = hardLoad({
      endpoints: etcd.endpoints,
      operations: 300,
      valueBytesMax: 20_000,
      without: ['compact'],
    });
    await first.stop();
    await second.watching();
    await loading;
    await expectSameRows(fixture, etcd.endpoint, { after: 1, timeline: 1, dir: dir.path });
    expect((await fixture.starts()).map(({ cause }) => cause)).toEqual(['first']);
  });

  it('starts for the first time when neither the bus nor a repository has any data', async (ctx) => {
    need(ctx);
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd);
    {
      await using watcher = await fixture.startWatcher();
      await watcher.watching();
    }
    const jsm = await fixture.bus.jsm();
    await jsm.streams.purge(eventsStream(CLUSTER));
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    expect(await fixture.starts()).toMatchObject([{ cause: 'first', timeline: 1 }]);
  });
});
