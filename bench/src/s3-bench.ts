/**
 * Measures a backup to S3, and the recovery from S3 until the first write, compared with standard tools that do the same:
 *
 *     bin/bench s3 [--gigabytes 2] [--runs 3] [--scratch DIR]
 *
 * The peer of the backup is `etcdctl snapshot save`, then `zstd -1` into `mc pipe`. The peer of the recovery is `mc cat` into `zstd -d`,
 * then `etcdutl snapshot restore`. Contestants take turns. A client writes during the backups, on the same disk.
 * Needs disk space of four times the size of the database.
 *
 * A quarter of each value is incompressible, and the quota is so large that the restore needs no rewrite. Only etcd-ops verifies the
 * snapshot; the peer would need `etcdutl snapshot status` for that. etcd spends over 90 % of the CPU time of its start on indexing rows.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findBinary } from '@etcd-ops/local-servers';
import { startVersitygw } from '@etcd-ops/test-kit';
import { makeData, type Shape } from './engine-data.ts';
import { findBuilt, LiveEtcd } from './live-etcd.ts';
import type { PutLoadOptions } from './put-load.ts';
import { cpuSecondsOf } from './scale/process-facts.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';
import { touchMemory } from './touch-memory.ts';
import { latenciesOf, p99 } from './undelete-beside-writers.ts';

const { values } = parseArgs({
  options: {
    gigabytes: { type: 'string', default: '2' },
    runs: { type: 'string', default: '3' },
    scratch: { type: 'string', default: tmpdir() },
  },
});
const BUCKET = 'bench';
/** Three rows of 1,000 B fill a page of 4 kB, and the branches add a little. */
const FILE_BYTES_PER_ROW = 1_377;
const BYTES = Number(values.gigabytes) * 1e9;
/** A restore leaves out history where the file would nearly fill the quota. That is more work than the plain tools do. */
const QUOTA_BYTES = Math.max(8 * 2 ** 30, Math.round(BYTES * 1.25));
const PUTS_PER_SECOND = 25;
const OURS = 'etcd-ops';
const PEER = 'plain tools';

type Contestant = typeof OURS | typeof PEER;
type Commands = Record<Contestant, string[]>;

const root = join(import.meta.dirname, '..', '..');
const program = join(root, 'bin', 'etcd-ops');
const scratch = await mkdtemp(join(values.scratch, 'etcd-ops-bench-'));
const [saved, dataDir] = [join(scratch, 'saved.db'), join(scratch, 'data')];
const database = join(dataDir, 'member', 'snap', 'db');
await using s3 = await startVersitygw([BUCKET]);
const env = {
  AWS_ACCESS_KEY_ID: s3.accessKeyId,
  AWS_SECRET_ACCESS_KEY: s3.secretAccessKey,
  MC_CONFIG_DIR: join(scratch, 'mc'),
  MC_HOST_s3: s3.endpoint.replace('://', `://${s3.accessKeyId}:${s3.secretAccessKey}@`),
  MC: findBuilt('mc') ?? missing('mc'),
  ETCDCTL: findBinary('etcdctl', '3.5') ?? missing('etcdctl 3.5'),
  ETCDUTL: findBinary('etcdutl', '3.5') ?? missing('etcdutl 3.5'),
  SAVED: saved,
  OBJECT: `s3/${BUCKET}/saved.zst`,
};
const store = [
  ...['--storage-provider', 'S3', '--store-endpoint', s3.endpoint, '--store-region', 'us-east-1'],
  ...['--bucket', BUCKET, '--cluster-name', BUCKET],
];

try {
  console.log(`node ${process.version}, ${cpus().length} x ${cpus()[0]?.model}, ${new Date().toISOString()}`);
  await measureBackups();
  await measureRecoveries();
} finally {
  await rm(scratch, { recursive: true, force: true });
}

async function measureBackups(): Promise<void> {
  await using etcd = await startSource();
  const backup = [program, 'snapshot', '--once', '--endpoints', etcd.endpoint, '--state-dir', join(scratch, 'state')];
  const commands: Commands = {
    [OURS]: [...backup, ...store, '--enable-compression', '--compression-policy', 'zstd'],
    [PEER]: shell(
      `"$ETCDCTL" --endpoints ${etcd.endpoint} snapshot save "$SAVED" && zstd -1 -c "$SAVED" | "$MC" pipe --quiet "$OBJECT" && rm "$SAVED"`,
    ),
  };
  const data: PutLoadOptions = { endpoint: etcd.endpoint, putsPerSecond: PUTS_PER_SECOND };
  const load = fork(join(import.meta.dirname, 'put-load-process.ts'), [JSON.stringify(data)], {
    serialization: 'advanced',
  });
  await race('backup', async (contestant) => {
    await settle();
    await latenciesOf(load);
    const cpuBefore = cpuSecondsOf(etcd.pid);
    const run = await timedRun(commands[contestant], env);
    const cpu = seconds((cpuSecondsOf(etcd.pid) - cpuBefore) * 1_000);
    const latencies = await latenciesOf(load);
    const writers = `p99 ${p99(latencies).toFixed(0)} ms, longest ${Math.max(...latencies).toFixed(0)} ms`;
    console.log(`  ${contestant}: CPU of etcd ${cpu}; writers ${writers}`);
    return run;
  });
  load.disconnect();
  await once(load, 'exit');
}

