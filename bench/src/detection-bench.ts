/**
 * Measures the CPU time of a daemon for each captured event, and how much of that time is spent on detecting deletions:
 *
 *     bin/bench detection [--seconds 20] [--warm-up 32] [--rate 2000] [--shapes updates,kubernetes,queue]
 *
 * The daemon (`snapshot`: watcher, uploader and scheduler in one process) uploads deltas at the default period. Another process then reviews
 * the stored deltas again, which shows what detection alone costs.
 *
 * A deletion costs most if its key is neither a Kubernetes object nor part of a work queue, as with many short-lived keys with leases.
 */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { LocalStore, readInventory, type TimelineInventory } from '@etcd-ops/core';
import { EtcdKeys, EtcdMember } from '@etcd-ops/etcd-client';
import { findBinary, spawnGuarded, startEtcd, tempDir } from '@etcd-ops/local-servers';
import { SERVICE_NODE_FLAGS, serviceEnvironment } from '@etcd-ops/test-kit';
import { bundledProgram } from './bundle.ts';
import { memoryOf, until } from './scale/process-facts.ts';

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '20' },
    /** The unmeasured warm-up time of each shape, in seconds. V8 compiles the detection code during the first three deltas. */
    'warm-up': { type: 'string', default: '32' },
    rate: { type: 'string', default: '2000' },
    shapes: { type: 'string', default: 'updates,kubernetes,queue' },
    /** Further flags of Node, such as --cpu-prof. */
    'node-flags': { type: 'string', default: '' },
  },
});

const PERIOD_MS = 10_000;
const TICK_MS = 10;
const CLUSTER = 'bench';
const REVIEW_COST = join(import.meta.dirname, '../../services/uploader/src/testing/review-cost.ts');

type Write = [key: string, value?: Buffer, isLeased?: boolean];

const field = (number: number, bytes: Buffer): Buffer =>
  Buffer.concat([Buffer.of((number << 3) | 2, (bytes.length & 0x7f) | 0x80, bytes.length >> 7), bytes]);
const text = (bytes: number): Buffer => Buffer.from(randomBytes(bytes / 2).toString('hex'));

/** An object with a controller, as protobuf. */
function objectValue(bytes: number, isMarked = false): Buffer {
  const mark = isMarked ? [field(9, Buffer.of(8, 1))] : [];
  const owner = field(13, Buffer.concat([field(4, text(36)), Buffer.of(6 << 3, 1)]));
  const metadata = Buffer.concat([...[1, 3, 5].map((number) => field(number, text(36))), ...mark, owner]);
  const object = Buffer.concat([field(1, metadata), field(2, text(bytes))]);
  return Buffer.concat([Buffer.from('k8s\0'), field(1, field(1, Buffer.from('v1'))), field(2, object)]);
}

function kubernetesWrite(index: number): Write {
  const [round, step] = [Math.floor(index / 50), index % 50];
  const pod = (age: number): string => `/registry/pods/shop/web-${round - age}`;
  const event = (age: number): string => `/registry/events/shop/web-${round - age}.${step % 3}`;
  if (step < 5) return [pod(step), objectValue(3_000)];
  if (step < 7) return [pod(500), objectValue(3_000, true)];
  if (step < 8) return [pod(500)];
  if (step < 11) return [event(0), objectValue(500), true];
  if (step < 14) return [event(100)];
  if (step >= 18) return [`/registry/leases/kube-node-lease/node-${index % 1_000}`, objectValue(400)];
  const custom = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: {}, spec: text(1_500).toString() };
  return [`/registry/example.com/widgets/shop/w-${index % 200}`, Buffer.from(JSON.stringify(custom))];
}

const SHAPES: Record<string, { about: string; write: (index: number) => Write }> = {
  updates: { about: '200 B, no deletion', write: (index) => [`/bench/${index % 1_000}`, text(200)] },
  kubernetes: { about: 'leases, pods, events and custom objects; 8 % deletions', write: kubernetesWrite },
  queue: {
    about: '200 B; every second event is a deletion',
    write: (index) => (index % 2 === 0 ? [`/queue/${index}`, text(200)] : [`/queue/${index - 201}`]),
  },
};

