/**
 * Measures how long the changes of quiet clusters take to reach the bucket while their neighbours catch up:
 *
 *     bin/bench backlogs [--clusters 99] [--mebibytes 10] [--rate 2] [--fulls] [--checkout DIR] [--profile DIR]
 *
 * This is the first phase of `bin/chaos compose backlogs` with plain processes, MinIO and encryption. The busy clusters share one etcd.
 * The watcher is stopped until they are behind, and they are still written to while they catch up. Two quiet clusters have an etcd each.
 * A change counts as stored when the uploader has recorded its position, which it does after the upload.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { positionKey, positions, streamFacts } from '@etcd-ops/bus';
import { percentile } from './capture-stage.ts';
import { describeMachine, interruption } from './scale/conditions.ts';
import { VALUE_BYTES, type ObjectWriter } from './scale/object-writer.ts';
import { until } from './scale/process-facts.ts';
import { awaitStored, runOnEach, type RealCluster } from './scale/real-fleet.ts';
import { printConditions, startBucket, startShippedFleet } from './scale/shipped-fleet.ts';

const { values } = parseArgs({
  options: {
    clusters: { type: 'string', default: '99' },
    /** How far each busy cluster is behind. */
    mebibytes: { type: 'string', default: '10' },
    /** Writes per second to each busy cluster during the catch-up. */
    rate: { type: 'string', default: '2' },
    /** Each busy cluster also takes a full snapshot during the catch-up. */
    fulls: { type: 'boolean', default: false },
    /** The writes go on for this long after the catch-up, because tasks may still be queued then. */
    'after-seconds': { type: 'string', default: '10' },
    /** Runs the services of another checkout, for a comparison. */
    checkout: { type: 'string' },
    profile: { type: 'string' },
  },
});
/** The rare writer pauses for longer than the delta period, and its writes fall into different parts of that period. */
const QUIET_PERIODS_MS = [250, 13_000];
const WAIT = { timeoutMs: 900_000, pollMs: 100 };

const signal = interruption();
const busyCount = Number(values.clusters);
await using minio = await startBucket();
await using fleet = await startShippedFleet(minio, {
  etcds: 1 + QUIET_PERIODS_MS.length,
  clusters: busyCount + QUIET_PERIODS_MS.length,
  etcdOf: (cluster) => Math.max(0, cluster - busyCount + 1),
  endpoint: minio.endpoint,
  checkout: values.checkout,
  profile: values.profile,
  signal,
});
const { bus, services } = fleet;
const [busy, quiet] = [fleet.clusters.slice(0, busyCount), fleet.clusters.slice(busyCount)];
const busyWriter = fleet.writers[0]!;

interface Event {
  revision: number;
  atMs: number;
}
/** The positions that the uploader has recorded, by their key. */
const stored = new Map<string, Event[]>(fleet.clusters.map(({ name }) => [positionKey(name), []]));
const storedAtMs = ({ name }: RealCluster, revision: number): number | undefined =>
  stored.get(positionKey(name))!.find((event) => event.revision >= revision)?.atMs;

async function followPositions(stop: AbortSignal): Promise<void> {
  for await (const change of positions(bus).watch({ prefix: 'position.', signal: stop })) {
    if (change.kind !== 'put') continue;
    stored.get(change.entry.key)?.push({ revision: change.entry.value.revision, atMs: performance.now() });
  }
}

async function writeEvery(periodMs: number, writer: ObjectWriter, stop: AbortSignal): Promise<Event[]> {
  const writes: Event[] = [];
  while (!stop.aborted) {
    const pause = delay(periodMs, undefined, { signal: stop }).catch(() => undefined);
    await writer.write();
    writes.push({ revision: writer.revision, atMs: performance.now() });
    await pause;
  }
  return writes;
}

