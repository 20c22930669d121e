/**
 * Compares the work of three watchers, uploaders or restorers with that of one:
 *
 *     bin/bench instances [--jobs capture,deltas,fulls,restores] [--cores 0.1] [--clusters 12] [--seconds 20] [--rounds 3]
 *
 * Each instance has the same small CPU quota, so that a small machine can show a gain. Two fleets of real etcds run at the same time, so
 * other load affects them equally. They have no scheduler, so the benchmark requests each job. Needs root.
 *
 * The clusters of each fleet share real etcd servers. Values have 3 kB, and the backups are compressed with zstd into a local directory.
 */
import { parseArgs } from 'node:util';
import { describeMachine, interruption } from './scale/conditions.ts';
import { CpuGroups } from './scale/cpu-groups.ts';
import { cpuSecondsOf } from './scale/process-facts.ts';
import { startRealFleet, type RealFleet } from './scale/real-fleet.ts';
import { WORKLOADS, type Workload } from './scale/workloads.ts';
import { median } from './timed-run.ts';

const { values } = parseArgs({
  options: {
    jobs: { type: 'string', default: Object.keys(WORKLOADS).join(',') },
    cores: { type: 'string', default: '0.1' },
    clusters: { type: 'string', default: '12' },
    seconds: { type: 'string', default: '20' },
    rounds: { type: 'string', default: '3' },
  },
});
const GAIN_MIN = 2.5;
const WARM_UP_SECONDS = Math.min(15, Number(values.seconds));
const cores = Number(values.cores);
const signal = interruption();
using groups = new CpuGroups();

function startFleet({ service }: Workload, instances: number): Promise<RealFleet> {
  const counts = { watcher: 1, uploader: 1, restorer: 1, [service]: instances };
  const snapshots = { deltaBytesMax: 2 ** 30 };
  return startRealFleet({ etcds: 2, clusters: Number(values.clusters), counts, snapshots, signal });
}

async function measure(fleet: RealFleet, { service, unit, run }: Workload): Promise<{ rate: number; text: string }> {
  const pids = fleet.services.pids(service);
  for (const pid of pids) groups.limit(pid, cores);
  const [begunMs, before] = [performance.now(), pids.map(cpuSecondsOf)];
  const work = await run(fleet, Number(values.seconds));
  const seconds = (performance.now() - begunMs) / 1_000;
  const used = pids.map((pid, index) => ((100 * (cpuSecondsOf(pid) - before[index]!)) / seconds / cores).toFixed(0));
  for (const pid of pids) groups.limit(pid, undefined);
  const rate = work / seconds;
  return { rate, text: `${rate.toFixed(2)} ${unit}/s for ${seconds.toFixed(0)} s (${used.join(', ')} % of the quota)` };
}

async function compare(job: string, workload: Workload): Promise<void> {
  await using one = await startFleet(workload, 1);
  await using three = await startFleet(workload, 3);
  const inBoth = <Result>(work: (fleet: RealFleet) => Result) => Promise.all([work(one), work(three)]);
  await inBoth((fleet) => workload.prepare?.(fleet, 0));
  // Warm up first. Under the CPU quota, V8 would spend a whole round compiling.
  await inBoth((fleet) => workload.run(fleet, WARM_UP_SECONDS));
  const gains: number[] = [];
  for (let round = 1; round <= Number(values.rounds); round++) {
    await inBoth((fleet) => workload.prepare?.(fleet, round));
    const [single, triple] = await inBoth((fleet) => measure(fleet, workload));
    gains.push(triple.rate / single.rate);
    console.log(`${job}, round ${round}: one ${single.text}; three ${triple.text}; gain ${gains.at(-1)!.toFixed(2)}`);
  }
  const verdict = median(gains) >= GAIN_MIN ? 'met' : 'MISSED';
  console.log(`${job}: median gain ${median(gains).toFixed(2)}, target ${GAIN_MIN}: ${verdict}; ${describeMachine()}`);
  for (const { services } of [one, three]) {
    for (const [text, count] of await services.complaints()) console.log(`  warned ${count} times: ${text}`);
  }
}

console.log(
  `${values.clusters} clusters in each fleet; ${cores} cores for each instance, by cgroups v${groups.version}`,
);
for (const job of values.jobs.split(',')) {
  const workload = WORKLOADS[job];
  if (workload === undefined) {
    throw new Error(`There is no job ${job}: choose from ${Object.keys(WORKLOADS).join(', ')}`);
  }
  await compare(job, workload);
}
