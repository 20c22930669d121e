/**
 * The first copy of a mirror, beside a restore of the same backup and the boot of an etcd on it.
 *
 *     bin/bench mirror-copy [--keys 1000000] [--value-bytes 200] [--rounds 3] [--clients] [--profile DIR]
 *
 * "plain transactions" is the time in which etcd takes the same keys from a client that has them in memory: no copy through the API can be
 * faster. `--clients` measures instead what other clients of both clusters notice of a copy.
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { EtcdKeys, type KeyWrite } from '@etcd-ops/etcd-client';
import { findBinary, spawnGuarded, startEtcd, tempDir, type LocalEtcd } from '@etcd-ops/local-servers';
import { bundledProgram } from './bundle.ts';
import { cpuSecondsOf, percentile } from './capture-stage.ts';
import { MirrorLoad } from './mirror-load.ts';
import { median, timedRun } from './timed-run.ts';

const { values } = parseArgs({
  options: {
    keys: { type: 'string', default: '1000000' },
    'value-bytes': { type: 'string', default: '200' },
    rounds: { type: 'string', default: '3' },
    clients: { type: 'boolean', default: false },
    profile: { type: 'string' },
  },
});
const keyCount = Number(values.keys);
const KEYS_A_TRANSACTION = 127;
const WRITERS = 4;
const MAKE_MIRROR_MS = 5_000;
const CLIENT_PUTS_PER_SECOND = 200;
const WARM_UP_MS = 1_000;
const ALONE_MS = 3_000;
const FLAGS = ['--quota-backend-bytes=8589934592'];
const SERVER = { extraFlags: FLAGS, fsync: true, readyTimeoutMs: 120_000 };

/** Puts all keys in transactions, as fast as etcd takes them. */
async function fill(endpoint: string): Promise<void> {
  using keys = new EtcdKeys({ endpoints: [endpoint] });
  const value = Buffer.alloc(Number(values['value-bytes']), 'v');
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < keyCount) {
      const writes: KeyWrite[] = [];
      for (; writes.length < KEYS_A_TRANSACTION && next < keyCount; next++) {
        writes.push({ key: Buffer.from(`app/${String(next).padStart(8, '0')}`), value, lease: 0n });
      }
      await keys.write([], writes);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
}

/** Runs a mirror until the target has everything. */
async function copyTo(target: LocalEtcd, from: readonly string[]): Promise<{ cpu: number; etcdCpu: number }> {
  using keys = new EtcdKeys({ endpoints: target.endpoints });
  const args = [...profiling, program, 'mirror', ...from, '--mirror-name', 'copy', '--to-endpoints', target.endpoint];
  const mirror = await spawnGuarded(process.execPath, args);
  const isCopied = async (): Promise<boolean> => {
    const [found] = await keys.read([Buffer.from('/etcd-ops/mirror/copy/checkpoint')]);
    return found !== undefined && !found.value.toString().includes('"copying"');
  };
  let cpu = 0;
  while (!(await isCopied())) {
    if (!mirror.running && !(await isCopied())) throw new Error(mirror.log());
    if (mirror.running) cpu = cpuSecondsOf(mirror.pid);
    await sleep(50);
  }
  const etcdCpu = cpuSecondsOf(target.pid);
  await mirror.stop();
  return { cpu, etcdCpu };
}

const seen = new Map<string, { seconds: number; cpu: number; etcdCpu: number }[]>();

async function measure(name: string, run: () => Promise<{ cpu?: number; etcdCpu: number }>): Promise<void> {
  const begun = performance.now();
  const { cpu = 0, etcdCpu } = await run();
  const one = { seconds: (performance.now() - begun) / 1_000, cpu, etcdCpu };
  seen.set(name, [...(seen.get(name) ?? []), one]);
  say(name, [one]);
}

function say(name: string, all: readonly { seconds: number; cpu: number; etcdCpu: number }[]): void {
  const of = (field: 'seconds' | 'cpu' | 'etcdCpu'): string => median(all.map((one) => one[field])).toFixed(1);
  console.log(
    `[load ${loadavg()[0]!.toFixed(1)}] ${name}: ${of('seconds')} s, CPU ${of('cpu')} s; etcd's CPU ${of('etcdCpu')} s`,
  );
}