/** Returns when the new watcher first publishes a change of the cluster. It opens only a few clusters at a time. */
async function awaitCapture({ name }: RealCluster): Promise<number> {
  const { lastSequence } = await streamFacts(bus, name);
  const hasGrown = async (): Promise<boolean> => (await streamFacts(bus, name)).lastSequence > lastSequence;
  await until(hasGrown, { ...WAIT, pollMs: 250, message: () => `${name} is not captured`, signal });
  return performance.now();
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
const [stopWriting, stopFollowing] = [new AbortController(), new AbortController()];
using stops = new DisposableStack();
for (const stop of [stopWriting, stopFollowing]) stops.defer(() => stop.abort());
const following = followPositions(stopFollowing.signal);

const [watcher] = services.pids('watcher') as [number];
await services.stopOne(watcher);
const backlog = Math.ceil((Number(values.mebibytes) * 2 ** 20) / VALUE_BYTES);
for (let write = 0; write < backlog; write++) await busyWriter.write();
const behindTo = busyWriter.revision;
console.log(
  `${busyCount} clusters are ${values.mebibytes} MiB behind, and get ${values.rate} writes a second; ${describeMachine()}`,
);
const begunMs = performance.now();
const capturing = Promise.all(quiet.map(awaitCapture));
await services.startAgain(watcher);
const writing = Promise.all([
  ...quiet.map(({ writer }, index) => writeEvery(QUIET_PERIODS_MS[index]!, writer, stopWriting.signal)),
  writeEvery(1_000 / Number(values.rate), busyWriter, stopWriting.signal),
]);
const printEnd = (what: string) => () => console.log(`${what} after ${seconds(performance.now() - begunMs)}`);
const isCaughtUp = (): boolean => busy.every((cluster) => storedAtMs(cluster, behindTo) !== undefined);
await Promise.all([
  until(isCaughtUp, { ...WAIT, message: () => 'The clusters do not catch up', signal }).then(
    printEnd('all backlogs are stored'),
  ),
  values.fulls && runOnEach(fleet, busy, { kind: 'full' }).then(printEnd('all full snapshots are stored')),
]);
await delay(Number(values['after-seconds']) * 1_000, undefined, { signal });
stopWriting.abort();
const writes = await writing;
await awaitStored(fleet);
const isSeen = (): boolean => quiet.every((cluster) => storedAtMs(cluster, cluster.writer.revision) !== undefined);
await until(isSeen, { ...WAIT, message: () => 'A position was not seen', signal });
stopFollowing.abort();
await following;

function describeWaits(cluster: RealCluster, some: readonly Event[]): string {
  const waits = some.map(({ revision, atMs }) => storedAtMs(cluster, revision)! - atMs);
  if (waits.length === 0) return 'no writes';
  waits.sort((left, right) => left - right);
  const [median, p99, max] = [percentile(waits, 0.5), percentile(waits, 0.99), waits.at(-1)!].map(seconds);
  return `median ${median}, p99 ${p99}, at most ${max} (${waits.length} writes)`;
}

for (const [index, capturedMs] of (await capturing).entries()) {
  const [cluster, all] = [quiet[index]!, writes[index]!];
  const later = all.filter(({ atMs }) => atMs >= capturedMs);
  console.log(
    `a write every ${QUIET_PERIODS_MS[index]! / 1_000} s reaches the bucket after: ${describeWaits(cluster, all)}`,
  );
  console.log(
    `  its capture resumed after ${seconds(capturedMs - begunMs)}; since then: ${describeWaits(cluster, later)}`,
  );
}
const used = services
  .readings()
  .map((one) => `${one.name} ${one.cpuSeconds.toFixed(0)} s, ${one.peakMb.toFixed(0)} MB`);
console.log(
  `CPU time and peak RSS since the start: ${used.join('; ')}; NATS ${(await fleet.nats.report()).cpuSeconds.toFixed(0)} s`,
);
await printConditions(fleet);
await services.stop();
console.log(describeMachine());
