import { EventWriter, lastEvent } from '@etcd-ops/bus';
import {
  BoltFile,
  DeltaReader,
  encodeManifest,
  fullKey,
  manifestKey,
  readInventory,
  readStoreInfo,
  restorableRanges,
  rowsAbove,
  type FullManifest,
} from '@etcd-ops/core';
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
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, it } from 'vitest';
import { burst, CLUSTER, compact, headOf, put, WatcherFixture } from '../testing/watcher-fixture.ts';
import { expectSameRows, takeSnapshot } from '../testing/same-rows.ts';

/** What differs between versions is in the client, whose tests of segments run on each. */
const versions = etcdVersions().slice(-1);
const QUIET = { operations: 150, valueBytesMax: 20_000, without: ['compact', 'leaseExpire', 'leaseAttach'] as const };
/** Far behind already means a few hundred revisions. */
const SNAPSHOT_SOON = { plainRevisionsMax: 50, segmentsRevisionsMax: 100, segmentRevisions: 50, catchUpPollMs: 50 };
const SEGMENTS_SOON = { plainRevisionsMax: 50, segmentRevisions: 20, segmentsBytesMax: 2 ** 30 };

/** Rows of the repository's deltas in (after, upTo], by key. */
async function storedRows(
  fixture: WatcherFixture,
  range: { after: number; upTo: number },
): Promise<Map<string, string>> {
  const rows = new Map<string, string>();
  const { timelines } = await readInventory(fixture.store, CLUSTER);
  for (const delta of timelines[0]!.deltas.filter(({ last, first }) => last > range.after && first <= range.upTo)) {
    const reader = await DeltaReader.open({
      bytes: delta.bytes,
      read: (offset, length) => fixture.store.get(delta.key, { offset, length, bytesMax: length }),
    });
    await reader.verify();
    for await (const block of reader.rowBlocks({ fromRevision: range.after + 1, toRevision: range.upTo })) {
      for (let row = 0; row < block.rowCount; row++) {
        const main = block.main(row);
        if (main <= range.after || main > range.upTo) continue;
        rows.set(block.key(row).toString('hex'), block.value(row).toString('base64'));
      }
    }
  }
  return rows;
}

function fileRows(path: string, range: { after: number; upTo: number }): Map<string, string> {
  using file = BoltFile.open(path);
  const rows = new Map<string, string>();
  for (const block of rowsAbove(file, range.after, { upTo: range.upTo })) {
    for (let row = 0; row < block.rowCount; row++) {
      rows.set(block.key(row).toString('hex'), block.value(row).toString('base64'));
    }
  }
  return rows;
}

