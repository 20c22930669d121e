import { ByteSlice, EtcdOpsError, RowBlock } from '@etcd-ops/core';
import type { EventMessage, EventWriter } from '@etcd-ops/bus';
import type { EtcdMember, WatchEnd, WatchOptions, WatchSink } from '@etcd-ops/etcd-client';
import { createLogger, createMetrics, systemClock, type Clock } from '@etcd-ops/service-kit';
import { eventually } from '@etcd-ops/test-kit';
import { describe, expect, it } from 'vitest';
import { MemoryBudget } from './memory-budget.ts';
import { CaptureWatch } from './capture-watch.ts';
import type { DeltaTrigger } from './delta-trigger.ts';
import { FramePublisher } from './frame-publisher.ts';
import { LeaseTracker } from '../leases/lease-tracker.ts';
import { createCaptureMetrics } from '../metrics.ts';

/** Creates a capture from revision 5 on, with a member and a writer that the test controls. */
function fixture(
  options: {
    compacted?: number;
    guardBacklogs?: boolean;
    pauseAcks?: boolean;
    lingerMs?: number;
    busyLingerMs?: number;
    clock?: Clock;
    admit?: () => Promise<void>;
  } = {},
) {
  const closed = Promise.withResolvers<WatchEnd>();
  const asked: number[] = [];
  let sink!: WatchSink;
  const member = {
    watch: (given: WatchOptions) => {
      sink = given.sink;
      return {
        closed: closed.promise,
        pause: () => undefined,
        resume: () => undefined,
        cancel: () => closed.resolve({ kind: 'aborted' }),
      };
    },
    readAt: (revision: number) => {
      asked.push(revision);
      return Promise.resolve(revision < (options.compacted ?? 0) ? 'compacted' : 'ok');
    },
    // The answer arrives later than the row that names the lease.
    async leaseTimeToLive(id: bigint) {
      await eventually(() => published.length > 0);
      return { id, grantedTtlSeconds: 60, ttlSeconds: 50, revision: 9 };
    },
    leases: () => Promise.resolve([]),
  } as unknown as EtcdMember;
  const published: EventMessage[] = [];
  const acks: (() => void)[] = [];
  const writer = {
    async publish(message: EventMessage) {
      published.push(message);
      if (options.pauseAcks === true) await new Promise<void>((resolve) => acks.push(resolve));
      return { sequence: published.length };
    },
  } as unknown as EventWriter;
  const limits = { leaseAsksMax: 4, leaseAsksPerSecondMax: 1_000, leasesKnownMax: 100, leaseListPeriodMs: 1_000 };
  const leases = new LeaseTracker({
    ...limits,
    source: member,
    now: Date.now,
    onRecord: () => watch.gatherer.wake(),
    onError: () => undefined,
  });
  const signal = new AbortController().signal;
  const watch: CaptureWatch = new CaptureWatch({
    member,
    anchor: 5,
    recorded: null,
    budget: new MemoryBudget({ limitBytes: undefined, clusterCount: () => 1 }),
    limits: { frameBytesTarget: 1_000, gatheredBytesMax: 100_000 },
    memory: { needsFragments: false },
    stalledMsMax: 10_000,
    leases,
    now: Date.now,
    onPressure: () => undefined,
    signal,
  });
  const telemetry = {
    cluster: 'c',
    logger: createLogger({ level: 'silent', name: 'test' }),
    metrics: createCaptureMetrics(createMetrics('test')),
  };
  const trigger = { published: () => undefined } as unknown as DeltaTrigger;
  const guardBacklogs = options.guardBacklogs ?? true;
  const { lingerMs = 0, busyLingerMs = 0, clock = systemClock, admit = async () => undefined } = options;
  const publisher = new FramePublisher(
    {
      writer,
      telemetry,
      leases,
      trigger,
      guardBacklogs,
      leaseRecordsPerFrameMax: 10,
      lingerMs,
      busyLingerMs,
      clock,
      admit,
      signal,
    },
    { timeline: 1, clusterId: 7n, revision: 5, digest: null, digestRows: 0 },
  );
  const done = publisher.run(watch);
  const batch = (mains: number[], headerRevision: number, lease = 0n) => {
    for (const main of mains) sink.row(main, false, ByteSlice.of(Buffer.from(`row ${main}`)), lease);
    sink.batch(true, headerRevision);
  };
  return { batch, closed, published, acks, asked, done, watch, publisher };
}

const span = (message: EventMessage | undefined) =>
  message?.kind === 'rows' ? [message.first, message.last] : undefined;

