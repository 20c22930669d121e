/**
 * Measures the time from the start of a restore until the first write to its cluster succeeds:
 *
 *     node bench/src/recovery-bench.ts [--runs 5] [--shapes busyWorst,busy3gb,busy30gb,peerOld] [--scratch DIR] [--released DIR]
 *
 * The load is 20,000 objects of 3 kB that are rewritten all the time, in a file of 370 MB. The peer is `etcdutl snapshot restore` of such a
 * file, as if a snapshot of the last instant existed. `--released` names a checkout of 0.2, which writes all history: its etcd gets a quota
 * that lets it start. `peerOld` is the short chain of `engine-bench.ts`, of which little history is left out. Contestants take turns. Needs
 * GNU time and etcd 3.5.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { DEFAULT_QUOTA_BYTES } from '@etcd-ops/core';
import { makeData, SHAPES, type BenchData, type ShapeName } from './engine-data.ts';
import { bytesOf, restoreCommand } from './engine-jobs.ts';
import { findOfficial, LiveEtcd } from './live-etcd.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';
import { touchMemory } from './touch-memory.ts';

/** The most that our time may be, as a multiple of another contestant's. */
const BUDGETS: Partial<Record<ShapeName, { of: string; ratio: number }>> = {
  busyWorst: { of: 'etcdutl', ratio: 1 },
  busy3gb: { of: 'released', ratio: 0.4 },
  peerOld: { of: 'released', ratio: 1 },
};
const RSS_BYTES_MAX = 150 * 2 ** 20;
/** Also allowed for each live key: 64 bytes and its length. */
const RSS_BYTES_PER_KEY = 64 + '/registry/bench/000000000'.length;
/** With all history, 0.2 would write 43 GB of the largest shape. */
const RELEASED_ROWS_MAX = 1_000_000;
/** The combined size of an unpacked full snapshot and the restored file. */
const TOUCHED_BYTES = 800 * 2 ** 20;

interface Contestant {
  name: string;
  command: readonly string[];
  quotaBytes: number;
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
    released: { type: 'string' },
  },
});
const root = join(import.meta.dirname, '..', '..');
const scratch = await mkdtemp(join(values.scratch, 'etcd-ops-bench-'));
const dataDir = join(scratch, 'data');
try {
  for (const name of values.shapes.split(',') as ShapeName[]) {
    const data = await makeData(scratch, SHAPES[name]);
    console.log(`\n${data.shape.name}: full ${data.fullBytes} B, deltas ${data.deltaBytes} B stored`);
    report(name, await race(contestantsOf(data)), data);
    await rm(data.bucket, { recursive: true });
  }
} finally {
  await rm(scratch, { recursive: true, force: true });
}

function contestantsOf(data: BenchData): Contestant[] {
  const etcdutl = findOfficial(root, 'etcdutl', '3.5');
  if (etcdutl === undefined) throw new Error('no etcdutl 3.5');
  const peer = [etcdutl, 'snapshot', 'restore', data.fullPath, '--data-dir', dataDir];
  const contestants = [
    { name: 'etcd-ops', command: restoreCommand(data, { root }, dataDir), quotaBytes: DEFAULT_QUOTA_BYTES },
    { name: 'etcdutl', command: peer, quotaBytes: DEFAULT_QUOTA_BYTES },
  ];
  if (values.released === undefined || data.shape.deltaRows > RELEASED_ROWS_MAX) return contestants;
  const command = restoreCommand(data, { root: values.released }, dataDir);
  return [...contestants, { name: 'released', command, quotaBytes: 4 * DEFAULT_QUOTA_BYTES }];
}

async function race(contestants: readonly Contestant[]): Promise<Map<string, Recovery[]>> {
  const runs = new Map<string, Recovery[]>(contestants.map(({ name }) => [name, []]));
  for (let round = 0; round <= Number(values.runs); round++) {
    for (const index of contestants.keys()) {
      const contestant = contestants[(index + round) % contestants.length]!;
      const recovery = await recover(contestant);
      // The first round warms the page cache and the compile cache.
      if (round > 0) runs.get(contestant.name)!.push(recovery);
      console.log(
        `  ${round === 0 ? 'warm-up' : `run ${round}`} ${contestant.name}: ${describe([recovery])}, load ${loadavg()[0]?.toFixed(1)}`,
      );
    }
  }
  return runs;
}

async function recover({ name, command, quotaBytes }: Contestant): Promise<Recovery> {
  await rm(dataDir, { recursive: true, force: true });
  await touchMemory(TOUCHED_BYTES, scratch);
  const run = await timedRun(command);
  const databaseBytes = await bytesOf(join(dataDir, 'member', 'snap', 'db'));
  await using etcd = await LiveEtcd.start(root, dataDir, quotaBytes);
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
