/**
 * Compares the CPU time of watcher, NATS and uploader with that of the etcd that they back up:
 *
 *     bin/bench cost [--rate 300] [--seconds 30] [--runs 5] [--burst 10] [--profile DIR]
 *
 * A run lasts until its last write is in the store. The first one includes the time in which V8 compiles the services. Needs root.
 *
 * etcd needs less CPU when it can sync more writes together, so the ratio depends on `--burst`, the number of writes in each burst.
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { describeMachine, interruption } from './scale/conditions.ts';
import { CpuGroups } from './scale/cpu-groups.ts';
import { cpuSecondsOf } from './scale/process-facts.ts';
import { awaitStored, startRealFleet, type RealFleet } from './scale/real-fleet.ts';
import { median } from './timed-run.ts';

const { values } = parseArgs({
  options: {
    rate: { type: 'string', default: '300' },
    seconds: { type: 'string', default: '30' },
    runs: { type: 'string', default: '5' },
    /** The number of writes that are sent together. etcd syncs them together, which saves much CPU and so makes our share look larger. */
    burst: { type: 'string', default: '10' },
    /** A folder in which the services write CPU profiles. Profiling increases the measured costs. */
    profile: { type: 'string' },
  },
});
const load = { perSecond: Number(values.rate), seconds: Number(values.seconds), burst: Number(values.burst) };
const PARTS = ['etcd', 'watcher', 'NATS', 'uploader'] as const;
type CpuSeconds = Record<(typeof PARTS)[number], number>;

async function readCpu({ etcds, services, nats }: RealFleet): Promise<CpuSeconds> {
  return {
    etcd: cpuSecondsOf(etcds[0]!.pid),
    watcher: services.cpuSeconds('watcher'),
    NATS: (await nats.report()).cpuSeconds,
    uploader: services.cpuSeconds('uploader'),
  };
}

async function measure(): Promise<void> {
  const ratios: number[] = [];
  for (let run = 1; run <= Number(values.runs); run++) {
    const [begunMs, before] = [performance.now(), await readCpu(fleet)];
    await fleet.writers[0]!.writeSteadily(load, fleet.signal);
    await awaitStored(fleet);
    const after = await readCpu(fleet);
    const used = (part: keyof CpuSeconds): number => after[part] - before[part];
    ratios.push((used('watcher') + used('NATS') + used('uploader')) / used('etcd'));
    const parts = PARTS.map((part) => `${part} ${used(part).toFixed(2)} s`).join(', ');
    const seconds = ((performance.now() - begunMs) / 1_000).toFixed(0);
    console.log(`run ${run} in ${seconds} s: ${parts}; ratio ${ratios.at(-1)!.toFixed(2)}`);
  }
  const peaks = fleet.services.readings().map((one) => `${one.name} ${one.peakMb.toFixed(0)} MB`);
  console.log(`median ratio ${median(ratios).toFixed(2)}; peak RSS: ${peaks.join(', ')}`);
  await fleet.services.stop();
}

using _priority = new CpuGroups();
const counts = { watcher: 1, uploader: 1, scheduler: 1 };
const options = { etcds: 1, clusters: 1, counts, fsync: true, signal: interruption() };
const nodeFlags = values.profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${resolve(values.profile)}`];
await using fleet = await startRealFleet({ ...options, nodeFlags });
console.log(
  `${values.rate} writes a second for ${values.seconds} s; etcd ${fleet.etcds[0]!.version}, NATS ${fleet.nats.version}`,
);
await measure();
console.log(describeMachine());
