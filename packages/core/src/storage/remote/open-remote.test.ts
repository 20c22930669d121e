import { expect, test, vi } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import { remoteStoreOf } from './open-remote.ts';

test.for([
  ['is silent', () => new Promise<never>(() => {})],
  ['refuses', () => Promise.reject(new EtcdOpsError('STORE_UNREACHABLE', { message: 'It is down' }))],
] as const)('a stop ends the requests to a store that %s, and lets no new one begin', async ([, answer]) => {
  const [stat, stop] = [vi.fn<() => Promise<never>>(answer), new AbortController()];
  const clock = { now: () => 0, sleep: () => new Promise<void>(() => {}) };
  const bucket = { stat, limits: {}, description: 'bucket' };
  const store = remoteStoreOf(bucket as never, { provider: 'S3', bucket: 'b' }, { signal: stop.signal, clock });
  const waiting = store.stat('key');
  await vi.waitFor(() => expect(stat).toHaveBeenCalled());
  stop.abort();
  const stopped = { code: 'CANCELLED', facts: { stopping: 'process' } };
  await expect(waiting).rejects.toMatchObject(stopped);
  await expect(store.stat('key')).rejects.toMatchObject(stopped);
  expect(stat).toHaveBeenCalledOnce();
});