const program = await bundledProgram();
const scratch = tempDir();
await using source = await startEtcd(SERVER);
await measure(`plain transactions`, async () => {
  await fill(source.endpoint);
  return { etcdCpu: cpuSecondsOf(source.pid) };
});
const repository = ['--bucket', scratch.file('bak'), '--cluster-name', 'bench'];
await timedRun([process.execPath, program, 'snapshot', '--once', '--endpoints', source.endpoint, ...repository]);
const profiling = values.profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${values.profile}`];
const backupOf = (cache: string): string[] => ['--from-repository', ...repository, '--cache-dir', scratch.file(cache)];
const CLUSTER = ['--from-cluster', '--endpoints', source.endpoint];
try {
  await (values.clients ? measureClients() : measureCopies());
} finally {
  await scratch.remove();
}

/** Prints the p99 of a client of each cluster, before and during a copy. */
async function measureClients(): Promise<void> {
  const p99 = (all: number[]): number =>
    percentile(
      all.toSorted((left, right) => left - right),
      0.99,
    );
  for (const name of ['backup', 'cluster']) {
    const rounds: number[][] = [];
    for (let round = 0; round < Number(values.rounds); round++) {
      await using target = await startEtcd(SERVER);
      const loads = [source, target].map(
        ({ endpoint }) => new MirrorLoad({ endpoint, putsPerSecond: CLIENT_PUTS_PER_SECOND }),
      );
      await sleep(WARM_UP_MS);
      for (const load of loads) load.report();
      await sleep(ALONE_MS);
      const alone = loads.map((load) => load.report());
      const begun = performance.now();
      await copyTo(target, [...(name === 'backup' ? backupOf(`shared-${round}`) : CLUSTER), '--prefix', 'app/']);
      const seconds = (performance.now() - begun) / 1_000;
      const beside = await Promise.all(loads.map((load) => load.end()));
      rounds.push([seconds, ...[alone[0]!, beside[0]!, alone[1]!, beside[1]!].map(p99)]);
    }
    for (const [what, all] of [...rounds.map((one) => ['one round', [one]] as const), ['MEDIAN', rounds] as const]) {
      const of = (column: number): string => median(all.map((one) => one[column]!)).toFixed(1);
      console.log(
        `${what}, from the ${name}: ${of(0)} s; p99 before and during it at the source ${of(1)}, ${of(2)} ms, at the target ${of(3)}, ${of(4)} ms`,
      );
    }
  }
}

async function measureCopies(): Promise<void> {
  for (let round = 0; round < Number(values.rounds); round++) {
    await measure('restore and boot', async () => {
      const dataDir = scratch.file(`restored-${round}`);
      const { cpuMs } = await timedRun([process.execPath, program, 'restore', ...repository, '--data-dir', dataDir]);
      await using etcd = await startEtcd({ ...SERVER, dataDir, name: 'default' });
      return { cpu: cpuMs / 1_000, etcdCpu: cpuSecondsOf(etcd.pid) };
    });
    await measure('restore --for-mirror, boot and mirror', async () => {
      const dataDir = scratch.file(`standby-${round}`);
      const restoring = [program, 'restore', ...repository, '--data-dir', dataDir, '--for-mirror', 'bench'];
      const { cpuMs } = await timedRun([process.execPath, ...restoring]);
      await using etcd = await startEtcd({ ...SERVER, dataDir, name: 'default' });
      const mirroring = [program, 'mirror', ...backupOf(`standby-cache-${round}`), '--to-endpoints', etcd.endpoint];
      const mirrored = await timedRun([process.execPath, ...mirroring]);
      return { cpu: (cpuMs + mirrored.cpuMs) / 1_000, etcdCpu: cpuSecondsOf(etcd.pid) };
    });
    for (const [name, from] of Object.entries({
      'mirror from the backup': backupOf(`empty-${round}`),
      'mirror from the cluster': CLUSTER,
    })) {
      await using target = await startEtcd(SERVER);
      await measure(name, async () => await copyTo(target, from));
    }
  }
  await using target = await startEtcd(SERVER);
  const env = { ...process.env, ETCDCTL_API: '3' };
  const args = ['--endpoints', source.endpoint, 'make-mirror', target.endpoint];
  const peer = await spawnGuarded(findBinary('etcdctl')!, args, { env });
  await sleep(MAKE_MIRROR_MS);
  using keys = new EtcdKeys({ endpoints: target.endpoints });
  const { revision } = await keys.readTogether([Buffer.from('app/')]);
  await peer.kill();
  console.log(
    `etcdctl make-mirror copied ${revision - 1} keys in ${MAKE_MIRROR_MS / 1_000} s: ${(((keyCount / revision) * MAKE_MIRROR_MS) / 1_000).toFixed(0)} s for all`,
  );
  for (const [name, all] of seen) say(`MEDIAN, ${name}`, all);
}
