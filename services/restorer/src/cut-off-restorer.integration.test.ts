import {
  callApi,
  DEAD_STREAM,
  HISTORY_STREAM,
  jobAnswerSchema,
  restoreAnswerSchema,
  statusAnswerSchema,
  type Bus,
} from '@etcd-ops/bus';
import {
  eventually,
  faultProxy,
  freePorts,
  startEtcd,
  useRealTimeouts,
  type FaultProxy,
  type GuardedProcess,
} from '@etcd-ops/test-kit';
import { existsSync, writeFileSync } from 'node:fs';
import { expect, test, type TestContext } from 'vitest';
import { spawnRestorer } from './testing/spawn-restorer.ts';
import { CLUSTER, need, storeFull, RestorerFixture } from './testing/restorer-fixture.ts';

useRealTimeouts();

/** Timeout after which a restorer without a heartbeat counts as lost. */
const SILENCE = { ETCD_OPS_TASK_ACK_WAIT_MS: '1000' } as const;

interface Scene extends AsyncDisposable {
  fixture: RestorerFixture;
  /** The restorer that keeps restoring, but cannot reach NATS. */
  first: GuardedProcess;
  /** Was given the task, and left it to the first one. */
  second: GuardedProcess;
  network: FaultProxy;
  /** Metrics URL of the first restorer. */
  metricsUrl: string;
  id: string;
  /** Lets the first restorer continue. */
  goOn: () => void;
}

/** Cuts a restorer off from NATS in the middle of a restore, for longer than the heartbeat timeout. */
async function cutOff(ctx: TestContext, attemptsMax: string): Promise<Scene> {
  need(ctx, 'etcd', 'nats-server');
  await using stack = new AsyncDisposableStack();
  const source = stack.use(await startEtcd());
  await source.etcdctl('put', 'a', '1');
  const fixture = stack.use(await RestorerFixture.openWithoutRestorer(source.endpoints));
  await storeFull(fixture, source);
  const network = stack.use(await faultProxy(fixture.nats.url));
  const settings = { ...SILENCE, ETCD_OPS_RESTORE_ATTEMPTS_MAX: attemptsMax };
  const gate = fixture.dir.file('gate');
  const natsUrl = `nats://127.0.0.1:${network.port}`;
  const [port] = await freePorts(1);
  const ofFirst = { ...settings, pausedUntil: gate, ETCD_OPS_HTTP_PORT: String(port) };
  const first = await spawnRestorer(fixture, { ...ofFirst, ETCD_OPS_NATS_URL: natsUrl });
  stack.defer(() => first.kill());
  await eventually(() => callApi(fixture.bus, 'status', {}, { answer: statusAnswerSchema }));
  const id = await askFor(fixture, 'm1');
  await eventually(() => existsSync(`${fixture.root}/m1/.etcd-ops.part/etcd-ops-restore.json`));
  network.faults.refuse = true;
  network.cut();
  const second = await spawnRestorer(fixture, settings);
  stack.defer(() => second.kill());
  await eventually(() => second.log().includes('Task left to the worker that is running it'));
  const kept = stack.move();
  const goOn = () => writeFileSync(gate, '');
  const metricsUrl = `http://127.0.0.1:${port}/metrics`;
  return { fixture, first, second, network, metricsUrl, id, goOn, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

async function askFor({ bus, root }: RestorerFixture, name: string): Promise<string> {
  const request = { cluster: CLUSTER, dataDir: `${root}/${name}` };
  return (await callApi(bus, 'restore', request, { answer: restoreAnswerSchema })).id;
}

const endOf = (bus: Bus, id: string) =>
  eventually(async () => {
    const job = await callApi(bus, 'job', { id }, { answer: jobAnswerSchema });
    return ['done', 'failed'].includes(job.state) && job;
  });

const linesOf = async (bus: Bus, stream: string) => (await (await bus.jsm()).streams.info(stream)).state.messages;

test('a restore that ends while its restorer is disconnected is reported once, by another restorer', async (ctx) => {
  await using scene = await cutOff(ctx, '1');
  const { fixture, first, second, network, metricsUrl, id, goOn } = scene;
  goOn();
  expect(await endOf(fixture.bus, id)).toMatchObject({ state: 'done', attempts: 0, summary: { requestId: id } });
  await eventually(() => first.log().includes('NATS failed while a task was processed'));
  // The first one is back, and has nothing to add before it takes the next.
  network.faults.refuse = false;
  await second.stop();
  await eventually(() => callApi(fixture.bus, 'status', {}, { answer: statusAnswerSchema }));
  expect(await endOf(fixture.bus, await askFor(fixture, 'm2'))).toMatchObject({ state: 'done' });
  expect(await linesOf(fixture.bus, HISTORY_STREAM)).toBe(2);
  await eventually(async () =>
    /^etcdops_tasks_running\{.*"restore".*\} 0$/m.test(await (await fetch(metricsUrl)).text()),
  );
  expect(await linesOf(fixture.bus, DEAD_STREAM)).toBe(0);
});

test('a restorer that reconnects before its restore ends reports the end itself', async (ctx) => {
  await using scene = await cutOff(ctx, '1');
  const { fixture, second, network, id, goOn } = scene;
  await second.stop();
  network.faults.refuse = false;
  await eventually(() => callApi(fixture.bus, 'status', {}, { answer: statusAnswerSchema }));
  goOn();
  expect(await endOf(fixture.bus, id)).toMatchObject({ state: 'done', attempts: 0, summary: { requestId: id } });
  expect(await linesOf(fixture.bus, HISTORY_STREAM)).toBe(1);
});

test('a restore whose restorer is killed while disconnected is done by another one', async (ctx) => {
  await using scene = await cutOff(ctx, '2');
  const { fixture, first, id } = scene;
  await first.kill();
  expect(await endOf(fixture.bus, id)).toMatchObject({ state: 'done', attempts: 1, summary: { requestId: id } });
  expect(existsSync(`${fixture.root}/m1/member/snap/db`)).toBe(true);
  expect(await linesOf(fixture.bus, HISTORY_STREAM)).toBe(1);
});
