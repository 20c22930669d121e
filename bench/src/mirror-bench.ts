/**
 * Compares how `etcd-ops mirror` and `etcdctl make-mirror` follow a cluster: the CPU time of the process, the time from a put at the source
 * until the target has it, and what the writers at the source notice.
 *
 *     bin/bench mirror [--rates 1000,2500,5000] [--seconds 15] [--rounds 3]
 *
 * They take turns with the same load, each with an empty target. The daemon that backs the source up always runs, and is not counted.
 * The target and its mirror stand for another host: they get only the CPU time that the source and its client leave.
 */
import { readdirSync } from 'node:fs';
import { constants, cpus, loadavg, setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { EtcdKeys, type Watch } from '@etcd-ops/etcd-client';
import { findBinary, spawnGuarded, startEtcd, tempDir, type LocalEtcd } from '@etcd-ops/local-servers';
import { bundledProgram } from './bundle.ts';
import { cpuSecondsOf, percentile, until } from './capture-stage.ts';
import { MirrorLoad } from './mirror-load.ts';
import { median } from './timed-run.ts';

const { values } = parseArgs({
  options: {
    rates: { type: 'string', default: '1000,2500,5000' },
    seconds: { type: 'string', default: '15' },
    rounds: { type: 'string', default: '3' },
  },
});
const seconds = Number(values.seconds);
const KEYS = 10_000;
/** The unmeasured warm-up time, in which the programs compile their code. */
const WARM_UP_MS = 1_000;
const START_MS_MAX = 120_000;
/** A mirror that needs longer after the load has ended fails the run. */
const DRAIN_MS_MAX = 60_000;

interface Followed {
  /** CPU time for each put, in microseconds. */
  cpuUs: number;
  p50: number;
  p99: number;
  /** The time from the last put until the target has received it. */
  drainMs: number;
  sourceP99: number;
  /** CPU time of the source's etcd for each put, in microseconds. */
  sourceCpuUs: number;
  /** CPU time of both etcds and the load, in cores. */
  othersCores: number;
}

/** Collects the age of the values that arrive at the target, in milliseconds: those of every tenth key, if sent from `fromMs` on. */
function watchArrivals(keys: EtcdKeys, startRevision: number, fromMs: number): { watch: Watch; ages: number[] } {
  const ages: number[] = [];
  const row = (_main: number, _isDeletion: boolean, value: { view(): Buffer }): void => {
    const sent = /(\d{13}) v/.exec(value.view().toString('latin1'))?.[1];
    if (Number(sent) >= fromMs) ages.push(Date.now() - Number(sent));
  };
  const range = { key: Buffer.from('load/0'), rangeEnd: Buffer.from('load/1') };
  const sink = { created: () => {}, batch: () => {}, progress: () => {}, row };
  return { ages, watch: keys.watch({ startRevision, range, sink }) };
}

/** Linux keeps a priority for each thread; new threads inherit it. */
function lowerPriority(pid: number): void {
  for (const thread of readdirSync(`/proc/${pid}/task`)) setPriority(Number(thread), constants.priority.PRIORITY_LOW);
}

async function follow(
  putsPerSecond: number,
  source: LocalEtcd,
  start?: (target: string) => ReturnType<typeof spawnGuarded>,
): Promise<Followed> {
  await using target = await startEtcd({ fsync: true });
  using keys = new EtcdKeys({ endpoints: target.endpoints });
  const mirror = await start?.(target.endpoint);
  const arrived = async (probe: string): Promise<boolean> =>
    mirror === undefined || (await keys.read([Buffer.from('probe')]))[0]?.value.toString() === probe;
  const begin = String(Date.now());
  try {
    await source.etcdctl('put', 'probe', begin);
    await until(
      () => arrived(begin),
      START_MS_MAX,
      () => `nothing is copied: ${mirror?.log()}`,
    );
    for (const { pid } of mirror === undefined ? [target] : [target, mirror]) lowerPriority(pid);
    const { revision } = await keys.readTogether([Buffer.from('probe')]);
    const { watch, ages } = watchArrivals(keys, revision + 1, Date.now() + WARM_UP_MS);
    const cpu = (): number => (mirror === undefined ? 0 : cpuSecondsOf(mirror.pid));
    const others = (): number =>
      cpuSecondsOf(source.pid) +
      cpuSecondsOf(target.pid) +
      process.cpuUsage().user / 1e6 +
      process.cpuUsage().system / 1e6;
    const before = { cpu: cpu(), source: cpuSecondsOf(source.pid), others: others() };
    const load = new MirrorLoad({ endpoint: source.endpoint, putsPerSecond, keys: KEYS });
    await sleep(WARM_UP_MS);
    const warming = load.report();
    await sleep(seconds * 1_000);
    const othersCores = (others() - before.others) / (seconds + WARM_UP_MS / 1_000);
    const latencies = await load.end();
    const puts = warming.length + latencies.length;
    const end = String(Date.now());
    await source.etcdctl('put', 'probe', end);
    const ended = performance.now();
    await until(
      () => arrived(end),
      DRAIN_MS_MAX,
      () => `the last put does not arrive: ${mirror?.log()}`,
    );
    const drainMs = performance.now() - ended;
    const cpuUs = ((cpu() - before.cpu) / puts) * 1e6;
    watch.cancel();
    const ascending = (all: number[]): number[] => all.toSorted((left, right) => left - right);
    const [lags, source99] = [ascending(ages), percentile(ascending(latencies), 0.99)];
    return {
      cpuUs,
      p50: percentile(lags, 0.5),
      p99: percentile(lags, 0.99),
      drainMs,
      sourceP99: source99,
      sourceCpuUs: ((cpuSecondsOf(source.pid) - before.source) / puts) * 1e6,
      othersCores,
    };
  } finally {
    await mirror?.kill();
  }
}

const etcdctl = findBinary('etcdctl')!;
const program = await bundledProgram();
const scratch = tempDir();
await using source = await startEtcd({ fsync: true });
console.log(
  `etcd ${source.version}, node ${process.version}, ${cpus().length} x ${cpus()[0]?.model}, ${new Date().toISOString()}`,
);
const repository = ['--bucket', scratch.file('bak'), '--cluster-name', 'bench'];
const backup = [program, 'snapshot', '--endpoints', source.endpoint, ...repository];
const daemon = await spawnGuarded(process.execPath, backup);
const contestants: Record<string, Parameters<typeof follow>[2]> = {
  'no mirror': undefined,
  'etcd-ops mirror': async (target) => {
    const where = ['--to-endpoints', target, '--cache-dir', scratch.file('cache')];
    return await spawnGuarded(process.execPath, [program, 'mirror', ...repository, ...where]);
  },
  'etcd-ops mirror --from-cluster': async (target) => {
    const from = ['--from-cluster', '--endpoints', source.endpoint];
    return await spawnGuarded(process.execPath, [program, 'mirror', ...from, '--to-endpoints', target]);
  },
  'etcdctl make-mirror': async (target) => {
    const env = { ...process.env, ETCDCTL_API: '3' };
    return await spawnGuarded(etcdctl, ['--endpoints', source.endpoint, 'make-mirror', target], { env });
  },
};
try {
  for (const rate of values.rates.split(',').map(Number)) {
    const seen = new Map<string, Followed[]>();
    for (let round = 0; round < Number(values.rounds); round++) {
      for (const [name, start] of Object.entries(contestants)) {
        const one = await follow(rate, source, start);
        say(`${rate} puts/s, round ${round + 1}, ${name}`, [one]);
        seen.set(name, [...(seen.get(name) ?? []), one]);
      }
    }
    for (const [name, all] of seen) say(`${rate} puts/s, MEDIANS, ${name}`, all);
  }
} finally {
  await daemon.kill();
  await scratch.remove();
}

function say(what: string, all: readonly Followed[]): void {
  const of = (field: keyof Followed, digits = 0): string => median(all.map((one) => one[field])).toFixed(digits);
  console.log(
    `[load ${loadavg()[0]!.toFixed(1)}] ${what}: ${of('cpuUs')} us CPU a put; put to arrival p50 ${of('p50')}, p99 ${of('p99')} ms; ` +
      `last one after ${of('drainMs')} ms; writers' p99 ${of('sourceP99', 1)} ms; source's etcd ${of('sourceCpuUs')} us; etcds and load use ${of('othersCores', 1)} cores`,
  );
}
