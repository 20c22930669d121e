import { EtcdOpsError } from '@etcd-ops/core';
import {
  cutTail,
  eventually,
  oldestAndNewestNats,
  natsOrSkip,
  useRealTimeouts,
  type TestNats,
} from '@etcd-ops/test-kit';
import { JSONCodec } from 'nats';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Bus } from '../connection.ts';
import { TaskOutcome } from '../index.ts';
import { deadLetterSchema, type DeadLetter } from '../messages/tasks/dead-letter.ts';
import { progressSchema, type Progress } from '../messages/tasks/progress.ts';
import { taskResultSchema, type TaskResult } from '../messages/tasks/task-result.ts';
import type { TaskInput } from '../messages/tasks/task.ts';
import {
  bucketStream,
  DEAD_STREAM,
  HISTORY_STREAM,
  lastDoneKey,
  PROGRESS_SUBJECTS,
  STATE_BUCKET,
  TASKS_STREAM,
} from '../names.ts';
import { pull } from '../pull-request.ts';
import { attempts as attemptRecords, lastDone } from '../state.ts';
import { connectImpatientlyTo, connectTo } from '../testing/connect-to.ts';
import { ensureTopology } from '../topology.ts';
import { dispatchTask } from './dispatch-task.ts';
import { runTasks, type RunTasksOptions } from './run-tasks.ts';
import { ensureTaskConsumer } from './task-consumer.ts';
import type { TaskEvent } from './task-events.ts';

let counter = 0;
function gcTask(cluster: string, extra: { tick?: string; id?: string } = {}): TaskInput {
  const id = extra.id ?? `task-${++counter}`;
  return { version: 1, id, kind: 'gc', cluster, createdAt: new Date().toISOString(), cause: 'request', ...extra };
}

