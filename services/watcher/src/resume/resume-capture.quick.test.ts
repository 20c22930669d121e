import { EventWriter, lastEvent, type FullTask, type StartEvent } from '@etcd-ops/bus';
import {
  DeltaEncoder,
  deltaKey,
  encodeKeyValue,
  encodeTimelineRecord,
  encodeWriter,
  EtcdOpsError,
  RowBlock,
  RowBlockBuilder,
  timelineRecordKey,
  writerKey,
} from '@etcd-ops/core';
import { createTaskService } from '@etcd-ops/service-kit';
import { eventually, missingServers, skipFor, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CLUSTER, compact, put, WatcherFixture } from '../testing/watcher-fixture.ts';

const [COMPACTED, CAPTURED, HEAD] = [3, 5, 8];
const OTHER_ROWS = 'ab'.repeat(32);

describe('a watcher that finds a stream', skipFor(missingServers()), () => {
  let etcd: TestEtcd;
  /** The start of a real capture at `CAPTURED`. */
  let captured: StartEvent;

  beforeAll(async () => {
    etcd = await startEtcd();
    await put(etcd, CAPTURED - 1, 'a');
    await using fixture = await WatcherFixture.open(etcd);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    const { timeline, revision, digest, clusterId, observedMs } = (await fixture.starts())[0]!;
    captured = { kind: 'start', cause: 'first', timeline, revision, digest, clusterId, observedMs };
    await put(etcd, HEAD - CAPTURED, 'b');
    await compact(etcd, COMPACTED);
  });
  afterAll(() => etcd[Symbol.asyncDispose]());

  async function withStream(end: Partial<StartEvent>): Promise<WatcherFixture> {
    const fixture = await WatcherFixture.open(etcd);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    await writer.publish({ ...captured, ...end });
    return fixture;
  }

  test.for<[string, Partial<StartEvent>, object?]>([
    ['that the cluster continues', {}],
    ['with other rows', { digest: OTHER_ROWS }, { cause: 'fork', timeline: 2, after: CAPTURED }],
    ['of another cluster', { clusterId: 7n }, { cause: 'fork', timeline: 2, after: CAPTURED }],
    ['beyond the head', { revision: HEAD + 1, digest: null }, { cause: 'fork', timeline: 2, after: HEAD + 1 }],
    ['that ends at the compaction', { revision: COMPACTED }, { cause: 'gap', timeline: 1, after: COMPACTED }],
    ['that ends before it', { revision: 2 }, { cause: 'gap', timeline: 1, after: 2, compacted: COMPACTED }],
    ['that ends before it, without a digest', { revision: 2, digest: null }, { cause: 'gap', after: 2 }],
  ])('%s', async ([, end, begun]) => {
    await using fixture = await withStream(end);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await eventually(async () => (await lastEvent(fixture.bus, CLUSTER))?.last === HEAD);
    const [, ...added] = (await fixture.events()).events;
    if (begun === undefined) {
      expect(added[0]).toMatchObject({ kind: 'rows', timeline: 1, first: CAPTURED + 1 });
    } else {
      expect(added).toMatchObject([{ kind: 'start', ...begun, revision: HEAD, digest: expect.any(String) }]);
    }
    await eventually(async () => (await fixture.fullCauses()).length > 0);
  });

  test('of another history begins none in the repository of a running writer', async () => {
    await using fixture = await withStream({ digest: OTHER_ROWS });
    await fixture.addOtherWriter();
    await using watcher = await fixture.startWatcher();
    await eventually(() => /watching 1|in use/.test(watcher.service.health().detail));
    expect(watcher.service.health().detail).toContain('is in use by another daemon');
    expect(await fixture.starts()).toHaveLength(1);
  });

  test('whose leases were not asked about asks for their TTLs', async () => {
    const lease = BigInt(`0x${(await etcd.etcdctl('lease', 'grant', '3000')).split(' ')[1]}`);
    await using fixture = await withStream({ revision: HEAD - 1, digest: null });
    const rows = new RowBlockBuilder();
    const key = Buffer.from('leased');
    rows.append(
      HEAD,
      0,
      false,
      encodeKeyValue({ key, value: key, createRevision: HEAD, modRevision: HEAD, version: 1, lease }),
    );
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    const { timeline, clusterId, observedMs } = captured;
    const frame = { first: HEAD, last: HEAD, rowBlock: rows.take(), digest: null, digestRows: 1 };
    await writer.publish({
      kind: 'rows',
      timeline,
      clusterId,
      observedMs,
      ...frame,
      leases: [],
      leasesAskedTo: HEAD - 1,
    });
    await using _watcher = await fixture.startWatcher();
    await eventually(async () => (await fixture.events()).events.length > 2);
    expect((await fixture.events()).events[2]).toMatchObject({ leases: [{ id: lease, grantedTtlSeconds: 3_000 }] });
  });

  test('of an older timeline than the repository has begins one after both', async () => {
    await using fixture = await withStream({});
    const record = {
      version: 1,
      kind: 'timeline',
      timeline: 3,
      clusterId: '7',
      startedAtRevision: 2,
      cause: 'fork',
    } as const;
    const stored = encodeTimelineRecord({ ...record, startedAt: '2026-01-01T00:00:00.000Z' });
    await fixture.store.put(timelineRecordKey(CLUSTER, 3), stored);
    const delta = new DeltaEncoder({ clusterId: captured.clusterId, timeline: 1, epoch: '0'.repeat(32) });
    const rows = new RowBlockBuilder();
    rows.append(2, 0, false, Buffer.from('row'));
    delta.addRows(RowBlock.parse(rows.take()));
    delta.addTime(2, 1);
    await fixture.store.put(
      deltaKey({ cluster: CLUSTER, timeline: 1, first: 2, last: 2, lastObservedMs: 1 }),
      delta.finish().bytes,
    );
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    expect((await fixture.starts()).at(-1)).toMatchObject({ cause: 'fork', timeline: 4 });
  });

  test('dates the revisions that it missed by the record of the previous daemon', async () => {
    await using fixture = await withStream({});
    const seenAt = new Date(Date.now() - 60_000).toISOString();
    const common = {
      version: 1,
      kind: 'writer',
      cluster: CLUSTER,
      state: 'ended',
      host: 'other',
      ttlMs: 1_000,
    } as const;
    const etcdFacts = { endpoints: [], clusterId: captured.clusterId.toString(16), timeline: 1, since: seenAt };
    for (const [writer, facts] of [
      ['1'.repeat(16), { headRevision: CAPTURED, seenAt }],
      ['2'.repeat(16), { headRevision: HEAD, seenAt: new Date().toISOString() }],
    ] as const) {
      const record = { ...common, ...etcdFacts, ...facts, writer };
      await fixture.store.put(writerKey(record), encodeWriter({ ...record, endpoints: [] }));
    }
    await using _watcher = await fixture.startWatcher();
    await eventually(async () => (await lastEvent(fixture.bus, CLUSTER))?.last === HEAD);
    const rows = (await fixture.events()).events.find(({ kind }) => kind === 'rows');
    expect(rows).toMatchObject({ first: CAPTURED + 1, capture: { currentMs: Date.parse(seenAt) } });
  });

  test('far behind lets the watch decide when the full of its catch-up finds a fork', async () => {
    await using fixture = await withStream({ digest: OTHER_ROWS });
    const causes: unknown[] = [];
    const refuse = async ({ cause, after, pause }: FullTask): Promise<never> => {
      causes.push([cause, after, pause]);
      throw new EtcdOpsError('CLUSTER_FORKED', { message: 'other rows' });
    };
    const context = await fixture.createContext('uploader');
    const uploader = createTaskService({
      name: 'uploader',
      context,
      kind: 'full',
      concurrencyMax: 1,
      attemptsMax: 1,
      handler: refuse,
    });
    await using _running = await fixture.run(uploader);
    await using watcher = await fixture.startWatcher({ plainBytesMax: 1, segmentsBytesMax: 1, catchUpPollMs: 20 });
    await watcher.watching();
    expect(causes[0]).toEqual(['catch-up', CAPTURED, { after: CAPTURED }]);
    expect((await fixture.starts()).at(-1)).toMatchObject({ cause: 'fork', timeline: 2, after: CAPTURED });
  });
});
