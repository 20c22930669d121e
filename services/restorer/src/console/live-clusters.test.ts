import { mkdir, writeFile } from 'node:fs/promises';
import { EtcdOpsError } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { LiveClusters } from './live-clusters.ts';

const { signal } = new AbortController();
const service = { clusters: { get: (name: string) => ({ name }) } } as unknown as ServiceContext;

test('connects once for each credential, anew after a refused login, and not without one', async () => {
  await using dir = tempDir();
  const events: string[] = [];
  const clusters = new LiveClusters({
    service,
    credentials: dir.path,
    open: async ({ endpoints }) => {
      const name = endpoints.join();
      events.push(`open ${name}`);
      return {
        answer: async (call) => {
          if (call === 'users') throw new EtcdOpsError('ETCD_AUTH', { message: 'wrong password' });
          return { answer: name };
        },
        [Symbol.asyncDispose]: async () => void events.push(`close ${name}`),
      };
    },
  });
  const ask = async (call: 'state' | 'users') => await clusters.answer({ cluster: 'prod', call }, signal);
  expect(await ask('state')).toEqual({ refused: 'NO_CREDENTIAL' });
  await mkdir(dir.file('prod'));
  await writeFile(dir.file('prod/endpoints'), 'a:1');
  expect(await Promise.all([ask('state'), ask('state')])).toEqual([{ answer: 'a:1' }, { answer: 'a:1' }]);
  await expect(ask('users')).rejects.toMatchObject({ code: 'ETCD_AUTH' });
  await ask('state');
  await writeFile(dir.file('prod/endpoints'), 'b:1');
  expect(await ask('state')).toEqual({ answer: 'b:1' });
  await clusters[Symbol.asyncDispose]();
  expect(events).toEqual(['open a:1', 'close a:1', 'open a:1', 'open b:1', 'close a:1', 'close b:1']);
});

test('a late refusal on a dropped connection leaves the new connection in use', async () => {
  await using dir = tempDir();
  await mkdir(dir.file('prod'));
  await writeFile(dir.file('prod/endpoints'), 'a:1');
  const [started, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const counts = { opened: 0, closed: 0 };
  const clusters = new LiveClusters({
    service,
    credentials: dir.path,
    open: async () => {
      counts.opened++;
      return {
        answer: async (call) => {
          if (call === 'state') return { answer: 1 };
          if (call === 'leases') {
            started.resolve();
            await released.promise;
          }
          throw new EtcdOpsError('ETCD_AUTH', { message: 'wrong password' });
        },
        [Symbol.asyncDispose]: async () => void counts.closed++,
      };
    },
  });
  const ask = async (call: 'state' | 'users' | 'leases') => await clusters.answer({ cluster: 'prod', call }, signal);
  const slow = ask('leases');
  await started.promise;
  await expect(ask('users')).rejects.toMatchObject({ code: 'ETCD_AUTH' });
  await ask('state');
  released.resolve();
  await expect(slow).rejects.toMatchObject({ code: 'ETCD_AUTH' });
  await ask('state');
  await clusters[Symbol.asyncDispose]();
  expect(counts).toEqual({ opened: 2, closed: 2 });
});

test('closes a connection that no page uses any more', async () => {
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] });
  try {
    await using dir = tempDir();
    await mkdir(dir.file('prod'));
    await writeFile(dir.file('prod/endpoints'), 'a:1');
    const close = vi.fn<() => Promise<void>>(async () => undefined);
    const open = async () => ({ answer: async () => ({ answer: 1 }), [Symbol.asyncDispose]: close });
    await using clusters = new LiveClusters({ service, credentials: dir.path, open });
    await clusters.answer({ cluster: 'prod', call: 'state' }, signal);
    vi.advanceTimersByTime(4 * 60_000);
    expect(close).not.toHaveBeenCalled();
    vi.advanceTimersByTime(2 * 60_000);
    await vi.waitFor(() => expect(close).toHaveBeenCalledOnce(), 60_000);
  } finally {
    vi.useRealTimers();
  }
});
