/**
 * Measures what an idle fleet costs, NATS included, with this checkout and with another one:
 *
 *     node bench/src/idle-bench.ts --beside ../etcd-ops-0.4 [--clusters 1000] [--seconds 300]
 *
 * Each version runs a fleet like the one in scale.ts, in one `up` process. Both are measured at the same time, so other load on the machine
 * affects them equally, and the same scheduled times fall into both measurements. There are two measurement windows. The first includes the
 * startup work: the permission checks, the first writer records, and one read of each repository. Needs Linux.
 */
import { loadavg } from 'node:os';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SERVICE_NODE_FLAGS } from '@etcd-ops/test-kit';
import { costOf, describeWindow, measureFor } from './scale/measure.ts';
import { ScaleStage } from './scale/stage.ts';

const { values } = parseArgs({
  options: {
    beside: { type: 'string' },
    clusters: { type: 'string', default: '1000' },
    /**
     * The default is the longest period of an idle cluster, at which hashes are recorded from etcd. A shorter window may miss that work.
     */
    seconds: { type: 'string', default: '300' },
  },
});
if (values.beside === undefined) throw new Error('Name another checkout with --beside');

const START_MS_MAX = 480_000;
const POLL_MS = 5_000;
/** The time allowed for a new capture to check the members of its cluster, which it does within ten seconds. */
const SETTLE_MS = 15_000;

const clusters = Number(values.clusters);
const { signal } = new AbortController();
const options = { clusters, real: 0, replicas: 1, counts: { up: 1 }, nodeFlags: SERVICE_NODE_FLAGS, signal };
const begunMs = performance.now();
await using own = await ScaleStage.open(options);
await using old = await ScaleStage.open({ ...options, checkout: resolve(values.beside) });
const fleets = [
  { name: 'this checkout', stage: own },
  { name: values.beside, stage: old },
];

async function start({ name, stage }: (typeof fleets)[number]): Promise<void> {
  await stage.register({ isBackedUp: true });
  for (let watched = 0; watched < clusters;) {
    await delay(POLL_MS);
    ({ watched } = await stage.standIn.ask({}));
    const ms = performance.now() - begunMs;
    console.log(`${name} watches ${watched} clusters after ${(ms / 1_000).toFixed(0)} s`);
    if (ms > START_MS_MAX) throw new Error(`${name} did not start. It needs two cores without other load.`);
  }
}

async function compare(when: string): Promise<void> {
  const windows = await Promise.all(fleets.map(({ stage }) => measureFor(stage, Number(values.seconds))));
  for (const [index, { name }] of fleets.entries()) {
    const window = windows[index]!;
    console.log([`${name}, idle for ${values.seconds} s ${when}:`, ...describeWindow(window, clusters)].join('\n'));
    const { cpu, mb } = costOf(window);
    console.log(`  with NATS: ${cpu.toFixed(2)} cores and ${mb.toFixed(0)} MB on average`);
    const { watched, calls } = window.to.standIn;
    const fulls = calls['Maintenance/Snapshot'] ?? 0;
    if (watched === clusters && fulls <= 1) continue;
    console.log(`  NOT IDLE: ${watched} watches, ${fulls} fulls`);
    process.exitCode = 1;
  }
  const [ownCost, oldCost] = [costOf(windows[0]!), costOf(windows[1]!)];
  console.log(
    `${when}: ratio of CPU ${(ownCost.cpu / oldCost.cpu).toFixed(2)}, of memory ${(ownCost.mb / oldCost.mb).toFixed(2)}; ` +
      `load ${loadavg()[0]!.toFixed(1)}`,
  );
}

await Promise.all(fleets.map(start));
await delay(SETTLE_MS);
await compare('after the start');
await compare('at rest');
for (const { name, stage } of fleets) {
  for (const [text, count] of await stage.services.complaints()) console.log(`${name} warned ${count} times: ${text}`);
}
