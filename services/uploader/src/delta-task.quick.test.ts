import {
  connectBus,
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
  parseObjectKey,
  readInventory,
  readStoredLeases,
  readRecipients,
  RowBlock,
  RowBlockBuilder,
  STORED_PLAIN,
  type DeltaKeyFacts,
  type ObjectStore,
} from '@etcd-ops/core';
import { missingServers, PATIENT, skipFor } from '@etcd-ops/test-kit';
import { writeFile } from 'node:fs/promises';
import { describe, expect, it, vi } from 'vitest';
import { cutDeltas } from './delta-cutter.ts';
import { runDeltaTask } from './delta-task.ts';
import { createUploaderMetrics } from './metrics.ts';
import { CLUSTER, deltaTask, EVENT_BYTES, proxy, UploaderFixture } from './testing/uploader-fixture.ts';
import { writeEvents, writeLease } from './testing/write-events.ts';
import { readPositionFromDeltas } from './trimmed-beyond.ts';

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

describe('delta tasks', skipFor(missingServers()), () => {
  it('create the same objects when killed between any two steps', async () => {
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

  it('log a new history at the first backup, but not when capture resumes in the same timeline', async () => {
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 2);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    const start = { kind: 'start', clusterId: 7n, observedMs: 2_000, digest: null } as const;
    await writer.publish({ ...start, timeline: 1, revision: 20, cause: 'resume' });
    await writer.publish({ ...start, timeline: 2, revision: 30, cause: 'resume' });
    writer.close();
    const options = fixture.taskOptions();
    using info = vi.spyOn(options.logger, 'info');
    const outcome = await runDeltaTask(deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence), options);
    expect(outcome.summary.starts).toHaveLength(3);
    const switches = info.mock.calls.filter(([event]) => event === 'timeline-followed').map(([, fields]) => fields);
    expect(switches).toMatchObject([{ cause: 'first' }, { timeline: 2 }]);
  });

  it('of two uploaders create one set of objects', async () => {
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

  it('fail when an object with other rows exists', async () => {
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

  it('are not blocked by an unreadable object: it stays, and the delta is stored beside it', async () => {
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
    async (encryption) => {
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

  it('continue when the stream was lost and its sequences start again', async () => {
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

describe('a position that was lost', skipFor(missingServers()), () => {
  it('is recovered from the repository: events that were stored and trimmed after it are no gap', async () => {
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

  it('is dated by the newest delta, and not by its recovery', async () => {
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 4);
    await runDeltaTask(deltaTask(5), fixture.taskOptions());
    await positions(fixture.bus).delete(positionKey(CLUSTER));
    await runDeltaTask(deltaTask(5), fixture.taskOptions());
    const recovered = await positions(fixture.bus).get(positionKey(CLUSTER));
    expect(recovered?.value.deltaKey).toBe([...(await fixture.deltas()).keys()].at(-1)!);
  });

  it('is not recovered from deltas behind a gap', async () => {
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await writeEvents(fixture.bus, 4);
    await runDeltaTask(deltaTask(5), fixture.taskOptions({ deltaObjectBytesMax: 1 }));
    await fixture.store.delete([[...(await fixture.deltas()).keys()][2]!]);
    const position = { timeline: 1, revision: 10, digest: null, sequence: 1 };
    expect(await readPositionFromDeltas(fixture.store, CLUSTER, position)).toMatchObject({ timeline: 1, revision: 12 });
  });

  it('before it was recorded makes a later task store the same rows again, with those that came since', async () => {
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

  it('drops the sequences of a tail that the stream lost', async () => {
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

  it('covers repetitions of a writer after it, so that they are not read again, and lease records once they are stored', async () => {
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