describe('FramePublisher', () => {
  it('keeps one message in flight and collects the next meanwhile', async () => {
    const { batch, published, acks, done, closed } = fixture({ pauseAcks: true });
    batch([5], 5);
    batch([6], 6);
    await eventually(() => published.length === 1);
    for (const main of [7, 8, 9]) batch([main], main);
    expect(published.map(span)).toEqual([[6, 6]]);
    acks[0]!();
    await eventually(() => published.length === 2);
    expect(span(published[1])).toEqual([7, 9]);
    acks[1]!();
    closed.resolve({ kind: 'aborted' });
    expect(await done).toEqual({ kind: 'watch', end: { kind: 'aborted' } });
  });

  it('sends a row after a pause at once, and combines rows in a steady flow', async () => {
    const sleeps: (() => void)[] = [];
    const clock: Clock = { now: Date.now, sleep: () => new Promise((resolve) => sleeps.push(resolve)) };
    const { batch, published, done, closed } = fixture({ lingerMs: 60_000, clock });
    batch([5], 5);
    batch([6], 6);
    await eventually(() => published.length === 1);
    expect(sleeps).toHaveLength(0);
    batch([7], 7);
    await eventually(() => sleeps.length === 1);
    batch([8], 8);
    expect(published).toHaveLength(1);
    sleeps[0]!();
    await eventually(() => published.length === 2);
    expect(published.map(span)).toEqual([
      [6, 6],
      [7, 8],
    ]);
    closed.resolve({ kind: 'aborted' });
    await done;
    expect(sleeps).toHaveLength(1);
  });

  it('sends a burst of 200 frames at once, and a flow that goes on at the longer interval', async () => {
    const sleeps: number[] = [];
    const clock: Clock = { now: Date.now, sleep: (ms) => Promise.resolve(void sleeps.push(ms)) };
    const { batch, published, done, closed } = fixture({ busyLingerMs: 3_600_000, clock });
    batch([5], 5);
    for (let frames = 1; frames <= 210; frames++) {
      batch([5 + frames], 5 + frames);
      while (published.length < frames) await new Promise((resolve) => setImmediate(resolve));
    }
    expect(sleeps.map((ms) => Math.round(ms / 3_600_000))).toEqual(Array.from({ length: 9 }, () => 1));
    closed.resolve({ kind: 'aborted' });
    await done;
  });

  it('publishes every complete revision that arrived before the watch ended', async () => {
    const { batch, published, done, closed, publisher } = fixture();
    batch([5], 5);
    batch([6, 7, 8], 8);
    const error = new EtcdOpsError('ETCD_UNREACHABLE', { message: 'gone' });
    closed.resolve({ kind: 'error', error });
    expect(await done).toEqual({ kind: 'watch', end: { kind: 'error', error } });
    expect(published.map(span)).toEqual([[6, 8]]);
    expect(publisher.point.revision).toBe(8);
  });

  it('checks the revision below each backlog batch, and below no live revision', async () => {
    const { batch, asked, done, closed } = fixture({ compacted: 5 });
    batch([5, 6, 7], 30);
    batch([8, 9], 30);
    batch([10], 30);
    batch([11], 11);
    closed.resolve({ kind: 'aborted' });
    await done;
    // Each is one below the first published revision of the batch.
    expect(asked).toEqual([5, 7, 9]);
  });

  it('publishes nothing from a batch that may lack rows because of a compaction', async () => {
    const { batch, published, done } = fixture({ compacted: 8 });
    batch([5], 5);
    batch([6], 6);
    await eventually(() => published.length === 1);
    batch([8, 9], 30);
    expect(await done).toEqual({ kind: 'overtaken', first: 8 });
    expect(published.map(span)).toEqual([[6, 6]]);
  });

  it('skips the check for versions that are known to send every tombstone', async () => {
    const { batch, asked, published, done, closed } = fixture({ compacted: 8, guardBacklogs: false });
    batch([5, 6, 7, 8], 30);
    closed.resolve({ kind: 'aborted' });
    await done;
    expect(asked).toEqual([]);
    expect(published.map(span)).toEqual([[6, 8]]);
  });

  it('sends lease records even without rows', async () => {
    const { batch, published, done, closed } = fixture();
    batch([5], 5);
    batch([6], 6, -9n);
    await eventually(() => published.length === 2);
    closed.resolve({ kind: 'aborted' });
    await done;
    expect(published[1]).toMatchObject({
      first: 7,
      last: 6,
      leases: [{ id: -9n, grantedTtlSeconds: 60, source: 'ttl' }],
    });
    const rows = published[1]!.kind === 'rows' ? RowBlock.parse(published[1]!.rowBlock) : undefined;
    expect(rows?.rowCount).toBe(0);
  });

  it('stops at a gap, after publishing what came before it', async () => {
    const { batch, published, done } = fixture();
    batch([5], 5);
    batch([6, 8], 9);
    expect(await done).toEqual({ kind: 'hole', hole: { expected: 7, found: 8 } });
    expect(published.map(span)).toEqual([[6, 6]]);
  });
});

it('a writer that is not admitted publishes nothing', async () => {
  const refusal = new EtcdOpsError('REPOSITORY_IN_USE', { message: 'another writer' });
  const { batch, published, done } = fixture({ admit: () => Promise.reject(refusal) });
  batch([6], 6);
  await expect(done).rejects.toBe(refusal);
  expect(published).toEqual([]);
});
