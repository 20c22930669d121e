import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cutTail, eventually, useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { TASKS_STREAM } from '../names.ts';
import { dispatchTask } from '../tasks/dispatch-task.ts';
import { runTasks } from '../tasks/run-tasks.ts';
import type { TaskEvent } from '../tasks/task-events.ts';
import { connectAs, refusalsOf, twoAccountsOrSkip } from '../testing/two-accounts.ts';
import { ensureTopology } from '../topology.ts';

/** In this version the index of deletions may be newer than the messages. */
const VERSION = '2.9';
/** Each has more than 200 bytes. */
const TASKS = 24;
/** Offset of the last delivered sequence in a consumer's file, while all sequences are below 128. */
const DELIVERED_AT = 5;

test('a service without permission to purge the queue reports what the operator has to do, and processes all readable tasks', async (context) => {
  useRealTimeouts();
  await using server = await twoAccountsOrSkip(context, VERSION);
  await using operator = await connectAs(server, 'operator');
  await ensureTopology(operator, { part: 'core' });
  await using scheduler = await connectAs(server, 'scheduler');
  // A request that is sent while the server is down is retried only after the timeout.
  await using bus = await connectAs(server, 'garbage-collector', 2_000);
  const refused = refusalsOf(bus);
  const events: TaskEvent[] = [];
  const done: string[] = [];
  const stop = new AbortController();
  const running = runTasks(bus, {
    kind: 'gc',
    concurrencyMax: 1,
    signal: stop.signal,
    onEvent: (event) => void events.push(event),
    handler: ({ cluster }) => (done.push(cluster), Promise.resolve(undefined)),
  });
  const ask = async (cluster: string, kind: 'gc' | 'full' = 'gc'): Promise<void> => {
    const createdAt = new Date().toISOString();
    await dispatchTask(scheduler, { version: 1, id: cluster, kind, cluster, createdAt, cause: 'request' });
  };
  const jsm = await operator.jsm();
  const queued = async (): Promise<number> => (await jsm.streams.info(TASKS_STREAM)).state.messages;
  try {
    // This task is never processed, which keeps the queue's file in place.
    await ask('stays', 'full');
    for (let n = 1; n <= TASKS; n++) {
      await ask(`before-${n}`);
      await eventually(async () => done.length === n && (await queued()) === 1);
    }
    // The server records deliveries on disk only after its answers: wait for that.
    const state = join(server.storeDir, 'jetstream', 'CORE', 'streams', TASKS_STREAM, 'obs', 'gc', 'o.dat');
    const recorded = await eventually(async () => {
      const bytes = await readFile(state);
      return bytes[DELIVERED_AT] === TASKS + 1 && bytes;
    });
    await server.kill();
    // The server empties the file before each write, and the kill may have come in between.
    await writeFile(state, recorded);
    expect(await cutTail(server.storeDir, 4_000, (stream) => stream === TASKS_STREAM, 'CORE')).toBe(1);
    await server.start();
    await eventually(() => events.some(({ type }) => type === 'tasks-unreadable'));
    let asked = 0;
    const isPulled = async (): Promise<boolean> => {
      if (done.some((cluster) => cluster.startsWith('after'))) return true;
      await ask(`after-${++asked}`);
      return false;
    };
    await eventually(isPulled, { intervalMs: 200 });
  } finally {
    stop.abort();
    await running;
  }
  expect(refused).toContain(`publish $JS.API.STREAM.PURGE.${TASKS_STREAM}`);
  const told = events.find((event) => event.type === 'tasks-unreadable');
  expect(told?.error.remedy).toContain(`nats stream purge ${TASKS_STREAM}`);
});