async function measureRecoveries(): Promise<void> {
  const commands: Commands = {
    [OURS]: [program, 'restore', ...store, '--data-dir', dataDir],
    [PEER]: shell(
      `"$MC" cat "$OBJECT" | zstd -d -q -o "$SAVED" && "$ETCDUTL" snapshot restore "$SAVED" --data-dir '${dataDir}'`,
    ),
  };
  await race('until the first write', async (contestant) => {
    for (const path of [saved, dataDir]) await rm(path, { recursive: true, force: true });
    await settle();
    const run = await timedRun(commands[contestant], env);
    await using etcd = await LiveEtcd.start(dataDir, QUOTA_BYTES);
    const refusal = await etcd.put();
    if (refusal !== undefined) throw new Error(`The cluster restored by ${contestant} refuses writes: ${refusal}`);
    const startMs = performance.now() - etcd.spawnedAtMs;
    const bytes = (await stat(database)).size;
    console.log(
      `  ${contestant}: the restore of ${bytes} B took ${seconds(run.wallMs)}, and the start of etcd ${seconds(startMs)}`,
    );
    return { ...run, wallMs: run.wallMs + startMs };
  });
  // No restore can be faster than writing its file.
  for (let round = 1; round <= Number(values.runs); round++) {
    await rm(saved, { force: true });
    await settle();
    const copy = await timedRun(shell(`cp '${database}' "$SAVED" && sync "$SAVED"`), env);
    console.log(`cp and sync of the restored database, run ${round}: ${seconds(copy.wallMs)}`);
    // Our backup checks every page. The plain tools would need this step for that.
    const check = await timedRun(shell(`"$ETCDUTL" snapshot status "$SAVED"`), env);
    console.log(`etcdutl snapshot status of it, run ${round}: ${seconds(check.wallMs)}, CPU ${seconds(check.cpuMs)}`);
  }
}

/** Lets the machine settle, so that a run is not slowed down by earlier writes, or by memory that the VM has returned to its host. */
async function settle(): Promise<void> {
  await timedRun(['sync']);
  await touchMemory(BYTES * 1.25, tmpdir());
}

async function startSource(): Promise<LiveEtcd> {
  const fullRows = Math.round(BYTES / FILE_BYTES_PER_ROW);
  const shape: Shape = {
    name: 'source',
    fullRows,
    keys: Math.round(fullRows / 3),
    valueBytes: 1_000,
    changingBytes: 250,
    deltas: 0,
    deltaRows: 0,
    deltaValueBytes: 0,
  };
  const data = await makeData(scratch, shape);
  const source = ['--bucket', data.bucket, '--cluster-name', data.cluster];
  // By default, a restore leaves out the history that does not fit the quota of a new etcd.
  await timedRun([program, 'restore', ...source, '--data-dir', dataDir, '--no-bump', '--keep-history', 'all']);
  await rm(data.bucket, { recursive: true });
  console.log(`a database of ${(await stat(database)).size} B, with ${shape.keys} keys in ${fullRows} rows`);
  return await LiveEtcd.start(dataDir, QUOTA_BYTES);
}

async function race(job: string, measure: (contestant: Contestant) => Promise<TimedRun>): Promise<void> {
  const runs: Record<Contestant, TimedRun[]> = { [OURS]: [], [PEER]: [] };
  for (let round = 1; round <= Number(values.runs); round++) {
    for (const contestant of round % 2 === 0 ? ([OURS, PEER] as const) : ([PEER, OURS] as const)) {
      const run = await measure(contestant);
      runs[contestant].push(run);
      const figures = `${seconds(run.wallMs)}, CPU ${seconds(run.cpuMs)}, RSS ${run.rssMb.toFixed(0)} MB`;
      console.log(`[load ${loadavg()[0]!.toFixed(1)}] ${job}, run ${round}, ${contestant}: ${figures}`);
    }
  }
  const ratio = (figure: 'wallMs' | 'cpuMs'): string =>
    (median(runs[OURS].map((run) => run[figure])) / median(runs[PEER].map((run) => run[figure]))).toFixed(2);
  console.log(`${job}: ${ratio('wallMs')} times the wall time and ${ratio('cpuMs')} times the CPU of the ${PEER}\n`);
}

function shell(script: string): string[] {
  return ['bash', '-o', 'pipefail', '-c', script];
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

function missing(name: string): never {
  throw new Error(`There is no ${name}. bin/bench s3 fetches it.`);
}
