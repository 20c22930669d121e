import { attemptKey, attempts, dispatchTask } from '@etcd-ops/bus';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { isFullRunning } from './running-full.ts';

test(
  'a full runs in each of its attempts, but not while it waits or lacks room',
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
