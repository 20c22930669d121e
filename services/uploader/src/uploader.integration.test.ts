import {
  connectBus,
  dispatchTask,
  ensureEventStream,
  EventWriter,
  positionKey,
  positions,
  readEvents,
  removeEventStream,
  streamFacts,
  type Bus,
} from '@etcd-ops/bus';
import {
  decodeDelta,
  Identities,
  DeltaEncoder,
  listProofs,
  parseObjectKey,
  planRestore,
  readInventory,
  readStoredLeases,
  readRecipients,
  RowBlock,
  RowBlockBuilder,
  STORED_PLAIN,
  type DeltaKeyFacts,
  type ObjectStore,
} from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { eventually, HARD_LOAD_FLAGS, hardLoad, PATIENT, startEtcd } from '@etcd-ops/test-kit';
import { writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { cutDeltas } from './delta-cutter.ts';
import { runDeltaTask } from './delta-task.ts';
import { createUploaderMetrics } from './metrics.ts';
import { CLUSTER, deltaTask, EVENT_BYTES, need, proxy, versions, UploaderFixture } from './testing/uploader-fixture.ts';
import { fullTask, runFull, spooledFiles, worldParts } from './testing/run-full.ts';
import { liveHash, restoredHash } from './testing/restored-hash.ts';
import { writeEvents, writeLease } from './testing/write-events.ts';

/** Its key is used only by these tests. */
const RECIPIENT = 'age1dkz87g2keu3rt4lnx2aga9yjsh7dj7vzqyzczvu074a790d49d5se3pvla';
const IDENTITY = 'AGE-SECRET-KEY-1SW7C7HYVELFGJEAFVT4MY24KY9A3XW8H335CACSF4W5WK3K6502QZ0KWRN';

/** Returns the deltas that an uploader creates from the stream without interruptions. */
async function expectedDeltas(fixture: UploaderFixture): Promise<Map<string, string>> {
  const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
  const events = readEvents(fixture.bus, CLUSTER, { from: 1, to: lastSequence });
  const deltas = new Map<string, string>();
  for await (const step of cutDeltas({
    cluster: CLUSTER,
    from: undefined,
    events,
    deltaObjectBytesMax: 3_000,
    onUnanchored: () => undefined,
  })) {
    if (step.kind === 'delta') deltas.set(step.key, step.delta.bytes.toString('base64'));
  }
  return deltas;
}

describe('delta tasks', () => {
  it('create the same objects when killed between any two steps', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 20);
    const expected = await expectedDeltas(fixture);
    expect(expected.size).toBeGreaterThan(5);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    const crash = (): never => {
      throw new Error('crash');
    };
    const { store, bus } = fixture;
    const beforePut = proxy<ObjectStore>(store, { put: () => Promise.reject(new Error('crash')) });
    const afterPut = proxy<ObjectStore>(store, { put: (...args) => store.put(...args).then(crash) });
    const beforeTrim = proxy<Bus>(bus, { slowJsm: () => Promise.reject(new Error('crash')) });
    const metrics = createUploaderMetrics(fixture.context.metrics);
    const afterTrim = { ...metrics, durableRevision: { ...metrics.durableRevision, set: crash } };
    // Each uploader crashes at its given place in the first object or start that it processes; then the next one continues.
    for (const overrides of [{ store: beforePut }, { store: afterPut }, { bus: beforeTrim }, { metrics: afterTrim }]) {
      for (let round = 0; round < 2; round++) {
        await expect(runDeltaTask(deltaTask(lastSequence), fixture.taskOptions(overrides))).rejects.toThrow('crash');
      }
    }
    const outcome = await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions());
    expect(outcome).toMatchObject({ changed: true, summary: { revision: 30 } });
    expect(await fixture.deltas()).toEqual(expected);
    expect(await streamFacts(bus, CLUSTER)).toMatchObject({ messages: 1, lastSequence });
    expect((await positions(bus).get(positionKey(CLUSTER)))?.value).toMatchObject({
      timeline: 1,
      revision: 30,
      sequence: lastSequence,
    });
    // Running the task again changes nothing.
    expect(await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions())).toMatchObject({ changed: false });
    expect(await fixture.deltas()).toEqual(expected);
  });

  it('of two uploaders create one set of objects', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await using other = await connectBus({ url: fixture.nats.url, name: 'other', ...PATIENT });
    await writeEvents(fixture.bus, 25);
    const expected = await expectedDeltas(fixture);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    const task = deltaTask(lastSequence);
    const outcomes = await Promise.all([
      runDeltaTask(task, fixture.taskOptions()),
      runDeltaTask(task, fixture.taskOptions({ bus: other })),
    ]);
    expect(outcomes.some(({ changed }) => changed)).toBe(true);
    expect(await fixture.deltas()).toEqual(expected);
  });

  it('fail when an object with other rows exists', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 1);
    const [key] = [...(await expectedDeltas(fixture)).keys()];
    await runDeltaTask(deltaTask(1), fixture.taskOptions());
    const other = new DeltaEncoder({ clusterId: 7n, timeline: 1, epoch: '00'.repeat(16) });
    const builder = new RowBlockBuilder();
    builder.append(11, 0, false, Buffer.from('somebody else'));
    other.addRows(RowBlock.parse(builder.take()));
    other.addTime(11, 1_011);
    const { bytes } = other.finish();
    await fixture.store.put(key!, bytes);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    await expect(runDeltaTask(deltaTask(lastSequence), fixture.taskOptions())).rejects.toMatchObject({
      code: 'STORE_EXISTS',
    });
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value.revision).toBe(10);
    expect([...(await fixture.deltas()).values()]).toEqual([bytes.toString('base64')]);
  });

  it('are not blocked by an unreadable object: it stays, and the delta is stored beside it', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 10);
    const expected = await expectedDeltas(fixture);
    const keys = [...expected.keys()];
    // The position is known: only then is nothing read from the repository first.
    await runDeltaTask(deltaTask(1), fixture.taskOptions());
    const damaged = Buffer.from(expected.get(keys[0]!)!, 'base64');
    damaged[damaged.length >> 1]! ^= 1;
    await fixture.store.put(keys[0]!, damaged);
    await fixture.store.put(keys[1]!, Buffer.from('foreign'));
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    const outcome = await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions());
    expect(outcome).toMatchObject({ changed: true, summary: { revision: 20, objects: expected.size } });
    const found = await fixture.deltas();
    expect(found.size).toBe(expected.size + 2);
    expect(found.get(keys[0]!)).toBe(damaged.toString('base64'));
    expect(found.get(keys[1]!)).toBe(Buffer.from('foreign').toString('base64'));
    const { timelines } = await readInventory(fixture.store, CLUSTER);
    for (const key of keys.slice(0, 2)) {
      const { first, last, lastObservedMs } = parseObjectKey(key) as DeltaKeyFacts;
      const beside = timelines[0]!.deltas.find((delta) => delta.first === first && delta.key !== key)!;
      expect(beside).toMatchObject({ last, lastObservedMs: lastObservedMs + 1 });
      const { facts, rowBlocks } = await decodeDelta(Buffer.from(found.get(beside.key)!, 'base64'));
      expect(facts).toMatchObject({ firstRevision: first, lastRevision: last, lastObservedMs: lastObservedMs + 1 });
      const own = await decodeDelta(Buffer.from(expected.get(key)!, 'base64'));
      expect(Buffer.concat(rowBlocks.map(({ bytes }) => bytes))).toEqual(
        Buffer.concat(own.rowBlocks.map(({ bytes }) => bytes)),
      );
    }
  });

  it.for(['none', 'age'] as const)(
    'of an uploader that crashed before its position do not block an idle cluster when more leases are learned (encryption: %s)',
    async (encryption, ctx) => {
      need(ctx, 'nats-server');
      await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
      const packing =
        encryption === 'none'
          ? STORED_PLAIN
          : { codec: 'none' as const, recipients: await readRecipients({ recipients: [RECIPIENT] }) };
      await writeEvents(fixture.bus, 2);
      const before = await streamFacts(fixture.bus, CLUSTER);
      const dying = proxy<ObjectStore>(fixture.store, {
        put: async (key, ...rest) => {
          const outcome = await fixture.store.put(key, ...rest);
          if (parseObjectKey(key)?.kind === 'delta') throw new Error('crash');
          return outcome;
        },
      });
      await expect(
        runDeltaTask(deltaTask(before.lastSequence), fixture.taskOptions({ packing, store: dying })),
      ).rejects.toThrow('crash');
      const [[key, object]] = [...(await fixture.deltas())] as [[string, string]];
      await writeLease(fixture.bus, 77n);
      const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
      expect(lastSequence).toBe(before.lastSequence + 1);
      await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions({ packing }));
      expect(await fixture.deltas()).toEqual(new Map([[key, object]]));
      const { revision, sequence } = (await positions(fixture.bus).get(positionKey(CLUSTER)))!.value;
      // Lease records learned meanwhile are stored in their own object.
      expect({ revision, sequence }).toEqual({ revision: 12, sequence: lastSequence });
      const [timeline] = (await readInventory(fixture.store, CLUSTER)).timelines;
      expect(timeline?.leases).toMatchObject([{ revision: 12 }]);
      await writeFile(fixture.dir.file('identity'), IDENTITY);
      const identities = await Identities.fromFiles([fixture.dir.file('identity')]);
      const { records } = await readStoredLeases(fixture.store, timeline!.leases![0]!, { identities });
      expect(records).toMatchObject([{ id: 77n, grantedTtlSeconds: 60 }]);
    },
  );

  it('continue when the stream was lost and its sequences start again', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 20);
    await runDeltaTask(deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence), fixture.taskOptions());
    await removeEventStream(fixture.bus, CLUSTER);
    await ensureEventStream(fixture.bus, CLUSTER, { bytesMax: EVENT_BYTES });
    // The watcher continues at the recorded position, and repeats some events.
    await writeEvents(fixture.bus, 5, 29);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    expect(lastSequence).toBeLessThan(20);
    await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions());
    const [timeline] = (await readInventory(fixture.store, CLUSTER)).timelines;
    expect(timeline!.deltas[0]!.first).toBe(11);
    expect(timeline!.deltas.at(-1)!.last).toBe(33);
    timeline!.deltas.reduce((previous, delta) => (expect(delta.first).toBe(previous.last + 1), delta));
  });
});

