/**
 * Rolls back 10,000 keys of 1 kB, with the pin of the present, while another client writes at a steady rate:
 *
 *     bin/bench rollback [--runs 5]
 *
 * A third of the keys each is restored, reverted and deleted.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { startEtcd } from '@etcd-ops/local-servers';
import type { PutLoadOptions } from './put-load.ts';
import { timedRun } from './timed-run.ts';
import { latenciesOf, p99 } from './undelete-beside-writers.ts';

const KEYS = 10_000;
const KEYS_A_WRITE = 100;
const CALM_MS = 3_000;

const { values } = parseArgs({ options: { runs: { type: 'string', default: '5' } } });
const program = join(import.meta.dirname, '..', '..', 'bin', 'etcd-ops');
await using opened = new AsyncDisposableStack();
const scratch = opened.adopt(await mkdtemp(join(tmpdir(), 'etcd-ops-bench-')), (path) => rm(path, { recursive: true }));
const etcd = opened.use(await startEtcd());
const keys = opened.use(new EtcdKeys({ endpoints: etcd.endpoints }));
const storeFlags = ['--endpoints', etcd.endpoint, '--bucket', join(scratch, 'store'), '--cluster-name', 'bench'];

/** Gives all keys a value, apart from one third, which it deletes. */
async function fill(letter: string, absent: number): Promise<number> {
  let revision = 0;
  for (let first = 0; first < KEYS; first += KEYS_A_WRITE) {
    const writes = Array.from({ length: KEYS_A_WRITE }, (_, index) => ({
      key: Buffer.from(`tenant/${first + index}`),
      value: (first + index) % 3 === absent ? undefined : Buffer.alloc(1_000, letter),
      lease: 0n,
    }));
    ({ revision } = await keys.write([], writes));
  }
  return revision;
}

const revision = await fill('a', 0);
const data: PutLoadOptions = { endpoint: etcd.endpoint, putsPerSecond: 200 };
const load = fork(join(import.meta.dirname, 'put-load-process.ts'), [JSON.stringify(data)], {
  serialization: 'advanced',
});
const all = { calm: [] as number[], busy: [] as number[] };
for (let run = 0; run < Number(values.runs); run++) {
  await fill('b', 1);
  await timedRun([program, 'snapshot', '--once', ...storeFlags]);
  await latenciesOf(load);
  await delay(CALM_MS);
  const calm = await latenciesOf(load);
  const selection = [
    '--prefix',
    'tenant/',
    '--revision',
    String(revision),
    '--cache-dir',
    join(scratch, `cache-${run}`),
  ];
  const { wallMs, cpuMs, rssMb } = await timedRun([program, 'rollback', ...selection, ...storeFlags, '--yes']);
  const busy = await latenciesOf(load);
  all.calm.push(...calm);
  all.busy.push(...busy);
  console.log(
    `${(wallMs / 1_000).toFixed(2)} s, CPU ${(cpuMs / 1_000).toFixed(2)} s, ${rssMb.toFixed(0)} MB; load ${loadavg()[0]!.toFixed(1)}`,
  );
}
const [calm, busy] = [p99(all.calm), p99(all.busy)];
console.log(
  `p99 of the other writer: ${calm.toFixed(1)} ms before, ${busy.toFixed(1)} ms during, ${(busy / calm).toFixed(1)} times`,
);
load.disconnect();
await once(load, 'exit');
