import { expect, onTestFinished, test, vi } from 'vitest';
import type { Bus } from './connection.ts';
import { attempts, owners, positions } from './state.ts';

test('the handle of a bucket is opened once per connection, and again after a failure', async () => {
  const asked: string[] = [];
  const busOf = (name: string): Bus => {
    const kv = async (bucket: string) => {
      asked.push(`${name} ${bucket}`);
      if (asked.length === 1) throw new Error('NATS is away');
      return { get: async () => null };
    };
    return { js: { views: { kv } } } as unknown as Bus;
  };
  const bus = busOf('first');
  await expect(owners(bus).get('a')).rejects.toThrow('NATS is away');
  for (const key of ['a', 'b']) expect(await owners(bus).get(key)).toBeUndefined();
  await Promise.all([positions(bus).get('position.a'), attempts(bus).get('attempt.a')]);
  await owners(busOf('second')).get('a');
  expect(asked).toEqual([
    'first etcdops_owners',
    'first etcdops_owners',
    'first etcdops_state',
    'second etcdops_owners',
  ]);
});

test('a listing whose keys do not arrive fails instead of hanging', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
  const keys = async () => {
    const iterate = async function* () {
      yield 'a';
      await stopped;
    };
    return Object.assign(iterate(), { stop });
  };
  const bus = { requestTimeoutMs: 2_000, js: { views: { kv: async () => ({ keys }) } } } as unknown as Bus;
  const listed = expect(owners(bus).keys()).rejects.toThrow('more keys than it delivered');
  await vi.advanceTimersByTimeAsync(60_000);
  await listed;
});

test('a listing has the keys that only the leader knows, lacks deleted ones, and fails when only a follower answers', async () => {
  const operations: Record<string, string> = { listed: 'PUT', fresh: 'PUT', deleted: 'DEL', expired: '' };
  const get = async (key: string) => (operations[key] ? { key, operation: operations[key] } : null);
  const subjects = Object.fromEntries(Object.keys(operations).map((key) => [`$KV.etcdops_owners.${key}`, 1]));
  const cluster = { leader: 'n1', replicas: [{ name: 'n2' }, { name: 'n3' }] };
  const bus = {
    requestTimeoutMs: 1,
    js: { views: { kv: async () => ({ get, keys: async () => ['listed'] }) } },
    jsm: async () => ({
      streams: { info: async () => ({ config: { num_replicas: 3 }, cluster, state: { subjects } }) },
    }),
  } as unknown as Bus;
  expect(await owners(bus).keys()).toEqual(['fresh', 'listed']);
  for (const leader of ['', 'n2']) {
    cluster.leader = leader;
    await expect(owners(bus).keys()).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
  }
});
