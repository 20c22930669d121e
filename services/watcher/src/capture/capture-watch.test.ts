import { setImmediate } from 'node:timers/promises';
import { ByteSlice, encodeRevisionKey, EtcdOpsError, RevisionDigest } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import type { EtcdMember, WatchEnd, WatchOptions, WatchSink } from '@etcd-ops/etcd-client';
import { createLogger, createMetrics, systemClock, type Clock, type ServiceContext } from '@etcd-ops/service-kit';
import { describe, expect, it } from 'vitest';
import { beginHistory } from '../resume/begin-history.ts';
import { CaptureWatch } from './capture-watch.ts';
import { MemoryBudget } from './memory-budget.ts';
import { PauseDetector } from './pause-detector.ts';
import { resumeCapture } from '../resume/resume-capture.ts';
import type { LeaseTracker } from '../leases/lease-tracker.ts';
import { createCaptureMetrics } from '../metrics.ts';
import type { SessionTools, WatchInSegments } from '../resume/session-tools.ts';
import { watcherSettings } from '../settings.ts';

const L = 7;
const HEAD = 10;
const valueOf = (main: number): Buffer => Buffer.from(`row ${main}`);

function digestOf(main: number): string {
  const digest = new RevisionDigest();
  digest.update(encodeRevisionKey(main, 0, false), valueOf(main));
  return digest.hex();
}

/** Returns a fake member that delivers events as etcd does: one row per revision, from the requested start to its current revision. */
function memberOf({ busy = Promise.resolve(), compactedAt = 0 }: { busy?: Promise<void>; compactedAt?: number } = {}) {
  const started: number[] = [];
  const watch = ({ startRevision, sink }: WatchOptions) => {
    started.push(startRevision);
    void busy.then(() => deliver(startRevision, sink));
    return { closed: new Promise<WatchEnd>(() => undefined), cancel() {}, pause() {}, resume() {} };
  };
  const head = { clusterId: 7n, memberId: 1n, revision: HEAD, raftTerm: 1n };
  const member = {
    watch,
    watchSegments: watch,
    linearizableRead: () => Promise.resolve(head),
    status: () => Promise.resolve({ raftIndex: 5n, dbInUseBytes: 1_000, version: '3.5.16' }),
    readAt: (revision: number) => Promise.resolve(revision < compactedAt ? 'compacted' : 'ok'),
  } as unknown as EtcdMember;
  return { member, started };
}

async function deliver(from: number, sink: WatchSink): Promise<void> {
  await setImmediate();
  sink.created(HEAD, 7n, 1n);
  for (let main = from; main <= HEAD; main++) {
    sink.row(main, false, ByteSlice.of(valueOf(main)), 0n);
    sink.batch(true, main);
  }
}

function openWatch(
  member: EtcdMember,
  { anchor, recorded, segments }: { anchor: number; recorded: string | null; segments?: WatchInSegments | undefined },
  memory = { needsFragments: false },
): CaptureWatch {
  const limits = { segmentRevisions: 1_000, segmentsMax: 4, bytesMax: 1_000_000, tailRevisions: 1_000 };
  return new CaptureWatch({
    member,
    anchor,
    recorded,
    memory,
    stalledMsMax: 10_000,
    ...(segments === undefined ? {} : { segments: { headRevision: segments.headRevision, limits } }),
    budget: new MemoryBudget({ limitBytes: undefined, clusterCount: () => 1 }),
    limits: { frameBytesTarget: 1_000, gatheredBytesMax: 100_000 },
    leases: { tombstone() {}, observe() {} } as unknown as LeaseTracker,
    now: Date.now,
    onPressure: () => undefined,
    signal: new AbortController().signal,
  });
}

describe('a watch begins at the last captured revision itself, not after it', () => {
  it.each([
    ['plain', undefined],
    ['in segments', { headRevision: HEAD, segmentsMax: 4 }],
  ])('%s: its rows are compared, and the later ones are collected', async (_, segments) => {
    const { member, started } = memberOf();
    const watch = openWatch(member, { anchor: L, recorded: digestOf(L), segments });
    expect(started).toEqual([L]);
    expect(await watch.overlap.settled).toBe('same');
    expect(watch.overlap.seen).toEqual({ digest: digestOf(L), rowCount: 1 });
    expect(watch.gatherer.take()).toMatchObject({ first: L + 1, last: HEAD });
    expect(watch.assembler.hole).toBeUndefined();
  });

  it('of a cluster that was restored without our knowledge: other rows are detected', async () => {
    const watch = openWatch(memberOf().member, { anchor: L, recorded: digestOf(L + 1) });
    expect(await watch.overlap.settled).toBe('other');
  });
});

