import {
  clusterKey,
  clusterSpecs,
  ensureEventStream,
  readEvents,
  streamFacts,
  type Bus,
  type EventRead,
} from '@etcd-ops/bus';
import { eventually, faultProxy, findBinary, missingBinary, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { beforeEach, expect, test } from 'vitest';
import { expectSameRows, rowsOf } from '../testing/same-rows.ts';
import { burst, CLUSTER, headOf, put, WatcherFixture, type Watcher } from '../testing/watcher-fixture.ts';

const MIB = 2 ** 20;
/** One MiB of this is for buffers, so only one cluster at a time can read a backlog. */
const SMALL_MEMORY = { memoryBytes: 5 * MIB };
const TWINS = ['twin-1', 'twin-2', 'twin-3', 'twin-4', 'twin-5'];

beforeEach((context) => {
  for (const name of ['etcd', 'nats-server'] as const) {
    if (findBinary(name) === undefined) context.skip(missingBinary(name));
  }
});

async function addTwins({ bus, spec }: WatcherFixture, endpoint: string, bytesMax: number): Promise<void> {
  for (const name of TWINS) {
    await ensureEventStream(bus, name, { bytesMax });
    await clusterSpecs(bus).create(clusterKey(name), { ...spec, name, endpoints: [endpoint] });
  }
}

async function capturedRows(bus: Bus, cluster: string): Promise<Map<string, string>> {
  const { firstSequence: from, lastSequence: to } = await streamFacts(bus, cluster);
  const events: EventRead[] = [];
  for await (const event of readEvents(bus, cluster, { from, to })) events.push(event);
  return rowsOf(events, 1);
}

async function untilAllWatch({ service }: Watcher): Promise<void> {
  await eventually(() => service.health().detail === `watching ${TWINS.length + 1} clusters`);
}

test.each([
  ['plain', {}],
  ['segments', { plainRevisionsMax: 10, segmentRevisions: 20 }],
])('backlogs that take turns for memory are captured exactly: %s', async (way, settings) => {
  await using dir = tempDir();
  await using etcd = await startEtcd();
  await using fixture = await WatcherFixture.open(etcd);
  await addTwins(fixture, etcd.endpoint, 64 * MIB);
  await put(etcd, 1);
  {
    await using first = await fixture.startWatcher();
    await untilAllWatch(first);
  }
  await burst(etcd, 100, { valueBytes: 20_000 });
  await burst(etcd, 2, { valueBytes: 1_400_000 });
  await using watcher = await fixture.startWatcher(settings, undefined, SMALL_MEMORY);
  const head = await headOf(etcd);
  await eventually(async () => (await watcher.metric('watcher_captured_revision')) === head * (TWINS.length + 1));
  expect(await watcher.metric('watcher_catch_ups_total', { way })).toBe(TWINS.length + 1);
  await expectSameRows(fixture, etcd.endpoint, { after: 2, timeline: 1, dir: dir.path });
  const rows = await capturedRows(fixture.bus, CLUSTER);
  for (const name of TWINS) expect(await capturedRows(fixture.bus, name)).toEqual(rows);
});

test('clusters with full streams stay within the budget, leave memory to a healthy one, and lose nothing', async () => {
  await using healthy = await startEtcd();
  await using busy = await startEtcd();
  await using proxy = await faultProxy(busy.endpoint);
  await using fixture = await WatcherFixture.open(healthy);
  await addTwins(fixture, proxy.url, 2 * MIB);
  await using watcher = await fixture.startWatcher({}, undefined, { memoryBytes: 20 * MIB });
  await untilAllWatch(watcher);
  // etcd syncs a new watch within 100 ms. Until then it would send the whole burst as one response, which each watch reads in its turn.
  await put(busy, 1);
  await eventually(async () => (await watcher.metric('watcher_captured_revision')) === 1 + 2 * TWINS.length);
  // The five frames in flight alone would exceed the 4 MiB for buffers.
  await burst(busy, 12, { valueBytes: 900_000, writers: 1 });
  const isBlocked = (name: string) => watcher.log.some((line) => line.includes(name) && line.includes('is full'));
  await eventually(() => TWINS.every(isBlocked));

  await burst(healthy, 1, { valueBytes: 1_000_000 });
  await eventually(async () => (await fixture.capturedRevision()) === 2);
  // Without a budget, each of the five watches would have taken all 11 MB.
  expect(proxy.bytesDown).toBeLessThan(35 * MIB);

  for (const name of TWINS) await ensureEventStream(fixture.bus, name, { bytesMax: 64 * MIB });
  await eventually(async () => (await watcher.metric('watcher_captured_revision')) === 2 + 14 * TWINS.length);
  for (const name of TWINS) expect((await capturedRows(fixture.bus, name)).size).toBe(13);
  expect(await watcher.metric('watcher_starts_total', { cause: 'gap' })).toBe(0);
});
