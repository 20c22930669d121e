import { dispatchTask, eventsStream, positionKey, positions, streamFacts } from '@etcd-ops/bus';
import { planRestore, readInventory, restorableRanges } from '@etcd-ops/core';
import { eventually, findBinary, missingBinary, NATS_VERSIONS, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { CLUSTER, compact, headOf, put, WatcherFixture } from '../testing/watcher-fixture.ts';

/** A frame for each revision, so that a few of them can be taken out; and a check of what is durable whenever a delta was cut. */
const SETTINGS = { frameBytesTarget: 1, durabilityCheckMs: 200 };
const WAIT = { intervalMs: 200 };

describe.each(NATS_VERSIONS)('messages lost in the middle of the stream (nats-server %s)', (natsVersion) => {
  const need = (ctx: { skip: (reason: string) => void }): void => {
    if (findBinary('etcd') === undefined) ctx.skip(missingBinary('etcd'));
    if (findBinary('nats-server', natsVersion) === undefined) ctx.skip(missingBinary('nats-server', natsVersion));
  };

  const durable = async (fixture: WatcherFixture) =>
    (await positions(fixture.bus).get(positionKey(CLUSTER)))?.value.revision ?? 0;

  async function askForDelta(fixture: WatcherFixture): Promise<void> {
    const { lastSequence: cutSequence } = await streamFacts(fixture.bus, CLUSTER);
    const createdAt = new Date().toISOString();
    const common = { version: 1, kind: 'delta', cluster: CLUSTER, pool: 'any', cause: 'flush' } as const;
    await dispatchTask(fixture.bus, { ...common, id: randomUUID(), cutSequence, createdAt });
  }

  /** Asks for deltas until the repository holds all that the cluster has. */
  async function becomesDurable(fixture: WatcherFixture, etcd: TestEtcd): Promise<void> {
    const head = await headOf(etcd);
    await eventually(async () => {
      await askForDelta(fixture);
      const { revision } = planRestore(
        await readInventory(fixture.store, CLUSTER),
        { kind: 'latest' },
        { allowOlder: true },
      );
      return revision >= head && (await durable(fixture)) >= head;
    }, WAIT);
  }

  /** Captures, makes some of it durable, captures on, and takes messages out of the middle of the rest. */
  async function lose(
    fixture: WatcherFixture,
    etcd: TestEtcd,
    { isCompacted = false } = {},
  ): Promise<{ reached: number }> {
    await put(etcd, 5);
    await becomesDurable(fixture, etcd);
    const reached = await headOf(etcd);
    await put(etcd, 12, 'more');
    const head = await headOf(etcd);
    await eventually(async () => (await fixture.capturedRevision()) >= head, WAIT);
    // Before the loss: a delta task that is still running can make the watcher notice it at once.
    if (isCompacted) await compact(etcd, head);
    const jsm = await fixture.bus.jsm();
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    for (let sequence = lastSequence - 8; sequence <= lastSequence - 4; sequence++) {
      await jsm.streams.deleteMessage(eventsStream(CLUSTER), sequence, true);
    }
    return { reached };
  }

  it('are captured again while the watcher is running, and everything becomes restorable', async (ctx) => {
    need(ctx);
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd, { natsVersion });
    await using _uploader = await fixture.spawnUploader();
    await using watcher = await fixture.startWatcher(SETTINGS);
    await watcher.watching();
    await lose(fixture, etcd);
    await becomesDurable(fixture, etcd);
    await put(etcd, 3, 'after');
    await becomesDurable(fixture, etcd);
    const inventory = await readInventory(fixture.store, CLUSTER);
    expect(restorableRanges(inventory)).toHaveLength(1);
    const { deltas } = inventory.timelines[0]!;
    deltas.reduce((previous, delta) => (expect(delta.first).toBe(previous.last + 1), delta));
    expect(await watcher.metric('watcher_starts_total', { cause: 'gap' })).toBe(0);
    // It is trimmed behind the record of what is durable.
    await eventually(async () => (await streamFacts(fixture.bus, CLUSTER)).messages <= 1, WAIT);
  });

  it('are captured again when only the first part of the oldest one is lost', async (ctx) => {
    need(ctx);
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd, { natsVersion });
    await using _uploader = await fixture.spawnUploader();
    await using watcher = await fixture.startWatcher(SETTINGS);
    await watcher.watching();
    await put(etcd, 5);
    await becomesDurable(fixture, etcd);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    // Key and value both contain this prefix, so the row exceeds the 1 MiB of one message.
    await put(etcd, 1, 'x'.repeat(600_000));
    await put(etcd, 3, 'after');
    const head = await headOf(etcd);
    await eventually(async () => (await fixture.capturedRevision()) >= head, WAIT);
    await (await fixture.bus.jsm()).streams.purge(eventsStream(CLUSTER), { seq: lastSequence + 2 });
    await becomesDurable(fixture, etcd);
    expect(await watcher.metric('watcher_starts_total', { cause: 'gap' })).toBe(0);
  });

  it('are captured again by the next watcher', async (ctx) => {
    need(ctx);
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd, { natsVersion });
    await using _uploader = await fixture.spawnUploader();
    {
      await using watcher = await fixture.startWatcher(SETTINGS);
      await watcher.watching();
      await lose(fixture, etcd);
    }
    await using watcher = await fixture.startWatcher({ ...SETTINGS, durabilityCheckMs: 600_000 });
    await watcher.watching();
    await becomesDurable(fixture, etcd);
    const { deltas } = (await readInventory(fixture.store, CLUSTER)).timelines[0]!;
    deltas.reduce((previous, delta) => (expect(delta.first).toBe(previous.last + 1), delta));
  });

  it('are recorded as a gap, with a new full after it, when etcd has compacted them', async (ctx) => {
    need(ctx);
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd, { natsVersion });
    await using _uploader = await fixture.spawnUploader();
    await using watcher = await fixture.startWatcher(SETTINGS);
    await watcher.watching();
    const { reached } = await lose(fixture, etcd, { isCompacted: true });
    const head = await headOf(etcd);
    await becomesDurable(fixture, etcd);
    expect(await watcher.metric('watcher_starts_total', { cause: 'gap' })).toBe(1);
    await eventually(async () => {
      const { fulls } = (await readInventory(fixture.store, CLUSTER)).timelines[0]!;
      return fulls.some(({ revision, manifest }) => revision >= head && manifest.compactRevision >= head);
    }, WAIT);
    await put(etcd, 3, 'after');
    await becomesDurable(fixture, etcd);
    const ranges = restorableRanges(await readInventory(fixture.store, CLUSTER));
    expect(ranges[0]!.to).toBeGreaterThanOrEqual(reached);
    expect(ranges.at(-1)!.to).toBe(await headOf(etcd));
  });
});