describe.each(versions.length === 0 ? ['none'] : versions)('catching up on etcd %s', (version) => {
  const need = (ctx: { skip: (reason: string) => void }): void => {
    if (version === 'none') ctx.skip(missingBinary('etcd'));
    if (findBinary('nats-server') === undefined) ctx.skip(missingBinary('nats-server'));
  };

  /** A fixture whose watcher captured something and is gone; answers L. */
  const captured = async (fixture: WatcherFixture, etcd: TestEtcd): Promise<number> => {
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await put(etcd, 5);
    const head = await headOf(etcd);
    await eventually(async () => (await fixture.capturedRevision()) >= head);
    return head;
  };
  const firstFullIsStored = async (fixture: WatcherFixture): Promise<void> => {
    await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]?.fulls.length === 1);
    // Its task ends later. An uploader that is stopped before then may leave it in the queue.
    await eventually(async () => (await fixture.fullCauses()).length === 0);
  };

  /** Sets up a cluster that has its first full snapshot, and 500 revisions that were not captured. */
  const leftBehind = async (fixture: WatcherFixture, etcd: TestEtcd): Promise<number> => {
    const last = await captured(fixture, etcd);
    {
      await using _uploader = await fixture.spawnUploader();
      await firstFullIsStored(fixture);
    }
    await burst(etcd, 500);
    return last;
  };

  it('uses segments without any difference in the rows, with live writes meanwhile', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd({ version, extraFlags: HARD_LOAD_FLAGS });
    await using fixture = await WatcherFixture.open(etcd);
    const last = await captured(fixture, etcd);
    await hardLoad({ endpoints: etcd.endpoints, ...QUIET, without: [...QUIET.without], txnOpsMax: 500, seed: 3 });
    await burst(etcd, 1_500);
    const writing = burst(etcd, 1_000, { prefix: 'live' });
    await using watcher = await fixture.startWatcher(SEGMENTS_SOON);
    await watcher.watching();
    await writing;
    await expectSameRows(fixture, etcd.endpoint, { after: last, timeline: 1, dir: dir.path });
    expect(await watcher.metric('watcher_catch_ups_total', { way: 'segments' })).toBe(1);
    expect((await fixture.starts()).map(({ cause }) => cause)).toEqual(['first']);
  });

  it('lets the uploader take a full, and stores every revision between as deltas', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd({ version, extraFlags: HARD_LOAD_FLAGS });
    await using fixture = await WatcherFixture.open(etcd);
    const last = await captured(fixture, etcd);
    await using _uploader = await fixture.spawnUploader();
    await firstFullIsStored(fixture);
    await hardLoad({ endpoints: etcd.endpoints, ...QUIET, without: [...QUIET.without], txnOpsMax: 500, seed: 4 });
    await burst(etcd, 500);
    // A compaction at L itself takes nothing that is wanted.
    await compact(etcd, last);
    await using watcher = await fixture.startWatcher(SNAPSHOT_SOON);
    await watcher.watching();
    await put(etcd, 5, 'after');
    const starts = await fixture.starts();
    const caughtUp = starts.at(-1)!;
    expect(caughtUp).toMatchObject({ cause: 'caught-up', timeline: 1, after: last });
    expect(caughtUp.digest).toMatch(/^[0-9a-f]{64}$/);
    expect(await watcher.metric('watcher_catch_ups_total', { way: 'snapshot' })).toBe(1);
    const range = { after: last, upTo: caughtUp.revision };
    await takeSnapshot(etcd.endpoint, dir.file('check.db'));
    const expected = fileRows(dir.file('check.db'), range);
    expect(expected.size).toBeGreaterThan(600);
    expect(await storedRows(fixture, range)).toEqual(expected);
    await expectSameRows(fixture, etcd.endpoint, { after: caughtUp.revision, timeline: 1, dir: dir.path });
    // The history is unbroken from the first full snapshot through the catch-up, as if capture had never stopped.
    await eventually(async () => {
      const ranges = restorableRanges(await readInventory(fixture.store, CLUSTER));
      return ranges.length === 1 && ranges[0]!.to >= caughtUp.revision;
    });
    // Readers continue across it without a gap.
    const { events, skipped } = await fixture.events();
    expect(skipped).toEqual([]);
    expect(events.filter((event) => event.kind === 'start').at(-1)!.contiguous).toBe(true);
  });

  it.for([
    { valueBytes: 50_000, way: 'snapshot' },
    { valueBytes: 100, way: 'plain' },
  ])('judges a backlog by its own revisions: values of $valueBytes bytes get the way $way', async (backlog, ctx) => {
    need(ctx);
    await using etcd = await startEtcd({ version });
    await using fixture = await WatcherFixture.open(etcd);
    await captured(fixture, etcd);
    await using _uploader = await fixture.spawnUploader();
    await firstFullIsStored(fixture);
    await burst(etcd, 150, { valueBytes: backlog.valueBytes, writers: 4 });
    await put(etcd, 30, 'after');
    await using watcher = await fixture.startWatcher({ plainBytesMax: 1, segmentsBytesMax: 4e6, catchUpPollMs: 50 });
    await watcher.watching();
    expect(await watcher.metric('watcher_catch_ups_total', { way: backlog.way })).toBe(1);
    expect((await fixture.starts()).some(({ cause }) => cause === 'caught-up')).toBe(backlog.way === 'snapshot');
  });

  it('reuses the full that a previous watcher had requested, and requests no second one', async (ctx) => {
    need(ctx);
    await using etcd = await startEtcd({ version });
    await using fixture = await WatcherFixture.open(etcd);
    const last = await leftBehind(fixture, etcd);
    {
      await using _before = await fixture.startWatcher(SNAPSHOT_SOON);
      await eventually(async () => (await fixture.fullCauses()).at(-1) === 'catch-up');
    }
    await using watcher = await fixture.startWatcher(SNAPSHOT_SOON);
    await eventually(() => watcher.service.health().detail.includes('taking a full snapshot to catch up'));
    await using _uploader = await fixture.spawnUploader();
    await watcher.watching();
    expect((await fixture.starts()).at(-1)).toMatchObject({ cause: 'caught-up', after: last });
    await eventually(async () => (await fixture.fullCauses()).length === 0);
    expect((await readInventory(fixture.store, CLUSTER)).timelines[0]!.fulls).toHaveLength(2);
  });

  it('reports a gap when a compaction overtakes the catch-up; its full is the base', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd({ version });
    await using fixture = await WatcherFixture.open(etcd);
    const last = await leftBehind(fixture, etcd);
    await using watcher = await fixture.startWatcher(SNAPSHOT_SOON);
    await eventually(async () => (await fixture.fullCauses()).at(-1) === 'catch-up');
    const compacted = last + 300;
    await compact(etcd, compacted);
    await using _uploader = await fixture.spawnUploader();
    await watcher.watching();
    const gap = (await fixture.starts()).at(-1)!;
    expect(gap).toMatchObject({ cause: 'gap', timeline: 1, after: last, compacted });
    await put(etcd, 5, 'after');
    await expectSameRows(fixture, etcd.endpoint, { after: gap.revision, timeline: 1, dir: dir.path });
    const { fulls, deltas } = (await readInventory(fixture.store, CLUSTER)).timelines[0]!;
    expect(fulls.map(({ revision }) => revision)).toEqual([fulls[0]!.revision, gap.revision]);
    expect(fulls[1]!.manifest.compactRevision).toBe(compacted);
    // Rows of the file below C are not part of the history.
    expect(deltas.filter((delta) => delta.last > last)).toEqual([]);
  });

  it('detects a fork that is far ahead', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    const plans = await planMembers(1, dir.path);
    const token = 'same-token';
    let last = 0;
    await using fixture = await (async () => {
      await using etcd = await startEtcd({ version, members: plans, token });
      const opened = await WatcherFixture.open(etcd);
      await put(etcd, 3, 'a');
      await takeSnapshot(etcd.endpoint, dir.file('old.db'));
      last = await captured(opened, etcd);
      await using _uploader = await opened.spawnUploader();
      await firstFullIsStored(opened);
      return opened;
    })();
    const peer = `http://127.0.0.1:${plans[0]!.peerPort}`;
    const restore = ['snapshot', 'restore', dir.file('old.db'), '--name', 'm1', '--data-dir', dir.file('restored')];
    const cluster = ['--initial-cluster', `m1=${peer}`, '--initial-cluster-token', token];
    await runEtcdutl({ version }, ...restore, ...cluster, '--initial-advertise-peer-urls', peer);
    await using etcd = await startEtcd({
      version,
      members: [{ ...plans[0]!, dataDir: dir.file('restored') }],
      token,
    });
    await burst(etcd, 500);
    await using _uploader = await fixture.spawnUploader();
    await using watcher = await fixture.startWatcher(SNAPSHOT_SOON);
    await watcher.watching();
    const starts = await fixture.starts();
    expect(starts.at(-1)).toMatchObject({ cause: 'fork', timeline: 2, after: last });
    expect((await readInventory(fixture.store, CLUSTER)).timelines[0]!.fulls).toHaveLength(1);
    await put(etcd, 3, 'b');
    await expectSameRows(fixture, etcd.endpoint, { after: starts.at(-1)!.revision, timeline: 2, dir: dir.path });
  });
});

