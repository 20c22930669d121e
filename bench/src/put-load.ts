/**
 * A client in a separate thread that puts at a steady rate, and measures each put from its scheduled time. Each value begins with the time
 * at which it was sent.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { EtcdKeys } from '@etcd-ops/etcd-client';

export interface PutLoadOptions {
  endpoint: string;
  putsPerSecond: number;
  /** The number of keys that are written in rotation. The default is 1,000. */
  keys?: number;
}

const VALUE_BYTES = 200;
const { endpoint, putsPerSecond, keys = 1_000 } = workerData as PutLoadOptions;
const etcd = new EtcdKeys({ endpoints: [endpoint] });
const digits = String(keys - 1).length;
const running = new Set<Promise<void>>();
/** Latencies in milliseconds since the last report; a failed put counts as infinite. */
let latencies: number[] = [];
let serial = 0;
const beganMs = performance.now();

async function put(id: number, dueMs: number): Promise<void> {
  const key = Buffer.from(`load/${String(id % keys).padStart(digits, '0')}`);
  const value = Buffer.from(`${Date.now()} `.padEnd(VALUE_BYTES, 'v'));
  try {
    await etcd.write([], [{ key, value, lease: 0n }]);
    latencies.push(performance.now() - dueMs);
  } catch {
    latencies.push(Infinity);
  }
}

const timer = setInterval(() => {
  const nowMs = performance.now();
  for (;;) {
    const dueMs = beganMs + (serial * 1_000) / putsPerSecond;
    if (dueMs > nowMs) return;
    const one = put(serial++, dueMs).finally(() => running.delete(one));
    running.add(one);
  }
}, 1);

parentPort!.on('message', (message: 'report' | 'end') => {
  if (message === 'report') return report();
  clearInterval(timer);
  void Promise.all(running).then(() => {
    report();
    etcd[Symbol.dispose]();
    parentPort!.close();
  });
});

function report(): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
  parentPort!.postMessage(latencies);
  latencies = [];
}