/** Returns the CPU time of all threads of a process, in microseconds. */
function cpuOf(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`);
  const nanoseconds = threads.map((id) => Number.parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8')));
  return nanoseconds.reduce((sum, one) => sum + one, 0) / 1_000;
}

await using opened = new AsyncDisposableStack();
const scratch = opened.use(tempDir());
const etcd = opened.use(await startEtcd({ extraFlags: ['--unsafe-no-fsync'] }));
const keys = opened.use(new EtcdKeys({ endpoints: etcd.endpoints }));
const member = opened.use(new EtcdMember(etcd.endpoint, { endpoints: [] }));
const lease = await keys.grantLease(3_600);

const bucket = scratch.file('store');
mkdirSync(bucket);
const daemon = await spawnGuarded(
  process.execPath,
  [
    ...[...SERVICE_NODE_FLAGS, ...values['node-flags'].split(' ').filter(Boolean), await bundledProgram()],
    ...['snapshot', '--endpoints', etcd.endpoint, '--bucket', bucket, '--state-dir', scratch.file('state')],
    ...['--delta-snapshot-period', `${PERIOD_MS}ms`, '--cluster-name', CLUSTER],
  ],
  { env: { ...process.env, ...serviceEnvironment(), ETCD_OPS_NATS_SERVER: findBinary('nats-server') } },
);
opened.defer(() => daemon.stop());

async function awaitStored(isStored: (timeline: TimelineInventory) => boolean): Promise<void> {
  const check = async (): Promise<boolean> =>
    (await readInventory(new LocalStore(bucket), CLUSTER)).timelines.some(isStored);
  await until(check, { timeoutMs: 60_000, pollMs: 200, message: () => daemon.log() });
}

const written = new Map<string, number>();

/** Makes one revision for each event, at the rate if etcd keeps up. Returns the number of events. */
async function load(shape: string, ms: number): Promise<number> {
  const first = written.get(shape) ?? 0;
  let next = first;
  for (const begunMs = performance.now(); performance.now() - begunMs < ms;) {
    const due = Math.min(first + ((performance.now() - begunMs) * Number(values.rate)) / 1_000, next + 200);
    const writes: Promise<unknown>[] = [delay(TICK_MS)];
    while (next < due) {
      const [key, value, isLeased = false] = SHAPES[shape]!.write(next++);
      writes.push(keys.write([], [{ key: Buffer.from(key), value, lease: isLeased ? lease : 0n }]));
    }
    await Promise.all(writes);
  }
  written.set(shape, next);
  return next - first;
}

await awaitStored(({ fulls }) => fulls.length > 0);
const measured: { shape: string; revisions: string; cpuUs: number }[] = [];
for (const shape of values.shapes.split(',')) {
  // Warm up, so that V8 compiles the code for this shape and the last delta of the previous shape is uploaded.
  await load(shape, Number(values['warm-up']) * 1_000);
  const { revision: first } = await member.linearizableRead();
  const before = cpuOf(daemon.pid);
  const events = await load(shape, Number(values.seconds) * 1_000);
  const cpuUs = (cpuOf(daemon.pid) - before) / events;
  const { revision: head } = await member.linearizableRead();
  // A delta counts for the shape in which it ends, so each shape needs at least one.
  await awaitStored(({ deltas }) => deltas.some(({ last }) => last === head));
  measured.push({ shape, revisions: `${first}-${head}`, cpuUs });
  console.log(
    `${shape} (${SHAPES[shape]!.about}), ${events} events: ${cpuUs.toFixed(1)} us of CPU for each; ` +
      `peak ${memoryOf(daemon.pid).peakMb.toFixed(0)} MB; load ${loadavg()[0]!.toFixed(1)}`,
  );
}

const { stdout } = await promisify(execFile)(
  process.execPath,
  [...SERVICE_NODE_FLAGS, REVIEW_COST, etcd.endpoint, bucket, CLUSTER, ...measured.map(({ revisions }) => revisions)],
  { env: { ...process.env, ...serviceEnvironment() } },
);
const costs = JSON.parse(stdout) as number[];
for (const [index, { shape, cpuUs }] of measured.entries()) {
  const cost = costs[index]!;
  console.log(
    `${shape}, detection alone: ${cost.toFixed(1)} us for each event, ${((100 * cost) / cpuUs).toFixed(1)} % of the daemon's CPU time`,
  );
}
