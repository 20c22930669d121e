import { dispatchTask, instances, instancesPrefix, lastDone, lastDoneKey, type FullTask } from '@etcd-ops/bus';
import { currentPace, EtcdOpsError } from '@etcd-ops/core';
import { eventually, missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { withPeers } from './peers/with-peers.ts';
import { createTaskService } from './task-service.ts';
import { ServiceFixture } from './testing/service-fixture.ts';

test('a task spares the disk of etcd, unless a recovery waits for it', skipFor(missingServers()), async () => {
  await using fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } });
  const isPaced: Record<string, boolean> = {};
  const handler = async ({ id }: FullTask) => {
    isPaced[id] = currentPace() !== undefined;
    return { summary: {} };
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
