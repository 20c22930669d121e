import { dispatchTask, type FullTask } from '@etcd-ops/bus';
import { currentPace } from '@etcd-ops/core';
import { eventually, missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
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
