/**
 * Compares the engine with etcd's own tools and with `cp`:
 *
 *     bin/bench engine [--runs 5] [--shapes 100mb,1gb,peer,peerOld,rows300] [--jobs restore,check,...] [--scratch DIR] [--also-without-sha]
 *
 * Contestants of a job take turns, so that other load on the machine affects all of them. Prints every run, and then a table of medians and
 * ratios. `--also-without-sha` adds a second table, for the CPU with its SHA instructions hidden. With ETCD_OPS_BUILD_PEERS=1, Gardener's
 * `etcdbrctl` is built with Go and joins the restores with deltas.
 *
 * All values are incompressible. `1gb` has 300,000 keys and 900,000 rows with values of 1,000 B, and `peer` has 24 deltas with values of
 * 1,680 B. `peerOld` records no compactions. Runs use fsync and a warm page cache, and are timed from the start of the process to its
 * exit. Jobs that run from the TypeScript sources need 0.3 to 0.6 s to load, which the times include and the throughputs exclude.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { cpus, loadavg, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findBinary } from '@etcd-ops/local-servers';
import { serviceEnvironment, SERVICE_NODE_FLAGS } from '@etcd-ops/test-kit';
import { bundledScript } from './bundle.ts';
import { cpuKinds, sha256Clock, type CpuKind } from './cpu-kind.ts';
import { makeData, SHAPES, type BenchData, type ShapeName } from './engine-data.ts';
import { bytesOf, chainJobs, fullJobs, madeDirectory, type Contestant, type Job, type Tools } from './engine-jobs.ts';
import { findBuilt, LiveEtcd } from './live-etcd.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';
import { touchMemory } from './touch-memory.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '5' },
    /** Prefixes of job names; default: all jobs. */
    jobs: { type: 'string', default: '' },
    shapes: { type: 'string', default: '100mb,1gb,peer,rows300' },
    scratch: { type: 'string', default: tmpdir() },
    'also-without-sha': { type: 'boolean', default: false },
  },
});
const root = join(import.meta.dirname, '..', '..');
const date = new Date().toISOString().slice(0, 10);

const scratch = await mkdtemp(join(values.scratch, 'etcd-ops-bench-'));
try {
  const tools: Tools = {
    node: process.execPath,
    root,
    scratch,
    etcdutl35: findBinary('etcdutl', '3.5'),
    etcdctl34: findBinary('etcdctl', '3.4'),
    etcdctl35: findBinary('etcdctl', '3.5'),
    etcdbrctl: findBuilt('etcdbrctl'),
  };
  // The scripts of this folder get the same compile cache that bin/etcd-ops uses.
  process.env['NODE_COMPILE_CACHE'] ??= join(root, '.tools', 'compile-cache');
  const kinds = cpuKinds({ alsoWithoutSha: values['also-without-sha'] }).map((kind) => ({
    kind,
    rows: [] as string[][],
  }));
  const names = kinds.map(({ kind }) => kind.name).join('; ');
  console.log(`${date}: ${cpus().length} x ${names}; ${Math.round(totalmem() / 2 ** 30)} GiB, node ${process.version}`);
  for (const name of values.shapes.split(',')) {
    const data = await makeData(scratch, SHAPES[name as ShapeName]);
    console.log(
      `shape ${data.shape.name}: full ${data.fullBytes} B, deltas ${data.deltaBytes} B, revision ${data.revision}`,
    );
    const jobs = data.deltaBytes > 0 ? chainJobs(data, tools) : fullJobs(data, tools);
    for (const { kind, rows } of kinds) {
      for (const job of jobs) rows.push(...(await runJob(job, data, kind)));
      if (data.deltaBytes === 0) rows.push(...(await runLiveJobs(data, tools, kind)));
    }
    await rm(data.bucket, { recursive: true });
    await rm(madeDirectory(tools), { recursive: true, force: true });
  }
  for (const { kind, rows } of kinds) {
    console.log(`\n${kind.name}\n`);
    console.log(
      table(
        ['job', 'shape', 'who', 'wall ms', 'min..max', 'CPU ms', 'RSS MB', 'MB/s', 'wall ratio', 'CPU ratio', 'result'],
        rows,
      ),
    );
  }
} finally {
  await rm(scratch, { recursive: true, force: true });
}

