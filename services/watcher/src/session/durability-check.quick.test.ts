import {
  connectBus,
  ensureEventStream,
  ensureTopology,
  EventWriter,
  lastDone,
  lastDoneKey,
  positionKey,
  positions,
  trimEvents,
  type Bus,
} from '@etcd-ops/bus';
import { RowBlockBuilder } from '@etcd-ops/core';
import { createLogger, systemClock } from '@etcd-ops/service-kit';
import { PATIENT, natsOrSkip, NATS_VERSIONS } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { CaptureWatch } from '../capture/capture-watch.ts';
import { DurabilityCheck } from './durability-check.ts';
import type { FramePublisher } from '../capture/frame-publisher.ts';
import type { CaptureMetrics } from '../metrics.ts';
import { TtlBacklog } from '../leases/ttl-backlog.ts';

const CLUSTER = 'prod';
const FIRST = 5;
const LAST = 9;

test('messages that an uploader stores and trims during the check are no gap', async (context) => {
  await using server = await natsOrSkip(context, NATS_VERSIONS[0]);
  await using bus = await connectBus({ url: server.url, name: 'test', ...PATIENT });
  await ensureTopology(bus);
  await ensureEventStream(bus, CLUSTER, { bytesMax: 2 ** 20 });
  await capture(bus);
  const record = async (revision: number): Promise<void> => {
    const at = { version: 1, timeline: 1, revision, digest: null, sequence: revision - FIRST + 2 } as const;
    await positions(bus).put(positionKey(CLUSTER), { ...at, updatedAt: new Date().toISOString() });
  };
  const cut = async (taskId: string, finishedAt: string): Promise<void> => {
    const done = { version: 1, taskId, finishedAt, ok: true, summary: {} } as const;
    await lastDone(bus).put(lastDoneKey('delta', CLUSTER), done);
  };
  await record(FIRST);
  await cut('one', '2026-11-20T06:00:00.000Z');

  // Between the check's reads of the position and of the stream.
  let hasTrimmed = false;
  const trimFirst = async (): Promise<unknown> => {
    if (!hasTrimmed) {
      hasTrimmed = true;
      await record(LAST);
      await trimEvents(bus, CLUSTER, LAST - FIRST + 2);
    }
    return await bus.jsm();
  };
  const overtaken = new Proxy(bus, {
    get(target, name) {
      const value: unknown = name === 'jsm' ? trimFirst : Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  const { promise: verdict, resolve } = Promise.withResolvers<string>();
  let sleeps = 0;
  const sleep = async (_ms: number, signal?: AbortSignal): Promise<void> => {
    sleeps++;
    if (sleeps === 2) await cut('two', '2026-11-20T06:00:10.000Z');
    if (sleeps < 3) return;
    resolve('it looks on');
    await systemClock.sleep(60_000, signal);
  };
  const logger = createLogger({ level: 'fatal', name: 'test' });
  const check = new DurabilityCheck({
    context: { bus: overtaken, clock: { ...systemClock, now: () => systemClock.now(), sleep } },
    telemetry: { cluster: CLUSTER, logger, metrics: {} as CaptureMetrics },
    watch: { giveUp: resolve } as unknown as CaptureWatch,
    publisher: { point: { timeline: 1, revision: LAST } } as FramePublisher,
    writer: { usable: true, lastSequence: LAST - FIRST + 2 },
    ttls: new TtlBacklog(),
    periodMs: 1,
  });
  expect(await verdict).toBe('it looks on');
  await check.stop();
  expect(hasTrimmed).toBe(true);
});

test.for(['any', 'its newest'])(
  'a quiet capture ends when NATS has come back without %s message',
  async (lost, context) => {
    await using server = await natsOrSkip(context, NATS_VERSIONS[0]);
    await using bus = await connectBus({ url: server.url, name: 'test', ...PATIENT });
    await ensureTopology(bus);
    await ensureEventStream(bus, CLUSTER, { bytesMax: 2 ** 20 });
    if (lost === 'its newest') await capture(bus);
    const { promise: verdict, resolve } = Promise.withResolvers<string>();
    let sleeps = 0;
    const sleep = async (ms: number, signal?: AbortSignal): Promise<void> => {
      if (++sleeps === 3) resolve('it looks on');
      await systemClock.sleep(ms, signal);
    };
    const check = new DurabilityCheck({
      context: { bus, clock: { ...systemClock, now: () => systemClock.now(), sleep } },
      telemetry: {
        cluster: CLUSTER,
        logger: createLogger({ level: 'fatal', name: 'test' }),
        metrics: {} as CaptureMetrics,
      },
      watch: { giveUp: resolve } as unknown as CaptureWatch,
      publisher: { point: { timeline: 1, revision: LAST } } as FramePublisher,
      writer: { usable: false, lastSequence: 7 },
      ttls: new TtlBacklog(),
      periodMs: 1,
    });
    expect(await verdict).toBe('hole');
    await check.stop();
  },
);

/** Publishes one message per revision. */
async function capture(bus: Bus): Promise<void> {
  const { writer } = await EventWriter.open(bus, CLUSTER);
  const common = { timeline: 1, clusterId: 7n, digest: null, observedMs: 1_000 } as const;
  await writer.publish({ ...common, kind: 'start', cause: 'first', revision: FIRST - 1 });
  for (let revision = FIRST; revision <= LAST; revision++) {
    const rows = new RowBlockBuilder();
    rows.append(revision, 0, false, Buffer.from('row'));
    const range = { first: revision, last: revision, rowBlock: rows.take(), leases: [], digestRows: 0 };
    await writer.publish({ ...common, kind: 'rows', ...range });
  }
}
