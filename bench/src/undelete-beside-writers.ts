import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { startEtcd } from '@etcd-ops/local-servers';
import type { PutLoadOptions } from './put-load.ts';
import { timedRun, type TimedRun } from './timed-run.ts';

const KEYS = 10_000;
const KEYS_A_PUT = 100;
const PUTS_PER_SECOND = 200;
const CALM_MS = 3_000;

/** One undelete, and the latencies of another writer in milliseconds: just before it, during its plan alone, and during all of it. */
export interface UndeleteRun extends TimedRun {
  calm: number[];
  plan: number[];
  busy: number[];
}

/**
 * Deletes and restores 10,000 keys of 1 kB while another client writes at a steady rate. The plan alone writes nothing: what it costs the
 * other client is the processor that they share.
 */
export async function undeleteBesideWriters(
  program: readonly string[],
  { runs, scratch }: { runs: number; scratch: string },
): Promise<UndeleteRun[]> {
  await using etcd = await startEtcd();
  using keys = new EtcdKeys({ endpoints: etcd.endpoints });
  const value = Buffer.alloc(1_000, 'v');
  for (let first = 0; first < KEYS; first += KEYS_A_PUT) {
    const names = Array.from({ length: KEYS_A_PUT }, (_, index) => Buffer.from(`gone/${first + index}`));
    await keys.putAll(names.map((key) => ({ key, value, expectedModRevision: 0, lease: 0n })));
  }
  const file = join(scratch, 'snapshot.db');
  await etcd.etcdctl('snapshot', 'save', file);
  const data: PutLoadOptions = { endpoint: etcd.endpoint, putsPerSecond: PUTS_PER_SECOND };
  const load = fork(join(import.meta.dirname, 'put-load-process.ts'), [JSON.stringify(data)], {
    serialization: 'advanced',
  });
  const reach = ['--from-file', file, '--cache-dir', join(scratch, 'cache'), '--endpoints', etcd.endpoint];
  const command = [...program, 'undelete', '--prefix', 'gone/', '--revision', '101', ...reach];
  const seen: UndeleteRun[] = [];
  // The first puts wait for the connection and the compiler.
  await delay(CALM_MS);
  for (let run = 0; run < runs; run++) {
    await etcd.etcdctl('del', 'gone/', '--prefix');
    await latenciesOf(load);
    await delay(CALM_MS);
    const calm = await latenciesOf(load);
    await timedRun([...command, '--plan']);
    const plan = await latenciesOf(load);
    const timed = await timedRun([...command, '--yes']);
    seen.push({ ...timed, calm, plan, busy: await latenciesOf(load) });
  }
  load.disconnect();
  await once(load, 'exit');
  return seen;
}

export async function latenciesOf(load: ChildProcess): Promise<number[]> {
  load.send('report');
  const [latencies] = (await once(load, 'message')) as [number[]];
  return latencies;
}

export function p99(latencies: readonly number[]): number {
  const sorted = latencies.toSorted((left, right) => left - right);
  return sorted[Math.floor(sorted.length * 0.99)] ?? NaN;
}
