import {
  dispatchTask,
  lastDone,
  lastDoneKey,
  positionKey,
  positions,
  type ClusterSpec,
  type TaskSummary,
} from '@etcd-ops/bus';
import { BoltFile, digestOfRevision, listWitnesses } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository } from '@etcd-ops/core/testing';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { createMetrics } from '@etcd-ops/service-kit';
import { ServiceFixture, testLogger } from '@etcd-ops/service-kit/testing';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { compactHistory } from './compact-history.ts';
import { createMaintainerService } from './service.ts';
import { createWitnessMetrics, runWitnessTask } from './witness-task.ts';

const HEAD = 30;
const HOUR_MS = 3_600_000;
const NOW_MS = Date.UTC(2027, 0);
const AT = new Date(NOW_MS).toISOString();
const defrag = { minReclaimBytes: 1, minReclaimPercent: 0, windowMs: HOUR_MS };

class MaintainerFixture extends ServiceFixture {
  static async open(endpoints: string[]): Promise<MaintainerFixture> {
    return new MaintainerFixture(await ServiceFixture.startParts({ spec: { name: 'test', endpoints, defrag } }));
  }
}

// Each test compacts further than the one before it.
describe(`an etcd at revision ${HEAD}`, skipFor(missingServers()), () => {
  const owned = new AsyncDisposableStack();
  let fixture: MaintainerFixture;
  let cluster: EtcdCluster;
  let rows: BoltFile;
  let etcdVersion: string;

  beforeAll(async () => {
    const etcd = owned.use(await startEtcd());
    etcdVersion = etcd.version;
    fixture = owned.use(await MaintainerFixture.open(etcd.endpoints));
    cluster = owned.use(await EtcdCluster.connect({ endpoints: etcd.endpoints }));
    for (let revision = 2; revision <= HEAD; revision++) {
      const body = JSON.stringify({ key: btoa('k'), value: btoa(String(revision)) });
      await (await fetch(`${etcd.endpoint}/v3/kv/put`, { method: 'POST', body })).text();
    }
    await writeFile(fixture.dir.file('snapshot'), cluster.members()[0]!.snapshot());
    rows = owned.use(BoltFile.open(fixture.dir.file('snapshot')));
  });
  afterAll(() => owned.disposeAsync());

  const surroundings = () => ({
    bus: fixture.bus,
    logger: testLogger('maintainer'),
    clock: { now: () => NOW_MS, sleep: async () => undefined },
    signal: new AbortController().signal,
  });
  const compact = (changes: Partial<ClusterSpec>) =>
    compactHistory(
      cluster,
      { ...fixture.spec, ...changes },
      { ...surroundings(), openStore: async () => fixture.store },
    );

  /** Says that the store ends at a revision, with the rows that etcd has at another one. */
  async function captureTo(revision: number, rowsOf: number | 'unknown' = revision): Promise<void> {
    const digest = rowsOf === 'unknown' ? null : digestOfRevision(rows, rowsOf)!.digest;
    const position = { version: 1, timeline: 1, revision, digest, sequence: 1, updatedAt: AT } as const;
    await positions(fixture.bus).put(positionKey('test'), position);
  }

  test('is compacted only as far as the store has the same history', async () => {
    const compaction = { keepRevisions: 1 };
    expect(await compact({ compaction }), 'nothing is captured').toBeUndefined();
    await captureTo(5);
    expect(await compact({}), 'no compaction is wanted').toBeUndefined();
    expect(await compact({ compaction })).toBe(5);
    await captureTo(8, 'unknown');
    expect(await compact({ compaction }), 'nothing can be compared').toBeUndefined();
    await captureTo(8, 7);
    expect(await compact({ compaction }), 'it has other rows').toBeUndefined();
    await captureTo(HEAD + 1, HEAD);
    expect(await compact({ compaction }), 'it was restored to an earlier revision').toBeUndefined();
  });

  test('keeps the history that is younger than its setting, or whose age is unknown', async () => {
    const compaction = { keepMs: 2 * HOUR_MS };
    await captureTo(HEAD);
    expect(await compact({ compaction })).toBeUndefined();
    const repository = new TestRepository(fixture.spec.store.bucket);
    const captured = rowsOfHistory(Array.from({ length: HEAD }, () => [{ key: 'k' }]));
    for (const [timeline, last, hours] of [
      [1, 25, 5],
      [2, 10, 3],
      [2, 20, 1],
    ] as const) {
      const delta = captured.filter(({ main }) => main === last);
      await repository.addDelta(delta, { timeline, lastObservedMs: NOW_MS - hours * HOUR_MS });
    }
    expect(await compact({ compaction })).toBe(10);
  });

  test('without deltas, is compacted only to a full of its own', async () => {
    const clusterId = cluster.clusterId.toString(16);
    const compactAfter = async (ok: boolean, summary: TaskSummary<'full'>) => {
      const done = { version: 1, taskId: 'full', finishedAt: AT, ok, summary } as const;
      await lastDone(fixture.bus).put(lastDoneKey('full', 'test'), done);
      return await compact({
        compaction: { keepRevisions: 1 },
        snapshots: { ...fixture.spec.snapshots, deltaPeriodMs: 0 },
      });
    };
    expect(await compactAfter(false, { clusterId, revision: 15 })).toBeUndefined();
    expect(await compactAfter(true, { clusterId: 'abc', revision: 15 })).toBeUndefined();
    expect(await compactAfter(true, { clusterId, revision: HEAD + 1 })).toBeUndefined();
    expect(await compactAfter(true, { clusterId, revision: 15 })).toBe(15);
  });

  test('gives a witness only for the history that is captured', async () => {
    const { spec, store } = fixture;
    const metrics = createWitnessMetrics(createMetrics('test'));
    const witnessed = async (): Promise<number[]> => {
      await runWitnessTask({
        ...surroundings(),
        positions: positions(fixture.bus),
        spec,
        store,
        etcd: cluster,
        metrics,
      });
      return (await listWitnesses(store, 'test')).map(({ revision }) => revision);
    };
    await cluster.members()[0]!.compact(20, { physical: true });
    await captureTo(HEAD, HEAD - 1);
    expect(await witnessed(), 'it has other rows').toEqual([]);
    await captureTo(19);
    expect(await witnessed(), 'nothing can be compared').toEqual([]);
    await captureTo(HEAD);
    // Before 3.5.5, a compaction leaves no hash, and a lone member is never made to compute one.
    expect(await witnessed()).toEqual(/^3\.(?:4\.|5\.[0-4]$)/.test(etcdVersion) ? [] : [20]);
  });

  test('is defragmented by the service only within the window of its task', async () => {
    await using _ = await fixture.run(createMaintainerService(await fixture.createContext('maintainer')));
    for (const [id, hours] of [
      ['left-alone', 2],
      ['defragmented', 0],
    ] as const) {
      const tick = new Date(Date.now() - hours * HOUR_MS).toISOString();
      const task = {
        version: 1,
        id,
        kind: 'defrag',
        cluster: 'test',
        cause: 'schedule',
        tick,
        createdAt: tick,
      } as const;
      // Retry, because the previous task stays in the queue briefly after its result is recorded.
      await eventually(
        async () => (await dispatchTask(fixture.bus, task, { messageId: crypto.randomUUID() })) === 'accepted',
      );
      const done = await eventually(async () => {
        const last = (await lastDone(fixture.bus).get(lastDoneKey('defrag', 'test')))?.value;
        return last?.taskId === id && last;
      });
      expect(done).toMatchObject({ ok: true, summary: { members: [{ outcome: id }] } });
    }
  });
});