describe('a position that was lost', () => {
  it('is recovered from the repository: events that were stored and trimmed after it are no gap', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 10);
    await runDeltaTask(deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence), fixture.taskOptions());
    const old = (await positions(fixture.bus).get(positionKey(CLUSTER)))!;
    await writeEvents(fixture.bus, 10, 21);
    await runDeltaTask(deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence), fixture.taskOptions());
    // Possible after a power failure of the server: the stream is trimmed, but the newest position is lost.
    await positions(fixture.bus).put(positionKey(CLUSTER), old.value);
    await writeEvents(fixture.bus, 5, 31);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions());
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 35 });
    const [timeline] = (await readInventory(fixture.store, CLUSTER)).timelines;
    timeline!.deltas.reduce((previous, delta) => (expect(delta.first).toBe(previous.last + 1), delta));
    expect(timeline!.deltas.at(-1)!.last).toBe(35);
  });

  it('before it was recorded makes a later task store the same rows again, with those that came since', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    const cut = async (store: ObjectStore) =>
      await runDeltaTask(
        deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence),
        fixture.taskOptions({ store }),
      );
    await writeEvents(fixture.bus, 1);
    await cut(fixture.store);
    await writeEvents(fixture.bus, 1, 12);
    const unrecorded = proxy<ObjectStore>(fixture.store, {
      put: (...args) => fixture.store.put(...args).then(() => Promise.reject(new Error('given up'))),
    });
    await expect(cut(unrecorded)).rejects.toThrow('given up');
    await writeEvents(fixture.bus, 1, 13);
    await cut(fixture.store);
    const [timeline] = (await readInventory(fixture.store, CLUSTER)).timelines;
    expect(timeline!.deltas.map(({ first, last }) => `${first}-${last}`)).toEqual(['11-11', '12-12', '12-13']);
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 13 });
  });

  it('drops the sequences of a tail that the stream lost', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 5);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions());
    const recorded = (await positions(fixture.bus).get(positionKey(CLUSTER)))!.value;
    await positions(fixture.bus).put(positionKey(CLUSTER), { ...recorded, sequence: lastSequence + 9 });
    await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions());
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({
      revision: recorded.revision,
      sequence: lastSequence,
    });
  });

  it('covers repetitions of a writer after it, so that they are not read again, and lease records once they are stored', async (ctx) => {
    need(ctx, 'nats-server');
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    const cut = async (changed = false) => {
      const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
      expect((await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions())).changed).toBe(changed);
      const { value, revision } = (await positions(fixture.bus).get(positionKey(CLUSTER)))!;
      expect(value.revision).toBe(15);
      return { version: revision, behind: lastSequence - value.sequence };
    };
    await writeEvents(fixture.bus, 5);
    await runDeltaTask(deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence), fixture.taskOptions());
    await writeEvents(fixture.bus, 2, 13);
    const repeated = await cut();
    expect(repeated.behind).toBe(0);
    // Also below the recorded sequence: the new version of the record shows that the messages there were read.
    const again = await cut();
    expect(again.behind).toBe(0);
    expect(again.version).toBeGreaterThan(repeated.version);
    await writeLease(fixture.bus, 78n);
    const learned = await cut(true);
    expect(learned.behind).toBe(0);
    const [timeline] = (await readInventory(fixture.store, CLUSTER)).timelines;
    expect(timeline?.leases).toMatchObject([{ revision: 15 }]);
    const { records } = await readStoredLeases(fixture.store, timeline!.leases![0]!);
    expect(records).toMatchObject([{ id: 78n, source: 'ttl' }]);
    await writeEvents(fixture.bus, 1, 18);
    expect(await cut(), 'behind a hole').toEqual({ version: learned.version, behind: 1 });
  });
});

