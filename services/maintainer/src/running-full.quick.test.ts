import { attemptKey, attempts, dispatchTask } from '@etcd-ops/bus';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { eventually, missingServers, skipFor } from '@etcd-ops/test-kit';
import { ModelEtcd } from '@etcd-ops/actions/members/testing';
import { EtcdOpsError, systemClock } from '@etcd-ops/core';
import { expect, test, vi } from 'vitest';
import { createMaintainerService } from './service.ts';
import { isFullRunning } from './running-full.ts';

test(
  'a full runs in each of its attempts, but not while it waits or lacks space',
  skipFor(missingServers()),
  async () => {
    await using fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } });
    const { bus } = fixture;
    const at = new Date().toISOString();
    const task = { version: 1, id: 'f1', kind: 'full', cluster: 'prod', cause: 'schedule', createdAt: at } as const;
    const runsAfter = async (code: string, more = {}): Promise<boolean> => {
      const failure = { code, message: 'The first attempt failed', retriable: true };
      const attempt = { version: 1, taskId: task.id, attempts: 1, released: 0, updatedAt: at, failure } as const;
      await attempts(bus).put(attemptKey(task), { ...attempt, ...more });
      return await isFullRunning(bus, 'prod');
    };
    expect(await isFullRunning(bus, 'prod')).toBe(false);
    await dispatchTask(bus, task);
    expect(await isFullRunning(bus, 'prod')).toBe(true);
    expect(await runsAfter('STORE_FAILED')).toBe(true);
    expect(await runsAfter('SPOOL_FULL')).toBe(false);
    expect(await runsAfter('STORE_FAILED', { waitingFor: { reason: 'store', message: 'away', since: at } })).toBe(
      false,
    );
  },
);

test.for([
  ['prod', false],
  ['other', true],
] as const)(
  'beside a full of %s, the maintainer defragments prod: %s',
  skipFor(missingServers()),
  async ([ofFull, expected]) => {
    await using fixture = await ServiceFixture.start({
      spec: { name: 'prod', endpoints: ['127.0.0.1:1'], defrag: { minReclaimBytes: 1 } },
    });
    const { bus } = fixture;
    const context = await fixture.createContext('maintainer');
    const task = { version: 1, cause: 'request', createdAt: new Date().toISOString() } as const;
    await dispatchTask(bus, { ...task, id: 'f1', kind: 'full', cluster: ofFull });
    await dispatchTask(bus, { ...task, id: 'd1', kind: 'defrag', cluster: 'prod' });
    using etcd = new ModelEtcd([{ dbBytes: 50e6 }]);
    // The loop of tasks talks to a real NATS, so it needs the real time.
    for (const spy of [vi.spyOn(performance, 'now'), vi.spyOn(systemClock, 'sleep')]) spy.mockRestore();
    vi.spyOn(context.etcd, 'use').mockImplementation((_spec, _options, work) => work(etcd.context.access as never));
    let hasWaited = false;
    const sleep = async (): Promise<never> => {
      hasWaited = true;
      throw new EtcdOpsError('CANCELLED', { message: 'The test ends at the first wait', isFinal: true });
    };
    await using _running = await fixture.run(createMaintainerService({ ...context, clock: { now: Date.now, sleep } }));
    await eventually(() => hasWaited || etcd.calls.length > 0);
    expect(etcd.calls).toEqual(expected ? ['defragment m1'] : []);
  },
);