describe('a history without its base', () => {
  it('gets its full even when the watcher crashed between the start of the gap and the request', async (ctx) => {
    if (versions.length === 0) ctx.skip(missingBinary('etcd'));
    if (findBinary('nats-server') === undefined) ctx.skip(missingBinary('nats-server'));
    await using dir = tempDir();
    await using etcd = await startEtcd();
    await put(etcd, 5);
    await using fixture = await WatcherFixture.open(etcd);
    const head = await headOf(etcd);
    await takeSnapshot(etcd.endpoint, dir.file('db'));
    // The repository ends at 3; then came a gap up to the head, and nothing was asked for.
    const clusterId = await (async () => {
      await using watcher = await fixture.startWatcher();
      await watcher.watching();
      return (await lastEvent(fixture.bus, CLUSTER))!.clusterId;
    })();
    await storeFull(fixture, { path: dir.file('db'), revision: 3, clusterId });
    const jsm = await fixture.bus.jsm();
    await jsm.streams.purge('ETCDOPS_TASKS');
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    await writer.publish({
      kind: 'start',
      timeline: 1,
      clusterId,
      revision: head,
      digest: null,
      cause: 'gap',
      after: 3,
      compacted: 4,
      observedMs: Date.now(),
    });
    expect(await fixture.fullCauses()).toEqual([]);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await eventually(async () => (await fixture.fullCauses()).includes('gap'));
  });
});

/** Uploads a full snapshot whose manifest says that it ends at `revision`. Its content is never read here. */
async function storeFull(
  fixture: WatcherFixture,
  full: { path: string; revision: number; clusterId: bigint },
): Promise<void> {
  using file = BoltFile.open(full.path);
  const info = readStoreInfo(file);
  const createdAt = new Date(1_700_000_000_000).toISOString();
  const bytes = Buffer.from('a database');
  const manifest: FullManifest = {
    version: 1,
    kind: 'full',
    cluster: CLUSTER,
    timeline: 1,
    revision: full.revision,
    compactRevision: -1,
    lastRevisionDigest: null,
    lastRevisionRows: 0,
    clusterId: full.clusterId.toString(16),
    memberId: '1',
    etcdVersion: info.storageVersion ?? '3.5.16',
    createdAt,
    finishedAt: createdAt,
    codec: 'none',
    plainBytes: bytes.length,
    plainSha256: '0'.repeat(64),
    storedBytes: bytes.length,
    storedSha256: '0'.repeat(64),
    cause: 'first',
  };
  const key = fullKey({
    cluster: CLUSTER,
    timeline: 1,
    revision: full.revision,
    createdAtMs: 1_700_000_000_000,
    codec: 'none',
  });
  await fixture.store.put(key, bytes);
  await fixture.store.put(manifestKey(key), encodeManifest(manifest));
}
