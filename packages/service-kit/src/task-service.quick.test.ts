import {
  attemptKey,
  attempts,
  dispatchTask,
  instances,
  instancesPrefix,
  lastDone,
  lastDoneKey,
  WAIT_RECORD_MS,
  type FullTask,
  type Task,
} from '@etcd-ops/bus';
import { currentPace, EtcdOpsError } from '@etcd-ops/core';
import { eventually, missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { withPeers } from './peers/with-peers.ts';
import type { ServiceContext } from './service-context.ts';
import { createTaskService } from './task-service.ts';
import { TaskStores } from './task-stores.ts';
import { ServiceFixture } from './testing/service-fixture.ts';
import { WriterWait } from './writer-wait.ts';

test('a task spares the disk of etcd, unless a recovery waits for it', skipFor(missingServers()), async () => {
  await using fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } });
  const isPaced: Record<string, boolean> = {};
  const handler = async ({ id }: FullTask) => {
    isPaced[id] = currentPace() !== undefined;
    return undefined;
  };
  const context = await fixture.createContext('uploader');
  await using _running = await fixture.run(
    createTaskService({ name: 'uploader', context, kind: 'full', concurrencyMax: 1, attemptsMax: 1, handler }),
  );
  const common = {
    version: 1,
    kind: 'full',
    cluster: 'prod',
    cause: 'request',
    createdAt: new Date().toISOString(),
  } as const;
  for (const own of [
    { id: 'ordered' },
    { id: 'scheduled', cause: 'schedule' },
    { id: 'urgent', urgent: true },
  ] as const) {
    await eventually(async () => (await dispatchTask(fixture.bus, { ...common, ...own })) === 'accepted');
    await eventually(() => own.id in isPaced);
  }
  expect(isPaced).toEqual({ ordered: true, scheduled: true, urgent: false });
});

test.for([
  ['succeeds on the second', 1, true],
  ['fails after both have tried', 2, false],
] as const)('a task that one machine lacks a file for %s', skipFor(missingServers()), async ([, refusals, ok]) => {
  await using fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } });
  const { bus } = fixture;
  const shared = await fixture.createContext('uploader');
  const tried: string[] = [];
  await using running = new AsyncDisposableStack();
  for (const machine of ['one', 'two']) {
    const handler = async (): Promise<undefined> => {
      if (tried.push(machine) <= refusals) throw new EtcdOpsError('ETCD_TLS', { message: 'No file' });
    };
    const service = withPeers({ ...shared, machine }, { service: 'uploader' }, (context) =>
      createTaskService({ name: 'uploader', context, kind: 'full', concurrencyMax: 1, attemptsMax: 1, handler }),
    );
    running.use(await fixture.run(service));
  }
  await eventually(async () => (await instances(bus).few(instancesPrefix())).length === 2);
  await dispatchTask(bus, {
    version: 1,
    id: 't',
    kind: 'full',
    cluster: 'prod',
    cause: 'request',
    createdAt: new Date().toISOString(),
  });
  const done = await eventually(async () => (await lastDone(bus).get(lastDoneKey('full', 'prod'))) ?? false);
  expect([tried.toSorted(), done.value.ok]).toEqual([['one', 'two'], ok]);
});

test(
  'a task that waits for another writer has no failure, also after an outage',
  skipFor(missingServers()),
  async () => {
    await using fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } });
    let pause: EtcdOpsError | undefined = new EtcdOpsError('STORE_BUSY', { message: 'HTTP 503' });
    const context = { ...(await fixture.createContext('uploader')), uploadPause: () => pause };
    const handler = async () => undefined;
    await using _running = await fixture.run(
      createTaskService({ name: 'uploader', context, kind: 'full', concurrencyMax: 1, attemptsMax: 1, handler }),
    );
    const task = { id: 'held', kind: 'full', cluster: 'prod' } as const;
    await dispatchTask(fixture.bus, { ...task, version: 1, cause: 'request', createdAt: new Date().toISOString() });
    const record = async () => (await attempts(fixture.bus).get(attemptKey(task)))?.value;
    const done = async () => (await lastDone(fixture.bus).get(lastDoneKey('full', 'prod')))?.value;
    await eventually(async () => expect((await record())?.failure?.code).toBe('STORE_BUSY'));

    pause = new WriterWait();
    // The periodic renewal of the record would come too late for this limit.
    const soon = { timeoutMs: WAIT_RECORD_MS - 5_000 };
    await eventually(async () => expect((await record())?.waitingFor?.message).toContain('no other daemon'), soon);
    expect([(await record())?.failure, await done()]).toEqual([undefined, undefined]);

    pause = undefined;
    await eventually(async () => expect((await done())?.ok).toBe(true));
  },
);

test.for(['delta', 'full', 'gc', 'copy', 'merge', 'verify', 'witness', 'defrag'])(
  'a %s task waits for another writer without a failure',
  (kind) => {
    const context = { clusters: new Map(), uploadPause: () => new WriterWait() } as unknown as ServiceContext;
    const obstacle = new TaskStores(context).outageOf({ kind, cluster: 'prod' } as Task);
    expect(obstacle).toEqual({ reason: 'store', message: expect.stringContaining('no other daemon') });
  },
);
