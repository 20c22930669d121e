/**
 * Measures what idle clusters cost with a real etcd, MinIO and encryption: CPU time, memory and requests to the store.
 *
 *     bin/bench idle [--clusters 100] [--settle-seconds 90] [--seconds 600] [--checkout DIR] [--profile DIR]
 *
 * The six services run as separate processes, and are scraped. The clusters share one etcd. The longest period of routine work is 600 s.
 *
 * A run of less than 600 s that includes an inspection of the repositories overstates the reads per day. On a quiet machine, the same work
 * may take more CPU time, because processes wake up more often.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { describeMachine, interruption } from './scale/conditions.ts';
import { cpuSecondsOf, sum } from './scale/process-facts.ts';
import { runOnEach, type ScheduledWork } from './scale/real-fleet.ts';
import { startRequestCounter } from './scale/request-counter.ts';
import { printConditions, startBucket, startShippedFleet } from './scale/shipped-fleet.ts';

const { values } = parseArgs({
  options: {
    clusters: { type: 'string', default: '100' },
    /** The time between the first full snapshots and the measurement, in which the tasks that follow those snapshots end. */
    'settle-seconds': { type: 'string', default: '90' },
    seconds: { type: 'string', default: '600' },
    /** Runs the services of another checkout, for a comparison. */
    checkout: { type: 'string' },
    profile: { type: 'string' },
  },
});
/** Same as in deploy/prometheus. */
const SCRAPE_PERIOD_MS = 15_000;
const DAY_SECONDS = 86_400;
/** These tasks run a few times a day at most, so they are counted separately. */
const SCHEDULED: ScheduledWork[] = [
  { kind: 'full' },
  { kind: 'gc' },
  { kind: 'merge' },
  { kind: 'verify', depth: 'prove', scope: { kind: 'newest' } },
];

const signal = interruption();
const [clusters, seconds] = [Number(values.clusters), Number(values.seconds)];
await using minio = await startBucket();
using counter = await startRequestCounter(minio.endpoint);
const { checkout, profile } = values;
await using fleet = await startShippedFleet(minio, {
  etcds: 1,
  clusters,
  endpoint: counter.endpoint,
  checkout,
  profile,
  signal,
});
const { services, nats, etcds } = fleet;

async function scrapeFor(totalSeconds: number): Promise<void> {
  const endMs = performance.now() + totalSeconds * 1_000;
  while (performance.now() < endMs) {
    await services.scrape();
    await delay(Math.max(0, Math.min(SCRAPE_PERIOD_MS, endMs - performance.now())), undefined, { signal });
  }
}

const sample = async () => ({
  services: services.readings(),
  nats: await nats.report(),
  etcd: cpuSecondsOf(etcds[0]!.pid),
});
const describeRequests = (counts: Map<string, number>, factor: number): string =>
  [...counts]
    .toSorted(([, left], [, right]) => right - left)
    .map(([kind, count]) => `${kind} ${Math.round(count * factor)}`)
    .join(', ') || 'none';

await scrapeFor(Number(values['settle-seconds']));
console.log(`${clusters} idle clusters for ${seconds} s; ${describeMachine()}`);
counter.take();
const from = await sample();
await scrapeFor(seconds);
const to = await sample();
const routine = counter.take();

const parts = [
  ...to.services.map(({ name, pid, cpuSeconds, rssMb }) => {
    const before = from.services.find((reading) => reading.pid === pid)!;
    return { name, cpuSeconds: cpuSeconds - before.cpuSeconds, rssMb };
  }),
  { name: 'NATS', cpuSeconds: to.nats.cpuSeconds - from.nats.cpuSeconds, rssMb: to.nats.rssMb },
];
if (to.services.length < from.services.length) throw new Error('A service has ended');
const total = {
  name: 'together',
  cpuSeconds: sum(parts.map((part) => part.cpuSeconds)),
  rssMb: sum(parts.map((part) => part.rssMb)),
};
for (const { name, cpuSeconds, rssMb } of [...parts, total]) {
  console.log(`  ${name.padEnd(18)} ${(cpuSeconds / seconds).toFixed(3)} cores, RSS ${rssMb.toFixed(0)} MB`);
}
console.log(`  etcd used ${((to.etcd - from.etcd) / seconds).toFixed(3)} cores for all clusters`);
console.log(`  NATS received ${((to.nats.messagesIn - from.nats.messagesIn) / seconds).toFixed(0)} messages a second`);
console.log(
  `routine requests to the store for each cluster and day: ${describeRequests(routine, DAY_SECONDS / seconds / clusters)}`,
);
const [first] = fleet.clusters;
for (const work of SCHEDULED) {
  counter.take();
  await runOnEach(fleet, [first!], work);
  console.log(`requests of one ${work.kind} task: ${describeRequests(counter.take(`${first!.name}/`), 1)}`);
}
await printConditions(fleet);
await services.stop();
console.log(describeMachine());
