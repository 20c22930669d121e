import { performance } from 'node:perf_hooks';
import { connectBus, dispatchTask, ensureTopology, runTasks } from '@etcd-ops/bus';
import { eventually, natsOrSkip, oldestAndNewestNats } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { capacityOf } from './task-capacity.ts';

const MIB = 2 ** 20;

/** Stops the clock by which a worker decides that it can take more tasks, as if the process got no CPU. */
function starve(): Disposable {
  const spies = [
    vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 }),
    vi.spyOn(performance, 'eventLoopUtilization').mockReturnValue({ idle: 0, active: 0, utilization: 1 }),
  ];
  return { [Symbol.dispose]: () => spies.forEach((spy) => spy.mockRestore()) };
}

test.for([1, 10])('a small delta passes backlogs of %i MiB, which keep their order', async (mebibytes, context) => {
  await using nats = await natsOrSkip(context, oldestAndNewestNats().at(-1));
  await using bus = await connectBus({ url: nats.url, name: 'test' });
  await ensureTopology(bus);
  const busy = Array.from({ length: 20 }, (_, index) => `busy-${index}`);
  for (const [index, cluster] of [...busy, 'quiet'].entries()) {
    const createdAt = new Date(index).toISOString();
    await dispatchTask(bus, {
      version: 1,
      id: cluster,
      kind: 'delta',
      cause: 'period',
      cluster,
      cutSequence: 1,
      createdAt,
    });
  }
  using _starved = starve();
  const [started, stop, uploads] = [[] as string[], new AbortController(), Promise.withResolvers<void>()];
  const endOf = new Map<string, () => void>();
  const running = runTasks(bus, {
    ...capacityOf('delta', undefined, 400 * MIB),
    kind: 'delta',
    signal: stop.signal,
    hasSeveral: (what) => what === 'clusters',
    storeOf: () => 'bucket',
    measure: async ({ cluster }) => ({ bytes: cluster === 'quiet' ? 3_000 : mebibytes * MIB }),
    async handler({ cluster }) {
      started.push(cluster);
      if (cluster === 'quiet') return undefined;
      await Promise.race([uploads.promise, new Promise<void>((end) => endOf.set(cluster, end))]);
      return undefined;
    },
  });
  try {
    await eventually(() => started.includes('quiet'));
    expect(started).toHaveLength(5);
    // Each upload that ends frees capacity for the oldest backlog that waits.
    const waiting = busy.filter((cluster) => !started.includes(cluster));
    for (const [index, next] of waiting.slice(0, 8).entries()) {
      [...endOf.values()][index]!();
      await eventually(() => started.length > 5 + index);
      expect(started.at(-1)).toBe(next);
    }
    uploads.resolve();
    await eventually(() => started.length === busy.length + 1);
  } finally {
    uploads.resolve();
    stop.abort();
    await running;
  }
});