/** Runs the jobs that need a running etcd: saving a snapshot, and the server's HashKV. That etcd is started from our own restore. */
async function runLiveJobs(data: BenchData, tools: Tools, kind: CpuKind): Promise<string[][]> {
  if (tools.etcdctl35 === undefined || !(isWanted('save') || isWanted('hashkv, asked'))) return [];
  const dir = join(scratch, 'live');
  await timedRun([
    join(root, 'bin', 'etcd-ops'),
    'restore',
    '--bucket',
    data.bucket,
    '--cluster-name',
    data.cluster,
    '--data-dir',
    dir,
  ]);
  await using etcd = await LiveEtcd.start(dir);
  const copy = join(scratch, 'saved.db');
  const stream = await bundledScript('engine-save.ts', join(scratch, 'bundle'));
  const prepare = async (): Promise<void> => rm(copy, { force: true });
  const endpoint = etcd.endpoint;
  const etcdctl = [tools.etcdctl35, '--endpoints', endpoint];
  const jobs: Job[] = [
    {
      name: 'save',
      shape: data.shape.name,
      contestants: [
        {
          name: 'etcd-ops',
          command: [tools.node, ...SERVICE_NODE_FLAGS, stream, endpoint, copy],
          env: serviceEnvironment(),
          prepare,
        },
        { name: 'etcdctl 3.5', command: [...etcdctl, 'snapshot', 'save', copy], prepare },
      ],
    },
    {
      name: 'hashkv, asked of etcd',
      shape: data.shape.name,
      contestants: [{ name: 'etcd 3.5', command: [...etcdctl, '--command-timeout', '60s', 'endpoint', 'hashkv'] }],
    },
  ];
  const rows: string[][] = [];
  for (const job of jobs) rows.push(...(await runJob(job, data, kind)));
  await etcd.stop();
  await rm(dir, { recursive: true });
  return rows;
}

/**
 * Returns the order in which the compared tools run in a round. Each tool gets to run first in some round, because the caches and free
 * memory that the previous tool leaves behind affect the measurement.
 */
function rotated(count: number, by: number): number[] {
  return Array.from({ length: count }, (_, index) => (index + by) % count);
}

async function runJob(job: Job, data: BenchData, kind: CpuKind): Promise<string[][]> {
  if (!isWanted(job.name)) return [];
  const runs = job.contestants.map((): TimedRun[] => []);
  const sizes = new Map<Contestant, number>();
  for (let round = 0; round <= Number(values.runs); round++) {
    const clock = await sha256Clock(data.fullPath, data.fullBytes, kind);
    for (const index of rotated(job.contestants.length, round)) {
      const contestant = job.contestants[index]!;
      await contestant.prepare?.();
      await touchMemory(data.fullBytes + data.deltaBytes, scratch);
      const run = await timedRun(contestant.command, { ...kind.env, ...contestant.env }, contestant.cwd);
      // The first round warms the page cache and the compile cache.
      if (round > 0) runs[index]!.push(run);
      if (contestant.resultPath !== undefined) sizes.set(contestant, await bytesOf(contestant.resultPath));
      console.log(
        [job.name, job.shape, contestant.name, round === 0 ? 'warm-up' : `run ${round}`].join(' | ') +
          ` | ${run.wallMs.toFixed(0)} ms, CPU ${run.cpuMs.toFixed(0)} ms, ${run.rssMb.toFixed(0)} MB, load ${loadavg()[0]?.toFixed(1)}, sha256sum ${clock} MB/s ${engineFacts(run.stdout)}`,
      );
    }
  }
  for (const contestant of job.contestants) await contestant.prepare?.();
  const ours = median(runs[0]!.map(({ wallMs }) => wallMs));
  const oursCpu = median(runs[0]!.map(({ cpuMs }) => cpuMs));
  return job.contestants.map((contestant, index) => {
    const cpu = median(runs[index]!.map(({ cpuMs }) => cpuMs));
    const walls = runs[index]!.map(({ wallMs }) => wallMs);
    const wall = median(walls);
    const size = sizes.get(contestant);
    return [
      job.name,
      job.shape,
      contestant.name,
      wall.toFixed(0),
      `${Math.min(...walls).toFixed(0)}..${Math.max(...walls).toFixed(0)}`,
      cpu.toFixed(0),
      Math.max(...runs[index]!.map(({ rssMb }) => rssMb)).toFixed(0),
      ((data.fullBytes + data.deltaBytes) / wall / 1000).toFixed(0),
      (ours / wall).toFixed(2),
      (oursCpu / cpu).toFixed(2),
      size === undefined ? '' : `${size} B`,
    ];
  });
}

function isWanted(job: string): boolean {
  return values.jobs.split(',').some((word) => job.startsWith(word));
}

/** Returns the measurements that our own scripts print, on one line. */
function engineFacts(stdout: string): string {
  return stdout.startsWith('{') ? stdout.trim() : '';
}

function table(head: readonly string[], rows: readonly string[][]): string {
  const widths = head.map((cell, column) => Math.max(cell.length, ...rows.map((row) => row[column]!.length)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(' | ')} |`;
  return [line(head), `|${widths.map((width) => '-'.repeat(width + 2)).join('|')}|`, ...rows.map(line)].join('\n');
}
