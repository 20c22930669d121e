/**
 * Shows whether the resource usage of a daemon levels off, in an accelerated run in which one minute represents one day:
 *
 *     bin/bench life [--minutes 60] [--writes 5]
 *
 * Each minute has a full snapshot, a test restore, a merge, a compaction and a retention run that keeps seven full snapshots. The last
 * third of the run is compared with the second third, because the bucket is still filling during the first. Exits with code 1 if a value
 * that has no limit is still growing. A run of less than three minutes makes no such comparison.
 */
import { randomBytes } from 'node:crypto';
import { readdir, stat, writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { connectToDaemon, readConnectionFile } from '@etcd-ops/bus';
import { eventually, findBinary, spawnGuarded, startEtcd, tempDir } from '@etcd-ops/local-servers';
import { oldestAndNewestNats, SERVICE_NODE_FLAGS, serviceEnvironment } from '@etcd-ops/test-kit';
import { bundledProgram } from './bundle.ts';
import { cpuSecondsOf, memoryOf, openFilesOf, sum } from './scale/process-facts.ts';

const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '60' }, writes: { type: 'string', default: '5' } },
});
const MINUTE_MS = 60_000;
const KEYS = 200;
/** Growth from one third to the next that still counts as level. Steady growth from zero gives 1.67. */
const LEVEL_RATIO_MAX = 1.15;
/** These values grow with the task history, but only up to the limits of the NATS streams. The benchmark prints those limits. */
const LIMITED = ['NATS kB', 'NATS RSS MB'];

await using dir = tempDir('etcd-ops-life-');
await using etcd = await startEtcd({ extraFlags: ['--auto-compaction-retention', '1m'] });
await using running = new AsyncDisposableStack();
const [stateDir, bucket, file] = [dir.file('state'), dir.file('bucket'), dir.file('clusters.yaml')];
const cluster = {
  name: 'prod',
  endpoints: etcd.endpoints,
  store: { provider: 'Local', bucket },
  snapshots: { schedule: '* * * * *', codec: 'zstd', deltaPeriodMs: 5_000 },
  proof: { schedule: '10 * * * * *', witnessPeriodMs: MINUTE_MS },
  merging: { periodMs: MINUTE_MS, windowsMs: [MINUTE_MS], settleMs: 10_000 },
  retention: { policy: 'LimitBased', maxBackups: 7, gcPeriodMs: 20_000, graceMs: 10_000 },
};
await writeFile(file, JSON.stringify({ stateDir, http: '127.0.0.1:0', clusters: [cluster] }));
const daemon = await spawnGuarded(
  process.execPath,
  [...SERVICE_NODE_FLAGS, await bundledProgram(), 'up', '--config', file],
  {
    env: {
      ...serviceEnvironment(),
      XDG_STATE_HOME: dir.file('register'),
      ETCD_OPS_NATS_SERVER: findBinary('nats-server', oldestAndNewestNats()[1]),
      ETCD_OPS_PROOF_ETCD: 'none',
      ETCD_OPS_LOG_LEVEL: 'warn',
    },
  },
);
running.defer(() => daemon.stop(30_000));
const bus = running.use(await eventually(() => connectToDaemon(stateDir, 'life')));
await eventually(() => readdir(join(bucket, cluster.name)), { timeoutMs: MINUTE_MS });
let written = 0;
const writer = setInterval(() => void write().catch(() => undefined), 1_000 / Number(values.writes));
running.defer(() => clearInterval(writer));

/** One write in eleven is a deletion. */
async function write(): Promise<void> {
  const key = btoa(`/life/${++written % KEYS}`);
  const [call, body] =
    written % 11 === 0 ? ['deleterange', { key }] : ['put', { key, value: randomBytes(200).toString('base64') }];
  await (await fetch(`${etcd.endpoint}/v3/kv/${call}`, { method: 'POST', body: JSON.stringify(body) })).text();
}

/** Returns the sizes of the files in a folder. Files may be created and deleted while it runs. */
async function sizesIn(folder: string): Promise<number[]> {
  const names = await eventually(() => readdir(folder, { recursive: true }));
  const found = await Promise.all(names.map((name) => stat(join(folder, name)).catch(() => undefined)));
  return found.flatMap((one) => (one?.isFile() === true ? [one.size] : []));
}

async function sample(): Promise<Record<string, number>> {
  const server = await readConnectionFile(stateDir);
  if (server === undefined) throw new Error(`The daemon or its NATS has ended:\n${daemon.log()}`);
  const objects = await sizesIn(bucket);
  return {
    'RSS MB': memoryOf(daemon.pid).rssMb,
    'open files': openFilesOf(daemon.pid),
    'spool files': (await sizesIn(join(stateDir, 'spool'))).length,
    objects: objects.length,
    'bucket kB': sum(objects) / 1_000,
    'NATS RSS MB': memoryOf(server.pid).rssMb,
    'NATS files': openFilesOf(server.pid),
    'NATS kB': sum(await sizesIn(join(stateDir, 'nats'))) / 1_000,
  };
}

const row = (cells: readonly (string | number)[]): string => cells.map((cell) => String(cell).padStart(12)).join('');
console.log(`${values.minutes} minutes, ${values.writes} writes a second, nats-server ${bus.nc.info?.version}`);
const samples: Record<string, number>[] = [];
while (samples.length < Number(values.minutes)) {
  // At second 52, when the work of the minute is done.
  await delay(1_000 + MINUTE_MS - ((Date.now() + 9_000) % MINUTE_MS));
  const one = await sample();
  if (samples.push(one) === 1) console.log(row(['minute', ...Object.keys(one)]));
  console.log(row([samples.length, ...Object.values(one).map(Math.round)]));
}
const third = Math.floor(samples.length / 3);
for (const name of third === 0 ? [] : Object.keys(samples[0]!)) {
  const median = (part: typeof samples): number => part.map((one) => one[name]!).toSorted((a, b) => a - b)[third >> 1]!;
  const [before, after] = [median(samples.slice(-2 * third, -third)), median(samples.slice(-third))];
  const isLevel = after <= before * LEVEL_RATIO_MAX;
  console.log(
    `${name}: ${before.toFixed(0)} in the second third, ${after.toFixed(0)} in the last: ${isLevel ? 'level' : 'grows'}`,
  );
  if (!isLevel && !LIMITED.includes(name)) process.exitCode = 1;
}
for (const name of await readdir(join(bucket, cluster.name), { withFileTypes: true })) {
  if (name.isDirectory()) {
    console.log(`${name.name}/: ${(await sizesIn(join(name.parentPath, name.name))).length} objects`);
  }
}
for await (const { config, state } of (await bus.jsm()).streams.list()) {
  console.log(`${config.name}: ${state.messages} messages, ${state.bytes} of at most ${config.max_bytes} bytes`);
}
console.log(
  `${cpuSecondsOf(daemon.pid).toFixed(0)} s of CPU; load ${loadavg()[2]!.toFixed(1)}; warnings:\n${daemon.log()}`,
);
