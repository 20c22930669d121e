/**
 * Measures what one large deletion costs etcd while it is watched by the watcher, by `mirror --from-cluster` and by `etcdctl watch`.
 *
 *     bin/bench harm [--keys 100000,1000000] [--rounds 3]
 *
 * Each follower gets a new etcd with the same keys. etcd's CPU time is counted from the deletion until the follower has received all of it.
 */
import { spawn } from 'node:child_process';
import { cpus, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { EtcdKeys, openEtcd3 } from '@etcd-ops/etcd-client';
import { findBinary, spawnGuarded, startEtcd, type LocalEtcd } from '@etcd-ops/local-servers';
import { bundledProgram } from './bundle.ts';
import { CaptureStage, cpuSecondsOf, until } from './capture-stage.ts';
import { median } from './timed-run.ts';

const { values } = parseArgs({
  options: { keys: { type: 'string', default: '100000,1000000' }, rounds: { type: 'string', default: '3' } },
});
const PEER = 'etcdctl watch';
const RATIO_MAX = 2;
const KEYS_PER_TRANSACTION = 128;
const WAIT_MS_MAX = 1_800_000;
/** Within this time etcd commits what it has written, so that the work before and after the deletion is counted where it belongs. */
const SETTLE_MS = 1_000;
/** This key is written after the others. A follower that has its newest value has received everything before it. */
const MARKER = Buffer.from('marker');

interface Follower {
  /** Returns true when the follower has received this write of the marker. */
  has(marker: { value: string; revision: number }): boolean | Promise<boolean>;
}

const FOLLOWERS: Record<string, (stage: CaptureStage, stack: AsyncDisposableStack) => Promise<Follower>> = {
  [PEER]: async ({ etcd }, stack) => {
    const args = ['--endpoints', etcd.endpoint, 'watch', '--prefix', ''];
    const env = { ...process.env, ETCDCTL_API: '3' };
    const child = spawn(findBinary('etcdctl')!, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
    stack.defer(() => void child.kill());
    let tail = '';
    child.stdout.on('data', (chunk: Buffer) => (tail = (tail + chunk.toString()).slice(-100)));
    await until(
      () => isWatched(etcd),
      WAIT_MS_MAX,
      () => 'etcdctl does not watch',
    );
    return { has: ({ value }) => tail.includes(value) };
  },
  watcher: async (stage, stack) => {
    stack.use(await stage.spawn('watcher'));
    return { has: async ({ revision }) => (await stage.capturedRevision()) >= revision };
  },
  'mirror --from-cluster': async ({ etcd }, stack) => {
    const target = stack.use(await startEtcd({ extraFlags: ['--quota-backend-bytes=8589934592'] }));
    const keys = stack.use(new EtcdKeys({ endpoints: target.endpoints }));
    const ends = ['--endpoints', etcd.endpoint, '--to-endpoints', target.endpoint];
    const mirror = await spawnGuarded(process.execPath, [await bundledProgram(), 'mirror', '--from-cluster', ...ends]);
    stack.defer(() => mirror.kill());
    await until(
      () => isWatched(etcd),
      WAIT_MS_MAX,
      () => `the mirror does not watch: ${mirror.log()}`,
    );
    return { has: async ({ value }) => (await keys.read([MARKER]))[0]?.value.toString() === value };
  },
};

async function isWatched({ endpoint }: LocalEtcd): Promise<boolean> {
  const metrics = await fetch(`${endpoint}/metrics`).then((answer) => answer.text());
  return /^etcd_debugging_mvcc_watcher_total [1-9]/m.test(metrics);
}

/** Returns the CPU seconds of etcd. */
async function measure(name: string, keyCount: number): Promise<number> {
  await using stack = new AsyncDisposableStack();
  const stage = stack.use(await CaptureStage.open());
  const client = await openEtcd3({ endpoints: stage.etcd.endpoints });
  stack.defer(() => client.close());
  for (let first = 0; first < keyCount; first += KEYS_PER_TRANSACTION) {
    const success = Array.from({ length: Math.min(KEYS_PER_TRANSACTION, keyCount - first) }, (_, index) => ({
      request_put: { key: Buffer.from(`/registry/pods/bench/pod-${first + index}`), value: Buffer.from('v') },
    }));
    await client.kv.txn({ success });
  }
  const follower = await FOLLOWERS[name]!(stage, stack);
  const catchUp = async (value: string): Promise<void> => {
    const { header } = await client.kv.put({ key: MARKER, value: Buffer.from(value) });
    const marker = { value, revision: Number(header.revision) };
    await until(
      () => follower.has(marker),
      WAIT_MS_MAX,
      () => `${name} does not receive the marker`,
    );
    await sleep(SETTLE_MS);
  };
  await catchUp('before');
  const before = cpuSecondsOf(stage.etcd.pid);
  await client.delete().prefix('/registry/');
  await catchUp('after');
  return cpuSecondsOf(stage.etcd.pid) - before;
}

console.log(`node ${process.version}, ${cpus().length} x ${cpus()[0]?.model}, ${new Date().toISOString()}`);
for (const keyCount of values.keys.split(',').map(Number)) {
  const seconds = new Map(Object.keys(FOLLOWERS).map((name) => [name, [] as number[]]));
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const [name, all] of seconds) all.push(await measure(name, keyCount));
  }
  for (const [name, all] of seconds) {
    const ratio = median(all) / median(seconds.get(PEER)!);
    const verdict =
      name === PEER ? '' : `; ${ratio.toFixed(2)} times ${PEER}, ${ratio <= RATIO_MAX ? 'met' : 'MISSED'}`;
    console.log(
      `[load ${loadavg()[0]!.toFixed(1)}] ${keyCount} keys, ${name}: ${median(all).toFixed(2)} s of etcd's CPU, ` +
        `${((median(all) / keyCount) * 1e6).toFixed(1)} us a key${verdict}`,
    );
  }
}
