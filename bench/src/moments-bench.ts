/**
 * Measures point-in-time reads, and undelete while other clients write. Each measurement covers a whole process:
 *
 *     bin/bench moments [--runs 5] [--jobs reads,undelete] [--keys 300000] [--rows 900000] [--value-bytes 1000]
 *         [--delta-rows 125000] [--scratch DIR]
 *
 * The repository has a full snapshot with these keys and rows (1.24 GB by default), and deltas that change 100,000 keys. The baseline uses
 * no deltas: it restores only the full snapshot with etcdutl, starts an etcd and reads the key.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { findBinary, freePorts } from '@etcd-ops/local-servers';
import { makeData } from './engine-data.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';
import { touchMemory } from './touch-memory.ts';
import { p99, undeleteBesideWriters } from './undelete-beside-writers.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '5' },
    jobs: { type: 'string', default: 'reads,undelete' },
    scratch: { type: 'string', default: tmpdir() },
    keys: { type: 'string', default: '300000' },
    rows: { type: 'string', default: '900000' },
    'value-bytes': { type: 'string', default: '1000' },
    'delta-rows': { type: 'string', default: '125000' },
  },
});
const runs = Number(values.runs);
const SHAPE = {
  name: 'moments',
  keys: Number(values.keys),
  fullRows: Number(values.rows),
  valueBytes: Number(values['value-bytes']),
  deltas: 20,
  deltaRows: Number(values['delta-rows']),
  deltaValueBytes: 200,
};
const KEY = '/registry/bench/000000007';
/** Restores, starts an etcd, and asks until it answers. The time of all programs counts. */
const PEER = `set -e
"$ETCDUTL" snapshot restore "$FULL" --data-dir "$DIR" >/dev/null 2>&1
"$ETCD" --data-dir "$DIR" --listen-client-urls "$CLIENT" --advertise-client-urls "$CLIENT" --listen-peer-urls "$PEER" >/dev/null 2>&1 &
until "$ETCDCTL" --endpoints "$CLIENT" get "$KEY" 2>/dev/null | grep -q .; do sleep 0.05; done
kill $!
wait $! || true`;

const date = new Date().toISOString().slice(0, 10);
const scratch = await mkdtemp(join(resolve(values.scratch), 'etcd-ops-moments-'));
const program = [join(import.meta.dirname, '..', '..', 'bin', 'etcd-ops')];
try {
  const jobs = values.jobs.split(',');
  if (jobs.includes('reads')) await measureReads();
  if (jobs.includes('undelete')) await measureUndelete();
} finally {
  await rm(scratch, { recursive: true, force: true });
}

async function measureReads(): Promise<void> {
  const { bucket, cluster, fullBytes, fullPath, revision } = await makeData(scratch, SHAPE);
  const cache = join(scratch, 'cache');
  const dataDir = join(scratch, 'restored');
  const repository = ['--bucket', bucket, '--cluster-name', cluster, '--progress', 'none'];
  const cached = [...repository, '--cache-dir', cache];
  const full = String(SHAPE.fullRows + 1);
  const jobs: Record<string, { args: string[]; removes?: string }> = {
    restore: { args: ['restore', '--data-dir', dataDir, ...repository], removes: dataDir },
    'first get': { args: ['get', KEY, ...cached], removes: cache },
    'the same again': { args: ['get', KEY, ...cached] },
    usage: { args: ['usage', ...cached] },
    diff: { args: ['diff', full, String(revision), '-o', 'json', ...cached] },
    'diff --values': { args: ['diff', full, String(revision), '--values', '-o', 'json', ...cached] },
  };
  console.log(
    `${date}: a full of ${(fullBytes / 1e9).toFixed(2)} GB, ${SHAPE.keys} keys, ${SHAPE.deltaRows} later revisions`,
  );
  const seen = new Map<string, TimedRun[]>();
  // Alternate the runs, so that other load affects all of them equally.
  for (let run = 0; run < runs; run++) {
    for (const [name, { args, removes }] of Object.entries(jobs)) {
      if (removes !== undefined) {
        await rm(removes, { recursive: true, force: true });
        await touchMemory(fullBytes, scratch);
      }
      seen.set(name, [...(seen.get(name) ?? []), await timedRun([...program, ...args])]);
    }
    seen.set('etcdutl + etcd', [...(seen.get('etcdutl + etcd') ?? []), await runPeer(fullPath)]);
  }
  for (const [name, all] of seen) console.log(`${name.padEnd(15)} | ${describe(all)}`);
}

async function runPeer(full: string): Promise<TimedRun> {
  const [etcd, etcdctl, etcdutl] = (['etcd', 'etcdctl', 'etcdutl'] as const).map((name) => findBinary(name, '3.5'));
  const [client, peer] = await freePorts(2);
  const directory = join(scratch, 'peer.etcd');
  try {
    return await timedRun(['sh', '-c', PEER], {
      ETCD: etcd,
      ETCDCTL: etcdctl,
      ETCDUTL: etcdutl,
      ETCDCTL_API: '3',
      FULL: full,
      DIR: directory,
      KEY,
      CLIENT: `http://127.0.0.1:${client}`,
      PEER: `http://127.0.0.1:${peer}`,
    });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function measureUndelete(): Promise<void> {
  const seen = await undeleteBesideWriters(program, { runs, scratch });
  console.log(`${date}: undelete of 10,000 keys | ${describe(seen)}`);
  for (const { calm, plan, busy, wallMs } of seen) {
    console.log(`  ${(wallMs / 1_000).toFixed(2)} s; p99 of other writers: ${describeLatencies(calm, plan, busy)}`);
  }
  // Combine the latencies of all runs. One run has only a few hundred, so its 99th percentile would reflect a single stall of the machine.
  const [calm = [], plan = [], busy = []] = (['calm', 'plan', 'busy'] as const).map((when) =>
    seen.flatMap((run) => run[when]),
  );
  console.log(
    `  in all runs together: ${describeLatencies(calm, plan, busy)}, ${(p99(busy) / p99(calm)).toFixed(1)} times`,
  );
}

function describeLatencies(...latencies: [calm: number[], plan: number[], busy: number[]]): string {
  const [calm, plan, busy] = latencies.map((some) => p99(some).toFixed(1));
  return `${calm} ms before, ${plan} ms beside the plan, ${busy} ms beside undelete`;
}

function describe(all: readonly TimedRun[]): string {
  const of = (pick: (run: TimedRun) => number): number => median(all.map(pick));
  const [wall, cpu, memory] = [of(({ wallMs }) => wallMs), of(({ cpuMs }) => cpuMs), of(({ rssMb }) => rssMb)];
  return `${(wall / 1_000).toFixed(2)} s, CPU ${(cpu / 1_000).toFixed(2)} s, ${memory.toFixed(0)} MB; load ${loadavg()[0]!.toFixed(1)}`;
}