describe.each(versions.length === 0 ? ['none'] : versions)('uploader on etcd %s', (version) => {
  it('stores fulls and deltas under a hard load that restore to the state of the cluster', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version, extraFlags: HARD_LOAD_FLAGS });
    await etcd.etcdctl('put', 'first', 'value');
    await using fixture = await UploaderFixture.open(etcd.endpoints, { snapshots: { deltaBytesMax: 400_000 } });
    await using _uploader = await fixture.startUploader();
    let watcher = await fixture.spawnWatcher();
    const load = (seed: number) =>
      hardLoad({
        endpoints: etcd.endpoints,
        seed,
        operations: 200,
        valueBytesMax: 100_000,
        txnOpsMax: 2_000,
        without: ['compact'],
      });
    try {
      await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]?.fulls.length === 1);
      await load(1);
      const loading = load(2);
      // The task of the first full may still be running.
      await eventually(async () => (await dispatchTask(fixture.bus, fullTask())) === 'accepted');
      await loading;
      await watcher.kill();
      const while_away = load(3);
      watcher = await fixture.spawnWatcher();
      await while_away;
      const witness = await liveHash(etcd);
      await eventually(async () => (await fixture.capturedRevision()) >= witness.revision);
      await fixture.flush(witness.revision);
      // Between its file and its manifest, the second full would count as incomplete.
      await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]!.fulls.length >= 2);
      const inventory = await readInventory(fixture.store, CLUSTER);
      expect(inventory).toMatchObject({ foreign: [], incomplete: [], damaged: [] });
      expect(inventory.timelines).toHaveLength(1);
      // Cuts by size happened without a request.
      expect(inventory.timelines[0]!.deltas.length).toBeGreaterThan(1);
      expect(await restoredHash(fixture, witness)).toBe(witness.hash);
      // A full after all of them is compared with the deltas, row for row; the previous full may still be running.
      await eventually(async () => (await dispatchTask(fixture.bus, fullTask())) === 'accepted');
      const edges = async () => await listProofs(fixture.store, CLUSTER);
      await eventually(async () => (await edges()).some(({ revision }) => revision >= witness.revision));
      expect((await edges()).map(({ proof, verdict }) => `${proof} ${verdict}`)).toContain('edge ok');
      expect((await edges()).every(({ verdict }) => verdict === 'ok')).toBe(true);
      await eventually(async () => (await spooledFiles(fixture)).length === 0);
    } finally {
      await watcher.kill();
    }
  });

  it('stores deltas while a full is running', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const reached = Promise.withResolvers<void>();
    const gate = Promise.withResolvers<void>();
    const { store } = fixture;
    const putFile: ObjectStore['putFile'] = async (...args) => {
      reached.resolve();
      await gate.promise;
      await store.putFile(...args);
    };
    const slow = proxy<ObjectStore>(store, { putFile });
    await using _uploader = await fixture.startUploader({}, { openStore: () => Promise.resolve(slow) });
    const watcher = await fixture.spawnWatcher();
    try {
      await reached.promise;
      for (let index = 0; index < 3; index++) await etcd.etcdctl('put', `a${index}`, 'x');
      await eventually(async () => (await fixture.capturedRevision()) === 4);
      await fixture.flush(4);
      const [during] = (await readInventory(store, CLUSTER)).timelines;
      expect([during!.fulls.length, during!.deltas.at(-1)!.last]).toEqual([0, 4]);
      gate.resolve();
      await eventually(async () => (await readInventory(store, CLUSTER)).timelines[0]!.fulls.length === 1);
      const witness = await liveHash(etcd);
      expect(await restoredHash(fixture, witness)).toBe(witness.hash);
    } finally {
      gate.resolve();
      await watcher.kill();
    }
  });

  it('a crash leaves a full without its manifest, which does not count', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const { store } = fixture;
    const put: ObjectStore['put'] = (key, ...rest) =>
      key.endsWith('.db.json') ? Promise.reject(new Error('crash')) : store.put(key, ...rest);
    await expect(
      runFull({ ...worldParts(fixture), store: proxy<ObjectStore>(store, { put }) }, cluster),
    ).rejects.toThrow('crash');
    expect(await readInventory(store, CLUSTER)).toMatchObject({
      incomplete: [{ missing: 'manifest' }],
      timelines: [{ fulls: [] }],
    });
    await runFull(worldParts(fixture), cluster);
    const inventory = await readInventory(store, CLUSTER);
    expect(inventory.timelines[0]!.fulls).toHaveLength(1);
    expect(planRestore(inventory, { kind: 'latest' }).full.key).toBe(inventory.timelines[0]!.fulls[0]!.key);
    expect(await spooledFiles(fixture)).toEqual([]);
  });

  it('lets a watcher continue from the repository when the bus lost everything', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await using _uploader = await fixture.startUploader();
    let watcher = await fixture.spawnWatcher();
    try {
      await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]?.fulls.length === 1);
      for (let index = 0; index < 10; index++) await etcd.etcdctl('put', `a${index}`, 'x');
      await eventually(async () => (await fixture.capturedRevision()) === 11);
      await fixture.flush(11);
      await watcher.kill();
      await removeEventStream(fixture.bus, CLUSTER);
      await ensureEventStream(fixture.bus, CLUSTER, { bytesMax: EVENT_BYTES });
      await positions(fixture.bus).delete(positionKey(CLUSTER));
      for (let index = 0; index < 10; index++) await etcd.etcdctl('put', `b${index}`, 'x');
      watcher = await fixture.spawnWatcher();
      await eventually(async () => (await fixture.capturedRevision()) === 21);
      await fixture.flush(21);
      const witness = await liveHash(etcd);
      const inventory = await readInventory(fixture.store, CLUSTER);
      expect(inventory.timelines).toHaveLength(1);
      expect(inventory.timelines[0]!.fulls).toHaveLength(1);
      expect(await restoredHash(fixture, witness)).toBe(witness.hash);
    } finally {
      await watcher.kill();
    }
  });

  it('refuses a full of a cluster that does not contain the captured events', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x');
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const { clusterId } = cluster;
    const start = { kind: 'start', timeline: 1, cause: 'first', clusterId, observedMs: 1_000 } as const;
    const attempt = (signal = new AbortController().signal) => runFull(fixture, cluster, signal);
    // Different rows for a known revision, an unknown revision, another cluster.
    for (const event of [
      { ...start, revision: 4, digest: 'ab'.repeat(32) },
      { ...start, timeline: 2, revision: 40, digest: null },
      { ...start, timeline: 3, revision: 4, digest: null, clusterId: clusterId + 1n },
    ]) {
      await writer.publish(event);
      await expect(attempt()).rejects.toMatchObject({ code: 'CLUSTER_FORKED' });
      expect(await fixture.keys()).toEqual([]);
    }
    await writer.publish({ ...start, timeline: 4, revision: 4, digest: null });
    await expect(attempt(AbortSignal.abort())).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(await fixture.keys()).toEqual([]);
    await attempt();
    expect(await fixture.keys()).toHaveLength(3);
  });

  it('refuses a full that lacks durable events, even when the stream lost its tail', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x');
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const { clusterId } = cluster;
    const start = { kind: 'start', timeline: 1, cause: 'first', digest: null, clusterId, observedMs: 1_000 } as const;
    await writer.publish({ ...start, revision: 4 });
    const updatedAt = new Date().toISOString();
    const position = { version: 1, timeline: 1, revision: 40, digest: null, sequence: 9, updatedAt } as const;
    await positions(fixture.bus).put(positionKey(CLUSTER), position);
    await expect(runFull(fixture, cluster)).rejects.toMatchObject({ code: 'CLUSTER_FORKED' });
  });

  it('records how a timeline began even when its full came before its first delta, and never a later beginning', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x');
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const { clusterId } = cluster;
    const start = { kind: 'start', timeline: 1, digest: null, clusterId } as const;
    const recorded = async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]!.record;
    await writer.publish({ ...start, revision: 4, cause: 'first', observedMs: 1_000 });
    await runFull(fixture, cluster);
    expect(await recorded()).toBeUndefined();
    await runDeltaTask(deltaTask(1), fixture.taskOptions());
    const began = { startedAtRevision: 4, startedAt: new Date(1_000).toISOString() };
    expect(await recorded()).toMatchObject(began);
    // Without that record, a later start of the same timeline must not count as its beginning: no earlier time would be found in it.
    await fixture.store.delete([`${CLUSTER}/t00000001/timeline.json`]);
    const gap = { ...start, revision: 40, cause: 'gap', after: 6, compacted: 30, observedMs: 90_000 } as const;
    const { sequence } = await writer.publish(gap);
    await runDeltaTask(deltaTask(sequence), fixture.taskOptions());
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 40 });
    expect((await recorded()) ?? began).toMatchObject(began);
  });

  it('creates deltas of captured events even when a full was faster than the first of them', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const watcher = await fixture.spawnWatcher();
    await eventually(async () => (await fixture.capturedRevision()) >= 1);
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x');
    await eventually(async () => (await fixture.capturedRevision()) >= 6);
    await watcher.stop();
    await runFull(fixture, cluster);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions());
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 6 });
    const deltas = async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]!.deltas;
    expect((await deltas()).map(({ first, last }) => [first, last])).toEqual([[2, 6]]);
    // A full is ahead of the deltas, and the bus lost their position: the events after them are still cut.
    await positions(fixture.bus).delete(positionKey(CLUSTER));
    const again = await fixture.spawnWatcher();
    for (let index = 0; index < 3; index++) await etcd.etcdctl('put', `b${index}`, 'x');
    await eventually(async () => (await fixture.capturedRevision()) >= 9);
    await again.stop();
    await runFull(fixture, cluster);
    await runDeltaTask(deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence), fixture.taskOptions());
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 9 });
    expect((await deltas()).at(-1)).toMatchObject({ first: 7, last: 9 });
  });

  it('begins a new timeline itself when a cluster without a watcher forks', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using before = await startEtcd({ version });
    for (let index = 0; index < 5; index++) await before.etcdctl('put', `a${index}`, 'x');
    await using fixture = await UploaderFixture.open(before.endpoints, { snapshots: { deltaPeriodMs: 0 } });
    await using cluster = await EtcdCluster.connect({ endpoints: before.endpoints });
    await runFull(fixture, cluster);
    await using after = await startEtcd({ version });
    await after.etcdctl('put', 'b', 'y');
    await using fork = await EtcdCluster.connect({ endpoints: after.endpoints });
    for (let count = 0; count < 2; count++) await runFull(fixture, fork);
    const { timelines } = await readInventory(fixture.store, CLUSTER);
    expect(timelines.map(({ timeline, fulls }) => [timeline, fulls.map(({ revision }) => revision)])).toEqual([
      [1, [6]],
      [2, [2, 2]],
    ]);
    expect(timelines[1]!.record).toMatchObject({ cause: 'fork', previousTimeline: 1, previousRevision: 6 });
  });

  it.for(['gzip', 'zlib', 'zstd'] as const)('stores a full with %s that restores', async (codec, ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x'.repeat(1_000));
    await using fixture = await UploaderFixture.open(etcd.endpoints, { snapshots: { codec } });
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    await runFull(fixture, cluster);
    const witness = await liveHash(etcd);
    const [full] = (await readInventory(fixture.store, CLUSTER)).timelines[0]!.fulls;
    expect(full!.bytes).toBeLessThan(full!.manifest.plainBytes);
    expect(await restoredHash(fixture, witness)).toBe(witness.hash);
  });
});
