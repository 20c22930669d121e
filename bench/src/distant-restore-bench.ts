/**
 * Backs up a real etcd to a distant MinIO, destroys the etcd, and compares its restore with an AWS CLI download of the full snapshot:
 *
 *     bin/bench distant-restore [--gigabytes 1] [--runs 3] [--latency 80] [--rate 10] [--scratch DIR]
 *
 * `--latency` is the round-trip time in milliseconds, and `--rate` is the MB/s of each connection. The backups are compressed and
 * encrypted. The values are random, so about `--gigabytes` are transferred. The AWS CLI uses its defaults, and neither decrypts nor syncs.
 * Each restore must have the same HashKV as the lost etcd. The compared programs run alternately.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Identities, openStore, readInventory, type FullEntry, type TimelineInventory } from '@etcd-ops/core';
import { findBinary } from '@etcd-ops/local-servers';
import { startMinio } from '@etcd-ops/test-kit';
import { makeData } from './engine-data.ts';
import { LiveEtcd } from './live-etcd.ts';
import { startPacedLink } from './paced-link.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';
import { touchMemory } from './touch-memory.ts';

const { values } = parseArgs({
  options: {
    gigabytes: { type: 'string', default: '1' },
    runs: { type: 'string', default: '3' },
    latency: { type: 'string', default: '80' },
    rate: { type: 'string', default: '10' },
    scratch: { type: 'string', default: tmpdir() },
  },
});
const NAME = 'bench';
const REGION = 'us-east-1';
const BYTES = Number(values.gigabytes) * 1e9;
const VALUE_BYTES = 8_000;
const LATER_WRITES = 100;
const BACKUP_MS_MAX = 30 * 60_000;

const root = join(import.meta.dirname, '..', '..');
const program = join(root, 'bin', 'etcd-ops');
await using cleanup = new AsyncDisposableStack();
const scratch = await mkdtemp(join(values.scratch, 'etcd-ops-bench-'));
cleanup.defer(() => rm(scratch, { recursive: true, force: true }));
const [target, keyFile] = [join(scratch, 'data'), join(scratch, 'key.txt')];
await using minio = await startMinio();
await minio.mc('mb', `minio/${NAME}`);
const limits = { roundTripMs: Number(values.latency), bytesPerSecond: Number(values.rate) * 1e6 };
using link = await startPacedLink(minio.endpoint, limits);
const env = {
  AWS_ACCESS_KEY_ID: minio.root.accessKeyId,
  AWS_SECRET_ACCESS_KEY: minio.root.secretAccessKey,
  AWS_DEFAULT_REGION: REGION,
  AWS_CONFIG_FILE: join(scratch, 'none'),
  AWS_SHARED_CREDENTIALS_FILE: join(scratch, 'none'),
  AWS_EC2_METADATA_DISABLED: 'true',
};

console.log(`node ${process.version}, ${cpus().length} x ${cpus()[0]?.model}, ${new Date().toISOString()}`);
console.log((await timedRun(['aws', '--version'], env)).stdout.trim());
const lost = await backUpAndLose();
console.log(
  `a full of ${lost.full.bytes} B, ${lost.full.manifest.plainBytes} B unpacked; the lost etcd had ${lost.hash}`,
);
const download = [
  'aws',
  's3',
  'cp',
  '--quiet',
  '--endpoint-url',
  link.endpoint,
  `s3://${NAME}/${lost.full.key}`,
  target,
];
await race(`${values.latency} ms away, ${values.rate} MB/s for each connection`, {
  'etcd-ops': () => restore(),
  'aws s3 cp': () => timedRun(download, env),
});

async function backUpAndLose(): Promise<{ full: FullEntry; hash: string }> {
  await using etcd = await startSource();
  const key = await Identities.generate();
  await writeFile(keyFile, key.keyFileText(), { mode: 0o600 });
  const flags = [
    ...['--preset', 'recommended', '--endpoints', etcd.endpoint, '--state-dir', join(scratch, 'state')],
    ...['--encryption-recipients', key.recipients[0]!, '--delta-snapshot-period', '1s', '--log-level', 'error'],
    ...['--defrag-schedule', 'never', '--proof-schedule', 'never', ...storeFlags()],
  ];
  await using running = new AsyncDisposableStack();
  const daemon = spawn(program, ['snapshot', ...flags], { env: { ...process.env, ...env }, stdio: 'inherit' });
  const ended = once(daemon, 'exit');
  running.defer(async () => {
    daemon.kill();
    await ended;
  });
  const location = { bucket: NAME, region: REGION, endpoint: minio.endpoint };
  const store = await openStore({ provider: 'S3', ...location, credentials: { directory: minio.root.directory } });
  running.defer(() => store.close?.());
  const deadlineMs = performance.now() + BACKUP_MS_MAX;
  const stored = async <Found>(find: (timeline: TimelineInventory) => Found | undefined): Promise<Found> => {
    while (daemon.exitCode === null && performance.now() < deadlineMs) {
      const [found] = (await readInventory(store, NAME)).timelines.map(find);
      if (found !== undefined) return found;
      await sleep(1_000);
    }
    throw new Error('The daemon has not stored its backups');
  };
  const full = await stored(({ fulls }) => fulls[0]);
  for (let write = 0; write < LATER_WRITES; write++) await etcd.put();
  await stored(({ deltas }) => deltas.find(({ last }) => last === full.revision + LATER_WRITES));
  return { full, hash: await hashOf(etcd) };
}

async function startSource(): Promise<LiveEtcd> {
  const keys = Math.round(BYTES / VALUE_BYTES);
  const rows = {
    fullRows: keys,
    keys,
    valueBytes: VALUE_BYTES,
    noiseBytes: Math.min(2 ** 27, 2 ** Math.ceil(Math.log2(BYTES))),
  };
  const data = await makeData(scratch, { name: 'source', ...rows, deltas: 0, deltaRows: 0, deltaValueBytes: 0 });
  await timedRun([program, 'restore', '--bucket', data.bucket, '--cluster-name', data.cluster, '--data-dir', target]);
  await rm(data.bucket, { recursive: true });
  return await LiveEtcd.start(target);
}

async function restore(): Promise<TimedRun> {
  const flags = [...storeFlags(), '--identity-file', keyFile, '--data-dir', target];
  const run = await timedRun([program, 'restore', ...flags], env);
  await using etcd = await LiveEtcd.start(target);
  const hash = await hashOf(etcd);
  if (hash !== lost.hash) throw new Error(`The restored etcd has ${hash}`);
  console.log(`  the restored etcd has ${hash}, too`);
  return run;
}

async function hashOf({ endpoint }: LiveEtcd): Promise<string> {
  const etcdctl = findBinary('etcdctl', '3.5')!;
  const flags = ['--endpoints', endpoint, '--command-timeout', '5m', '--write-out', 'json'];
  const { stdout } = await timedRun([etcdctl, 'endpoint', 'hashkv', ...flags]);
  const [{ HashKV }] = JSON.parse(stdout) as [{ HashKV: { hash: number; header: { revision: number } } }];
  return `the hash ${HashKV.hash} at revision ${HashKV.header.revision}`;
}

async function race(title: string, contestants: Record<string, () => Promise<TimedRun>>): Promise<void> {
  console.log(`\n${title}`);
  const all = Object.entries(contestants).map(([name, measure]) => ({ name, measure, runs: [] as TimedRun[] }));
  for (let round = 1; round <= Number(values.runs); round++) {
    for (const { name, measure, runs } of round % 2 === 0 ? all.toReversed() : all) {
      await rm(target, { recursive: true, force: true });
      await timedRun(['sync']);
      await touchMemory(BYTES * 1.25, tmpdir());
      const run = await measure();
      runs.push(run);
      const [wall, cpu] = [run.wallMs, run.cpuMs].map((ms) => (ms / 1_000).toFixed(1));
      const figures = `${wall} s, CPU ${cpu} s, RSS ${run.rssMb.toFixed(0)} MB`;
      console.log(`[load ${loadavg()[0]!.toFixed(1)}] run ${round}, ${name}: ${figures}`);
    }
  }
  const [wall, cpu] = (['wallMs', 'cpuMs'] as const).map((figure) => {
    const [ours, theirs] = all.map(({ runs }) => median(runs.map((run) => run[figure])));
    return (ours! / theirs!).toFixed(2);
  });
  console.log(`${wall} times the wall time and ${cpu} times the CPU of ${all[1]!.name}`);
}

function storeFlags(): string[] {
  return [
    '--bucket',
    `s3://${NAME}`,
    '--cluster-name',
    NAME,
    '--store-endpoint',
    link.endpoint,
    '--store-region',
    REGION,
  ];
}