it('a revision that arrives in fragments is neither compared nor collected before its last one', async () => {
  const whole = new RevisionDigest();
  for (const sub of [0, 1]) whole.update(encodeRevisionKey(L, sub, false), valueOf(L));
  const { member } = memberOf({ busy: new Promise(() => undefined) });
  const watch = openWatch(member, { anchor: L, recorded: whole.hex() });
  const completed: number[] = [];
  watch.created(HEAD);
  for (const main of [L, L + 1]) {
    for (const isLast of [false, true]) {
      watch.row(main, false, ByteSlice.of(valueOf(main)), 0n);
      watch.batch(isLast, main);
      completed.push(watch.assembler.lastCompleted);
    }
  }
  expect(completed).toEqual([L, L, L, L + 1]);
  expect(await watch.overlap.settled).toBe('same');
});

describe('etcd is asked for fragments', () => {
  const segments = { headRevision: HEAD, segmentsMax: 4 };

  /** Opens one watch for each text, which etcd ends with that text, and a last one that is served. */
  async function watchAfter(...failures: string[]) {
    const asked: boolean[] = [];
    const memory = { needsFragments: false };
    const watch = ({ startRevision, fragment = false, sink }: WatchOptions) => {
      const message = failures[asked.push(fragment) - 1];
      const { promise: closed, resolve } = Promise.withResolvers<WatchEnd>();
      if (message === undefined) void deliver(startRevision, sink);
      else resolve({ kind: 'error', error: new EtcdOpsError('LIMIT_EXCEEDED', { message }) });
      return { closed, cancel: () => resolve({ kind: 'aborted' }) };
    };
    const member = { watch, watchSegments: watch } as unknown as EtcdMember;
    const open = () => openWatch(member, { anchor: L, recorded: digestOf(L), segments }, memory);
    for (const _ of failures) await open().closed;
    const served = open();
    await served.overlap.settled;
    return { asked, served, memory };
  }

  it('only until the response that it refused to send has arrived', async () => {
    const { asked, served, memory } = await watchAfter(
      'trying to send message larger than max (2200000000 vs. 2147483647)',
    );
    expect(asked).toEqual([false, true]);
    await served.closed;
    expect(served.givenUp).toBe('fragments');
    expect(served.gatherer.take()).toMatchObject({ first: L + 1 });
    expect(memory.needsFragments).toBe(false);
  });

  it('not after a limit of this side', async () => {
    const { asked, served } = await watchAfter('a message of 70000000 bytes is larger than max (67108864)');
    expect(asked).toEqual([false, false]);
    expect(served.givenUp).toBeUndefined();
  });
});

function toolsOf(member: EtcdMember, clock: Clock = systemClock): SessionTools {
  const telemetry = {
    cluster: 'c',
    logger: createLogger({ level: 'silent', name: 'test' }),
    metrics: createCaptureMetrics(createMetrics('test')),
  };
  const memory = {
    compareRaftIndex: () => 'unknown',
    rememberRaftIndex() {},
    forgetRaftIndexes() {},
    pauses: new PauseDetector(),
  };
  return {
    member,
    telemetry,
    memory,
    settings: watcherSettings.parse({ anchorWaitMs: 100, anchorWaitMsMax: 5_000 }),
    context: { clock } as ServiceContext,
    writer: { publish: () => Promise.resolve({ sequence: 1 }) },
    takeHead: () => undefined,
    scheduleFull: () => undefined,
    openWatch: (anchor: number, recorded: string | null, segments?: WatchInSegments) =>
      openWatch(member, { anchor, recorded, segments }),
    signal: new AbortController().signal,
  } as unknown as SessionTools;
}

describe('opening a watch', () => {
  it('continues at L, and finds the rows that were recorded for it', async () => {
    const { member, started } = memberOf();
    const resume = { timeline: 1, newestTimeline: 1, clusterId: 7n, revision: L, source: 'stream' } as const;
    const open = await resumeCapture({ ...resume, digest: digestOf(L) }, toolsOf(member));
    expect(started).toEqual([L]);
    expect(open).toMatchObject({ point: { revision: L, digest: digestOf(L), digestRows: 1 } });
    expect(await resumeCapture({ ...resume, digest: digestOf(L + 1) }, toolsOf(member))).toMatchObject({
      cause: 'fork',
    });
  });

  it('waits for a slow etcd, and does not mistake its silence for a gap where L was compacted', async () => {
    const { promise: busy, resolve: answer } = Promise.withResolvers<void>();
    const { member } = memberOf({ busy, compactedAt: L });
    const clock = new ManualClock();
    const resume = { timeline: 1, newestTimeline: 1, clusterId: 7n, revision: L, source: 'stream' } as const;
    const opening = resumeCapture({ ...resume, digest: digestOf(L) }, toolsOf(member, clock));
    await clock.advance(1_000);
    answer();
    expect(await opening).toMatchObject({ point: { revision: L, digest: digestOf(L) } });
  });

  it('begins a history at the head, and records its rows', async () => {
    const { member, started } = memberOf();
    const open = await beginHistory({ cause: 'first', timeline: 1 }, toolsOf(member));
    expect(started).toEqual([HEAD]);
    expect(open.point).toMatchObject({ revision: HEAD, digest: digestOf(HEAD), digestRows: 1 });
  });
});
