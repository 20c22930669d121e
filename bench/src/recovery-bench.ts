/**
 * Measures the time from the start of a restore until the first write to its cluster succeeds:
 *
 *     bin/bench recovery [--runs 5] [--shapes busyWorst,busy3gb,busy30gb,peerOld] [--scratch DIR]
 *
 * The load is 20,000 objects of 3 kB that are rewritten all the time, in a file of 370 MB. The peer is `etcdutl snapshot restore` of such a
 * file, as if a snapshot of the last instant existed. `peerOld` is the short chain of `engine-bench.ts`, of which little history is left out.
 * Contestants take turns.
 *
 * The backups are compressed with zstd. The time includes the leader election, which takes a random time between 0.1 and 1 s. A restore
 * that drops history reads the rows twice, but etcd starts faster from the smaller file.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { DEFAULT_QUOTA_BYTES } from '@etcd-ops/core';
import { findBinary } from '@etcd-ops/local-servers';
import { makeData, SHAPES, type BenchData, type ShapeName } from './engine-data.ts';
import { bytesOf, restoreCommand } from './engine-jobs.ts';
import { LiveEtcd } from './live-etcd.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';
import { touchMemory } from './touch-memory.ts';

/** The most that our time may be, as a multiple of another contestant's. */
const BUDGETS: Partial<Record<ShapeName, { of: string; ratio: number }>> = {
  busyWorst: { of: 'etcdutl', ratio: 1 },
};
const RSS_BYTES_MAX = 150 * 2 ** 20;
/** Also allowed for each live key: 64 bytes and its length. */
const RSS_BYTES_PER_KEY = 64 + '/registry/bench/000000000'.length;

interface Contestant {
  name: string;
  command: readonly string[];
}

interface Recovery extends TimedRun {
  untilWriteMs: number;
  databaseBytes: number;
}

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '5' },
    shapes: { type: 'string', default: 'busyWorst,busy3gb,busy30gb,peerOld' },
    scratch: { type: 'string', default: tmpdir() },
  },
});
const root = join(import.meta.dirname, '..', '..');
const scratch = await mkdtemp(join(values.scratch, 'etcd-ops-bench-'));
const dataDir = join(scratch, 'data');
try {
  for (const name of values.shapes.split(',') as ShapeName[]) {
    const data = await makeData(scratch, SHAPES[name]);
    console.log(`\n${data.shape.name}: full ${data.fullBytes} B, deltas ${data.deltaBytes} B stored`);
    report(name, await race(data), data);
    await rm(data.bucket, { recursive: true });
  }
} finally {
  await rm(scratch, { recursive: true, force: true });
}

function contestantsOf(data: BenchData): Contestant[] {
  const etcdutl = findBinary('etcdutl', '3.5');
  if (etcdutl === undefined) throw new Error('no etcdutl 3.5');
  const peer = [etcdutl, 'snapshot', 'restore', data.fullPath, '--data-dir', dataDir];
  return [
    { name: 'etcd-ops', command: restoreCommand(data, { root }, dataDir) },
    { name: 'etcdutl', command: peer },
  ];
}

async function race(data: BenchData): Promise<Map<string, Recovery[]>> {
  const contestants = contestantsOf(data);
  const runs = new Map<string, Recovery[]>(contestants.map(({ name }) => [name, []]));
  for (let round = 0; round <= Number(values.runs); round++) {
    for (const index of contestants.keys()) {
      const contestant = contestants[(index + round) % contestants.length]!;
      const recovery = await recover(contestant, data);
      // The first round warms the page cache and the compile cache.
      if (round > 0) runs.get(contestant.name)!.push(recovery);
      console.log(
        `  ${round === 0 ? 'warm-up' : `run ${round}`} ${contestant.name}: ${describe([recovery])}, load ${loadavg()[0]?.toFixed(1)}`,
      );
    }
  }
  return runs;
}

async function recover({ name, command }: Contestant, data: BenchData): Promise<Recovery> {
  await rm(dataDir, { recursive: true, force: true });
  // A restore needs page cache for the unpacked full snapshot and for the restored file.
  await touchMemory(2 * data.fullBytes, scratch);
  const run = await timedRun(command);
  const databaseBytes = await bytesOf(join(dataDir, 'member', 'snap', 'db'));
  await using etcd = await LiveEtcd.start(dataDir, DEFAULT_QUOTA_BYTES);
  const refusal = await etcd.put();
  if (refusal !== undefined) throw new Error(`The cluster restored by ${name} refuses writes: ${refusal}`);
  return { ...run, untilWriteMs: run.wallMs + performance.now() - etcd.spawnedAtMs, databaseBytes };
}

function describe(runs: readonly Recovery[]): string {
  const seconds = (of: (run: Recovery) => number): string => `${(median(runs.map(of)) / 1000).toFixed(2)} s`;
  return [
    `first write after ${seconds((run) => run.untilWriteMs)}`,
    `restore ${seconds((run) => run.wallMs)}`,
    `its CPU ${seconds((run) => run.cpuMs)}`,
    `RSS ${Math.max(...runs.map(({ rssMb }) => rssMb)).toFixed(0)} MB`,
    `file ${(runs[0]!.databaseBytes / 1e6).toFixed(0)} MB`,
  ].join(', ');
}

function report(shape: ShapeName, runs: ReadonlyMap<string, Recovery[]>, data: BenchData): void {
  const timeOf = (name: string): number => median(runs.get(name)!.map(({ untilWriteMs }) => untilWriteMs));
  const verdict = (isMet: boolean): string => (isMet ? 'met' : 'MISSED');
  for (const [name, own] of runs) {
    const ratio = timeOf('etcd-ops') / timeOf(name);
    const budget = BUDGETS[shape];
    const judged = budget?.of === name ? `, budget ${budget.ratio}: ${verdict(ratio <= budget.ratio)}` : '';
    console.log(
      `${name}: ${describe(own)}${name === 'etcd-ops' ? '' : `; ours / theirs ${ratio.toFixed(2)}${judged}`}`,
    );
  }
  const rssMbMax = (RSS_BYTES_MAX + data.shape.keys * RSS_BYTES_PER_KEY) / 2 ** 20;
  const isMet = runs.get('etcd-ops')!.every(({ rssMb }) => rssMb <= rssMbMax);
  console.log(`memory, budget ${rssMbMax.toFixed(0)} MB: ${verdict(isMet)}`);
}