describe.each(oldestAndNewestNats())('nats-server %s', (version) => {
  const stacks: AsyncDisposableStack[] = [];
  afterEach(async () => {
    for (const stack of stacks.splice(0)) await stack.disposeAsync();
  });

  /** `failing`: the server will fail, so the worker uses short timeouts. */
  async function setUp(context: Parameters<typeof natsOrSkip>[0], { failing = false } = {}) {
    const stack = new AsyncDisposableStack();
    stacks.push(stack);
    const server: TestNats = stack.use(await natsOrSkip(context, version));
    const bus = stack.use(await connectTo(server));
    const workerBus = failing ? stack.use(await connectImpatientlyTo(server)) : bus;
    await ensureTopology(bus);
    /** Starts a worker that stops with the test. */
    const work = (options: Partial<RunTasksOptions<'gc'>> & Pick<RunTasksOptions<'gc'>, 'handler'>) => {
      const events: TaskEvent[] = [];
      const stop = new AbortController();
      const running = runTasks(workerBus, {
        kind: 'gc',
        concurrencyMax: 4,
        backoffMs: 50,
        signal: stop.signal,
        onEvent: (event) => events.push(event),
        ...options,
      });
      const end = async () => {
        stop.abort();
        await running;
      };
      stack.defer(end);
      return { events, end, count: (type: TaskEvent['type']) => events.filter((event) => event.type === type).length };
    };
    return { server, bus, work };
  }

  const queued = async (bus: Bus) => (await (await bus.jsm()).streams.info(TASKS_STREAM)).state.messages;

  async function deadLetters(bus: Bus): Promise<DeadLetter[]> {
    return stored(bus, DEAD_STREAM, (json) => deadLetterSchema.parse(json));
  }

  async function history(bus: Bus): Promise<TaskResult[]> {
    return stored(bus, HISTORY_STREAM, (json) => taskResultSchema.parse(json));
  }

  test('a cluster has one task of a kind in the queue, and the next only when that one is done', async (context) => {
    const { bus, work } = await setUp(context);
    const go = Promise.withResolvers<void>();
    expect(await dispatchTask(bus, gcTask('a'))).toBe('accepted');
    expect(await dispatchTask(bus, gcTask('a'))).toBe('busy');
    const { count } = work({ handler: async () => (await go.promise, undefined) });
    await eventually(() => count('started') === 1);
    expect(await dispatchTask(bus, gcTask('a'))).toBe('busy');
    expect(await dispatchTask(bus, gcTask('b'))).toBe('accepted');
    go.resolve();
    await eventually(() => count('done') === 2);
    expect(await dispatchTask(bus, gcTask('a'))).toBe('accepted');
  });

  test('the time of the first failure outlasts retries and tasks, until a success', async (context) => {
    const { bus, work } = await setUp(context);
    let nowMs = 0;
    work({
      attemptsMax: 2,
      now: () => nowMs,
      async handler({ id }) {
        nowMs += 1_000;
        if (id !== 'good') {
          throw new EtcdOpsError('ETCD_UNREACHABLE', { message: 'away' });
        }
        return undefined;
      },
    });
    const times = [];
    for (const id of ['first', 'second', 'good', 'third']) {
      await dispatchTask(bus, gcTask('a', { id }));
      await eventually(async () => (await queued(bus)) === 0);
      const since = (await lastDone(bus).get(lastDoneKey('gc', 'a')))?.value.failingSince;
      times.push(since && Date.parse(since));
    }
    expect(times).toEqual([1_000, 1_000, undefined, 6_000]);
  });

  test('of many schedulers one dispatches a tick', async (context) => {
    const { bus } = await setUp(context);
    const tick = '2026-11-20T06:00:00Z';
    const same = await Promise.all(Array.from({ length: 20 }, () => dispatchTask(bus, gcTask('a', { tick }))));
    expect(same.toSorted()).toEqual(['accepted', ...Array.from({ length: 19 }, () => 'duplicate')]);
    const others = await Promise.all(Array.from({ length: 20 }, () => dispatchTask(bus, gcTask('b'))));
    expect(others.toSorted()).toEqual(['accepted', ...Array.from({ length: 19 }, () => 'busy')]);
  });

  test('a tick that was refused while the previous task was running can be dispatched again', async (context) => {
    const { bus, work } = await setUp(context);
    const tick = '2026-11-20T06:00:00Z';
    await dispatchTask(bus, gcTask('a'));
    expect(await dispatchTask(bus, gcTask('a', { tick }))).toBe('busy');
    const { count } = work({ handler: () => Promise.resolve(undefined) });
    await eventually(() => count('done') === 1);
    expect(await dispatchTask(bus, gcTask('a', { tick }))).toBe('accepted');
    await eventually(() => count('done') === 2);
  });

  test('a finished tick is not repeated, whichever scheduler dispatches it again', async (context) => {
    const { bus, work } = await setUp(context);
    const ticks: string[] = [];
    const { count } = work({
      handler: (task) => (ticks.push(task.tick!), Promise.resolve(TaskOutcome.of('gc', { swept: 3 }))),
    });
    const bring = async (tick: string, messageId: string) => {
      await eventually(async () => (await queued(bus)) === 0);
      return dispatchTask(bus, gcTask('a', { tick }), { messageId });
    };
    await bring('2026-11-20T06:20:00Z', 'one');
    await eventually(() => count('done') === 1);
    await bring('2026-11-20T06:20:00Z', 'two');
    await bring('2026-11-20T06:00:00Z', 'three');
    await bring('2026-11-20T06:40:00Z', 'four');
    await eventually(() => count('done') === 2);
    expect(count('already-done')).toBe(2);
    expect(ticks).toEqual(['2026-11-20T06:20:00Z', '2026-11-20T06:40:00Z']);
    const last = await lastDone(bus).get(lastDoneKey('gc', 'a'));
    expect(last?.value).toMatchObject({ ok: true, tick: '2026-11-20T06:40:00Z', summary: { swept: 3 } });

    // The clock was far ahead for one tick.
    await bring('2126-11-20T07:00:00Z', 'ahead');
    await bring('2026-11-20T07:00:00Z', 'set back');
    await eventually(() => ticks.length === 4);
  });

  test('tasks of one tick have the same id in all clusters, and each is done and recorded in the history', async (context) => {
    const { bus, work } = await setUp(context);
    const clusters = Array.from({ length: 40 }, (_, index) => `c${index + 10}`);
    const tick = '2026-11-20T06:20:00Z';
    for (const cluster of clusters) await dispatchTask(bus, gcTask(cluster, { tick, id: `gc-${tick}` }));
    const done: string[] = [];
    // The next task starts while the previous one is being reported.
    const { count } = work({
      handler: ({ cluster }) => (done.push(cluster), Promise.resolve(TaskOutcome.of('gc', { spec: cluster }))),
    });
    await eventually(() => count('done') === clusters.length);
    expect(done.toSorted()).toEqual(clusters);
    const lines = new Map((await history(bus)).map(({ cluster, summary }) => [cluster, summary]));
    expect(lines).toEqual(new Map(clusters.map((cluster) => [cluster, { spec: cluster }])));
  });

  test('a long task is not redelivered to another worker', async (context) => {
    const { bus, work } = await setUp(context);
    const starts: number[] = [];
    const { count } = work({
      ackWaitMs: 2_500,
      handler: async (_, { attempt }) => (starts.push(attempt), await delay(6_000), undefined),
    });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => count('done') === 1);
    expect(starts).toEqual([1]);
  });

  test('a task that keeps failing becomes a dead letter, and its subject is free', async (context) => {
    const { bus, work } = await setUp(context);
    const attempts: number[] = [];
    const { events, count } = work({
      attemptsMax: 3,
      handler: (_, { attempt }) => {
        attempts.push(attempt);
        return Promise.reject(new EtcdOpsError('STORE_FAILED', { message: 'The store is full' }));
      },
    });
    const task = gcTask('a');
    await dispatchTask(bus, task);
    await eventually(() => count('dead') === 1);
    expect(attempts).toEqual([1, 2, 3]);
    expect(events.filter((event) => event.type === 'failed').map(({ attempt }) => attempt)).toEqual([1, 2, 3]);
    const failure = { code: 'STORE_FAILED', message: 'The store is full' };
    expect(await deadLetters(bus)).toMatchObject([{ task: { id: task.id }, attempts: 3, cause: failure }]);
    expect(await history(bus)).toMatchObject([{ taskId: task.id, ok: false, failure }]);
    expect(await queued(bus)).toBe(0);
    expect(await dispatchTask(bus, gcTask('a'))).toBe('accepted');
  });

  test('an outage creates one dead letter: the next task stays in the queue until it succeeds, whatever the error', async (context) => {
    const { bus, work } = await setUp(context);
    const attempts: number[] = [];
    const { count } = work({
      attemptsMax: (last) => (last?.ok === false ? Infinity : 2),
      handler: (task, { attempt }) => {
        if (task.tick === undefined) attempts.push(attempt);
        if (attempts.length > 3) return Promise.resolve(undefined);
        const code = attempts.length === 2 ? 'STORE_DENIED' : 'STORE_FAILED';
        return Promise.reject(new EtcdOpsError(code, { message: 'The store is away' }));
      },
    });
    await dispatchTask(bus, { ...gcTask('a'), tick: new Date(0).toISOString() });
    await eventually(() => count('dead') === 1);
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => count('done') === 1);
    expect(attempts).toEqual([1, 2, 3, 4]);
    expect(await deadLetters(bus)).toHaveLength(1);
    expect(await queued(bus)).toBe(0);
  });

  test('a permanent error ends a task at once; the text of foreign errors is not recorded', async (context) => {
    const { bus, work } = await setUp(context);
    const { count } = work({
      attemptsMax: 1,
      handler: (task) =>
        Promise.reject(
          task.cluster === 'a'
            ? new EtcdOpsError('NO_BACKUP', { message: 'Nothing there' })
            : new Error('password=hunter2'),
        ),
    });
    await dispatchTask(bus, gcTask('a'));
    await dispatchTask(bus, gcTask('b'));
    await eventually(() => count('dead') === 2);
    const letters = await deadLetters(bus);
    expect(letters.map(({ cause }) => cause.code).toSorted()).toEqual(['INTERNAL', 'NO_BACKUP']);
    expect(JSON.stringify(letters)).not.toContain('hunter2');
  });

  test('a task that crashes its workers becomes a dead letter without another attempt', async (context) => {
    const { bus, work } = await setUp(context);
    const consumer = await ensureTaskConsumer(bus, { kind: 'gc', pool: 'any', ackWaitMs: 300 });
    await dispatchTask(bus, gcTask('a'));
    for (let vanished = 0; vanished < 2; vanished++) {
      const { messages } = await pull(bus, { stream: TASKS_STREAM, consumer, batch: 1, expiresMs: 5_000 });
      expect(messages).toHaveLength(1);
    }
    // With a second slot, a fourth delivery could overtake the third.
    const { count } = work({
      concurrencyMax: 1,
      attemptsMax: 2,
      ackWaitMs: 300,
      handler: () => Promise.resolve(undefined),
    });
    // There may be several dead letters: if writing one takes too long, the task is redelivered.
    await eventually(() => count('dead') >= 1);
    expect(count('started')).toBe(0);
    expect((await deadLetters(bus))[0]).toMatchObject({ attempts: 2, cause: { code: 'WORKER_VANISHED' } });
    expect(await queued(bus)).toBe(0);
  });

  /** Makes the queue redeliver a task, as it does after missing heartbeats. */
  async function takeBack(bus: Bus): Promise<void> {
    const { last_seq: sequence } = (await (await bus.jsm()).streams.info(TASKS_STREAM)).state;
    bus.nc.publish(`$JS.ACK.${TASKS_STREAM}.gc.1.${sequence}.1.0.0`, '-NAK');
  }

  test('a task redelivered while its worker is running is left to that worker, and uses up no attempt', async (context) => {
    const { bus, work } = await setUp(context);
    const first = Promise.withResolvers<TaskOutcome<'gc'>>();
    const { count } = work({
      attemptsMax: 2,
      handler: (_, { attempt }) => (attempt === 1 ? first.promise : Promise.resolve(undefined)),
    });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => count('started') === 1);
    for (const times of [1, 2, 3]) {
      await takeBack(bus);
      await eventually(() => count('left') === times);
    }
    expect(count('started')).toBe(1);
    first.reject(new Error('This time it was in vain'));
    await eventually(() => count('done') === 1);
    expect([count('failed'), count('dead')]).toEqual([1, 0]);
    expect(await queued(bus)).toBe(0);
  });

  test('a stopping worker hands back a task that was left to it, and no attempt is used up', async (context) => {
    const { bus, work } = await setUp(context);
    const stopping = work({
      attemptsMax: 1,
      drainTimeoutMs: 0,
      handler: (_, { signal }) =>
        new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('Stopped')))),
    });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => stopping.count('started') === 1);
    for (const times of [1, 2, 3]) {
      await takeBack(bus);
      await eventually(() => stopping.count('left') === times);
    }
    await stopping.end();
    const { count } = work({ attemptsMax: 1, handler: () => Promise.resolve(undefined) });
    await eventually(() => count('done') + count('dead') === 1);
    expect(count('done')).toBe(1);
  });

  test('a task that is cancelled because its process stops has not failed', async (context) => {
    const { bus, work } = await setUp(context);
    const error = new EtcdOpsError('CANCELLED', { message: 'The daemon stops', facts: { stopping: 'process' } });
    const stopping = work({ attemptsMax: 1, handler: () => Promise.reject(error) });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => stopping.count('started') === 1);
    await stopping.end();
    expect([stopping.count('started'), stopping.count('failed')]).toEqual([1, 0]);
    const { count } = work({ attemptsMax: 1, handler: () => Promise.resolve(undefined) });
    await eventually(() => count('done') === 1);
  });

  test('a task is not left for ever to a worker that cannot report', async (context) => {
    const { bus, work } = await setUp(context);
    const seen: TaskEvent['type'][] = [];
    work({
      findUnreported: () => Promise.resolve('working'),
      handler: () => Promise.resolve(undefined),
      onEvent: ({ type }) => {
        seen.push(type);
        if (type === 'left') void takeBack(bus);
      },
    });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => seen.includes('done'));
    expect(seen).toEqual([...Array.from({ length: 119 }, () => 'left'), 'started', 'done']);
  });

  test('a delivery that arrives during the search for unreported work does not give the task up', async (context) => {
    const { bus, work } = await setUp(context);
    const search = Promise.withResolvers<TaskOutcome<'gc'>>();
    let searches = 0;
    const { count } = work({
      attemptsMax: 1,
      concurrencyMax: 2,
      findUnreported: () => (++searches === 1 ? search.promise : Promise.reject(new Error('The target is locked'))),
      handler: () => Promise.resolve(undefined),
    });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => searches === 1);
    await takeBack(bus);
    await eventually(() => count('left') + count('dead') === 1);
    search.resolve(TaskOutcome.of('gc', {}));
    await eventually(() => count('done') === 1);
    expect(count('dead')).toBe(0);
  });

  test('a worker that fails because another one was faster records the result of that one', async (context) => {
    const { bus, work } = await setUp(context);
    let done: TaskOutcome<'gc'> | undefined;
    const { count } = work({
      findUnreported: () => Promise.resolve(done),
      handler: () => {
        done = TaskOutcome.of('gc', { spec: 'another' });
        return Promise.reject(new EtcdOpsError('TARGET_OCCUPIED', { message: 'There is something' }));
      },
    });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => count('done') + count('dead') === 1);
    expect(await history(bus)).toMatchObject([{ ok: true, summary: { spec: 'another' } }]);
  });

  test('a task whose records are unreadable for a while loses no attempt', async (context) => {
    const { bus, work } = await setUp(context);
    await (await bus.jsm()).streams.delete(bucketStream(STATE_BUCKET));
    const { count, events } = work({ attemptsMax: 1, handler: () => Promise.resolve(undefined) });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => count('bus-failed') >= 2);
    await ensureTopology(bus);
    await eventually(() => count('done') + count('dead') === 1);
    expect(events.find(({ type }) => type === 'started')).toMatchObject({ attempt: 1 });
    expect(count('done')).toBe(1);
  });

  test('an undecodable task does not stay in the queue', async (context) => {
    const { bus, work } = await setUp(context);
    const { count } = work({ handler: () => Promise.resolve(undefined) });
    await bus.js.publish('etcdops.task.gc.any.a', 'no json');
    await bus.js.publish('etcdops.task.gc.any.b', JSON.stringify({ ...gcTask('b'), cause: 'nonsense' }));
    await eventually(() => count('dead') === 2);
    expect((await deadLetters(bus)).map(({ cause }) => cause.code)).toEqual([
      'BUS_MESSAGE_INVALID',
      'BUS_MESSAGE_INVALID',
    ]);
    expect(await queued(bus)).toBe(0);
  });

  test('a cluster whose tasks always fail does not delay others', async (context) => {
    const { bus, work } = await setUp(context);
    const { count } = work({
      concurrencyMax: 1,
      backoffMs: 60_000,
      handler: (task) =>
        task.cluster.startsWith('bad') ? Promise.reject(new Error('poison')) : Promise.resolve(undefined),
    });
    for (const cluster of ['bad1', 'bad2', 'good1', 'good2']) await dispatchTask(bus, gcTask(cluster));
    // Long before the failing task is due again.
    await eventually(() => count('done') === 2);
    expect(count('failed')).toBe(2);
  });

  test('tasks wait for their store without a slot or an attempt, also when their worker is replaced', async (context) => {
    const { bus, work } = await setUp(context);
    const failure = { code: 'STORE_UNREACHABLE', message: 'away' };
    let isAway = false;
    const first = work({
      concurrencyMax: 1,
      attemptsMax: 1,
      obstacleOf: ({ cluster }) =>
        isAway && cluster !== 'good' ? { reason: 'store', message: 'away', failure } : undefined,
      confirmOutage: async () => (isAway = true),
      async handler({ cluster }) {
        if (cluster === 'good') return undefined;
        throw new EtcdOpsError('STORE_UNREACHABLE', { message: 'away' });
      },
    });
    for (const cluster of ['a', 'b', 'good']) await dispatchTask(bus, gcTask(cluster));
    const waiting = async () =>
      (await attemptRecords(bus).all('attempt.')).filter(({ value }) => value.waitingFor !== undefined);
    await eventually(async () => first.count('done') === 1 && (await waiting()).length === 2);
    expect((await waiting())[0]?.value).toMatchObject({ attempts: 0, failure, waitingFor: { reason: 'store' } });
    await first.end();
    const second = work({ attemptsMax: 1, handler: async () => undefined });
    await eventually(() => second.count('done') === 2);
    expect(await attemptRecords(bus).all('attempt.')).toEqual([]);
  });

  test('a task that arrives while its worker stops keeps its attempt', async (context) => {
    const { bus, work } = await setUp(context);
    await dispatchTask(bus, gcTask('a'));
    const first = work({ attemptsMax: 1, handler: async () => undefined });
    const subscribe = bus.nc.subscribe.bind(bus.nc);
    const spy = vi.spyOn(bus.nc, 'subscribe').mockImplementation((subject, options) =>
      subscribe(subject, {
        callback(error, message) {
          if (message.reply?.startsWith('$JS.ACK.') === true) void first.end();
          options!.callback!(error, message);
        },
      }),
    );
    await eventually(() => first.count('released') === 1);
    spy.mockRestore();
    const second = work({ attemptsMax: 1, handler: async () => undefined });
    await eventually(() => second.count('done') + second.count('dead') === 1);
    expect(await history(bus)).toMatchObject([{ ok: true, attempt: 1 }]);
  });

  test('a task whose handler ignores the stop of its worker keeps its attempt', async (context) => {
    const { bus, work } = await setUp(context);
    await dispatchTask(bus, gcTask('a'));
    const first = work({ attemptsMax: 1, drainTimeoutMs: 1, handler: () => new Promise(() => {}) });
    await eventually(() => first.count('started') === 1);
    await first.end();
    const second = work({ attemptsMax: 1, handler: async () => undefined });
    await eventually(() => second.count('done') + second.count('dead') === 1);
    expect(await history(bus)).toMatchObject([{ ok: true, attempt: 1 }]);
  });

  test('a task that waits in a busy worker moves to one that starts later', async (context) => {
    const { bus, work } = await setUp(context);
    const go = Promise.withResolvers<undefined>();
    const busy = work({ concurrencyMax: 1, handler: () => go.promise });
    for (const cluster of ['a', 'b']) await dispatchTask(bus, gcTask(cluster));
    await eventually(() => busy.count('waiting') === 1);
    const idle = work({ attemptsMax: 1, handler: async () => undefined });
    await eventually(() => idle.count('done') === 1);
    expect(await history(bus)).toMatchObject([{ cluster: 'b', attempt: 1 }]);
    go.resolve(undefined);
  });

  test('no more tasks run at the same time than configured', async (context) => {
    const { bus, work } = await setUp(context);
    const three = Promise.withResolvers<void>();
    let now = 0;
    let most = 0;
    const { count } = work({
      concurrencyMax: 3,
      handler: async () => {
        most = Math.max(most, ++now);
        if (now === 3) three.resolve();
        await three.promise;
        // Time in which a fourth task would start.
        await delay(50);
        now--;
        return undefined;
      },
    });
    for (let cluster = 0; cluster < 12; cluster++) await dispatchTask(bus, gcTask(`c${cluster}`));
    await eventually(() => count('done') === 12);
    expect(most).toBe(3);
  });

  test('a stopping worker finishes its tasks, and hands back those it cannot finish', async (context) => {
    const { bus, work } = await setUp(context);
    const first = work({
      drainTimeoutMs: 2_000,
      handler: async (task, { signal }) => {
        if (task.cluster === 'short') await delay(200);
        else await delay(60_000, undefined, { signal });
        return undefined;
      },
    });
    await dispatchTask(bus, gcTask('short'));
    await dispatchTask(bus, gcTask('long'));
    await eventually(() => first.count('started') === 2);
    const begun = performance.now();
    await first.end();
    // The worker did not wait until the long task would have ended.
    expect(performance.now() - begun).toBeLessThan(30_000);
    expect([first.count('done'), first.count('released')]).toEqual([1, 1]);
    const attempts: number[] = [];
    const second = work({ handler: (_, { attempt }) => (attempts.push(attempt), Promise.resolve(undefined)) });
    // The task is redelivered at once, not after its acknowledgement timeout or the pause of a failed attempt.
    await eventually(() => second.count('done') === 1);
    expect(attempts).toEqual([1]);
  });

  test('a deleted consumer is created again', async (context) => {
    const { bus, work } = await setUp(context);
    const { count } = work({ concurrencyMax: 2, handler: () => Promise.resolve(undefined) });
    await dispatchTask(bus, gcTask('a'));
    await eventually(() => count('done') === 1);
    await (await bus.jsm()).consumers.delete(TASKS_STREAM, 'gc');
    await eventually(() => count('consumer-gone') > 0);
    await dispatchTask(bus, gcTask('b'));
    await eventually(() => count('done') === 2);
  });

  test('a worker that starts while NATS does not respond waits for it', async (context) => {
    useRealTimeouts();
    const { server, bus, work } = await setUp(context, { failing: true });
    await dispatchTask(bus, gcTask('a'));
    await server.pause();
    const { count } = work({ handler: () => Promise.resolve(undefined) });
    await eventually(() => count('bus-failed') > 0);
    server.resume();
    await eventually(() => count('done') === 1);
  });

  test('tasks finished before a server was killed are not repeated', async (context) => {
    useRealTimeouts();
    const { server, bus, work } = await setUp(context, { failing: true });
    const done = new Map<string, number>();
    const { count } = work({
      handler: (task) => (done.set(task.cluster, (done.get(task.cluster) ?? 0) + 1), Promise.resolve(undefined)),
    });
    for (let cluster = 0; cluster < 20; cluster++) await dispatchTask(bus, gcTask(`c${cluster}`));
    await eventually(() => count('done') === 20);
    // nats-server 2.9 loses the most recent acknowledgements: the tasks are redelivered, and recognised as done.
    await server.kill();
    await server.start();
    await eventually(() => bus.disconnects > 0 && bus.connected);
    await dispatchTask(bus, gcTask('after'));
    await eventually(async () => done.get('after') === 1 && (await queued(bus)) === 0);
    expect([...done.values()].every((times) => times === 1)).toBe(true);
  });

  test('a task that finished while NATS was away is reported later, and not repeated', async (context) => {
    useRealTimeouts();
    const { server, bus, work } = await setUp(context, { failing: true });
    let calls = 0;
    const { count } = work({
      // With a second slot, a further redelivery could report the task at the same time.
      concurrencyMax: 1,
      ackWaitMs: 1_000,
      // If the redelivery counted as an attempt, the task would become a dead letter.
      attemptsMax: 1,
      handler: async () => {
        calls++;
        await server.kill();
        return TaskOutcome.of('gc', { swept: 1 });
      },
    });
    await dispatchTask(bus, gcTask('a', { id: 'once' }));
    await eventually(() => count('bus-failed') > 0);
    await server.start();
    // The worker's connection may be back before the test's, which drops what is sent until then.
    await eventually(() => count('done') === 1 && bus.connected);
    expect([calls, count('started'), count('dead')]).toEqual([1, 1, 0]);
    expect(await history(bus)).toMatchObject([{ taskId: 'once', ok: true, summary: { swept: 1 } }]);
    expect(await queued(bus)).toBe(0);
  });

  test('progress is published; a task without changes leaves no line in the history', async (context) => {
    const { bus, work } = await setUp(context);
    const seen: Progress[] = [];
    bus.nc.subscribe(PROGRESS_SUBJECTS, {
      callback: (_, message) => seen.push(progressSchema.parse(JSONCodec().decode(message.data))),
    });
    // Progress messages depend on the time since the last one.
    const nowMs = Date.now();
    const { count } = work({
      now: () => nowMs,
      handler: (task, { progress }) => {
        for (let bytesDone = 0; bytesDone <= 100; bytesDone++) progress({ phase: 'copy', bytesDone, bytesTotal: 100 });
        return Promise.resolve(TaskOutcome.of('gc', {}, { changed: task.cluster === 'a' }));
      },
    });
    await dispatchTask(bus, gcTask('a'));
    await dispatchTask(bus, gcTask('b'));
    await eventually(() => count('done') === 2 && seen.length >= 4);
    expect(seen).toHaveLength(4);
    expect(seen.at(-1)).toMatchObject({ phase: 'copy', bytesDone: 100, bytesTotal: 100 });
    expect((await history(bus)).map(({ cluster }) => cluster)).toEqual(['a']);
  });

  test('the first success after a failure is in the history, even if it had nothing to do', async (context) => {
    const { bus, work } = await setUp(context);
    work({
      async handler({ id }) {
        if (id === 'denied') throw new EtcdOpsError('STORE_DENIED', { message: 'The key was rotated' });
        return TaskOutcome.of('gc', {}, { changed: false });
      },
    });
    for (const id of ['before', 'denied', 'recovered', 'after']) {
      await dispatchTask(bus, gcTask('a', { id }));
      await eventually(async () => (await queued(bus)) === 0);
    }
    expect(await history(bus)).toMatchObject([
      { taskId: 'denied', ok: false },
      { taskId: 'recovered', ok: true },
    ]);
  });

  test.for([
    { atWork: false, polled: false, indexed: false },
    { atWork: false, polled: true, indexed: false },
    { atWork: false, polled: true, indexed: true },
    { atWork: true, polled: false, indexed: false },
    { atWork: true, polled: true, indexed: false },
  ])(
    'a server that lost the tail of its queue blocks no subject (at work: $atWork, looked at: $looked, indexed: $indexed)',
    async ({ atWork, polled, indexed }, context) => {
      useRealTimeouts();
      const { server, bus, work } = await setUp(context, { failing: true });
      const done: string[] = [];
      const go = Promise.withResolvers<void>();
      const { end, count } = work({
        // nats-server 2.9 may have lost acknowledgements as well: such a task is redelivered after its acknowledgement timeout.
        ackWaitMs: 1_000,
        handler: async ({ id }) => {
          if (id === 'slow') await go.promise;
          done.push(id);
          return undefined;
        },
      });
      // This task is never processed, which keeps the queue's file in place.
      const createdAt = new Date().toISOString();
      await dispatchTask(bus, { version: 1, id: 'full', kind: 'full', cluster: 'a', createdAt, cause: 'request' });
      for (let n = 1; n <= 5; n++) {
        await dispatchTask(bus, gcTask('a', { id: `before-${n}` }));
        await eventually(async () => (await queued(bus)) === 1);
        // Slow enough that nats-server 2.9 writes its index after each task: it then knows of deletions whose messages are lost.
        if (indexed) await delay(600);
      }
      if (atWork) await dispatchTask(bus, gcTask('b', { id: 'slow' }));
      await eventually(() => count('started') >= (atWork ? 6 : 5));
      const lastSequence = async () => (await (await bus.jsm()).streams.info(TASKS_STREAM)).state.last_seq;
      await server.kill();
      expect(await cutTail(server.storeDir, atWork ? 600 : 100, (stream) => stream === TASKS_STREAM)).toBe(1);
      await server.start();
      await eventually(() => bus.connected);
      const hasPolled = async () => {
        const { delivered, num_waiting } = await (await bus.jsm()).consumers.info(TASKS_STREAM, 'gc');
        return num_waiting > 0 && delivered.stream_seq <= (await lastSequence());
      };
      // First the worker has to notice that the queue contains no task for it.
      if (polled) await eventually(hasPolled);
      // The new task gets a sequence that the consumer has delivered before. nats-server 2.9 may also lose tasks queued before the worker's
      // check.
      let tries = 0;
      const isFree = async () => {
        if (done.some((id) => id.startsWith('after'))) return true;
        await dispatchTask(bus, gcTask('a', { id: `after-${++tries}` }));
        return false;
      };
      // The problem may be found only when a worker that was idle for long checks the queue.
      await eventually(isFree, { intervalMs: 50 });
      go.resolve();
      await eventually(async () => (await queued(bus)) === 1);
      await end();
    },
  );
});

async function stored<T>(bus: Bus, stream: string, parse: (json: unknown) => T): Promise<T[]> {
  const jsm = await bus.jsm();
  const { state } = await jsm.streams.info(stream);
  const found: T[] = [];
  for (let sequence = state.first_seq; sequence <= state.last_seq; sequence++) {
    const message = await jsm.streams.getMessage(stream, { seq: sequence });
    found.push(parse(JSON.parse(message.string())));
  }
  return found;
}
