import {
  clusterSpecs,
  clusterSpecSchema,
  type Bus,
  type ClusterSpec,
  type KeptSpec,
  type LastDone,
} from '@etcd-ops/bus';
import {
  clusterRecordKey,
  decodeClusterRecord,
  encodeClusterRecord,
  EtcdOpsError,
  LocalStore,
  type ObjectStore,
} from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { keepSpec } from './kept-spec.ts';
import { createLogger } from './logger.ts';

const logger = createLogger({ level: 'silent', name: 'test' });
const { signal } = new AbortController();
const KEY = clusterRecordKey('prod');
const bus = { jsm: async () => ({ streams: { info: async () => ({ state: { last_seq: 2 } }) } }) } as unknown as Bus;
const spec = (schedule: string) =>
  clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['a:2379'],
    store: { provider: 'Local', bucket: '/b' },
    snapshots: { schedule },
  });
const done = (summary: KeptSpec): LastDone => ({
  version: 1,
  taskId: 't',
  finishedAt: '2026-11-20T06:00:00.000Z',
  ok: true,
  summary: { ...summary },
});

/** Returns a store whose cluster record has no configuration yet. */
async function storeWithRecord(path: string): Promise<LocalStore> {
  const store = new LocalStore(path);
  const began = { cluster: 'prod', clusterId: '1', createdAt: '2026-11-20T06:00:00.000Z' };
  await store.put(KEY, encodeClusterRecord({ version: 1, kind: 'cluster', ...began }));
  return store;
}

/** A store that counts what it is asked. */
function counting(store: LocalStore, refuse?: EtcdOpsError): { store: ObjectStore; asked: string[] } {
  const asked: string[] = [];
  const counted = new Proxy<ObjectStore>(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name);
      if (typeof value !== 'function') return value;
      return (...args: unknown[]): unknown => {
        asked.push(String(name));
        if (name === 'put' && refuse !== undefined) return Promise.reject(refuse);
        return Reflect.apply(value, target, args) as unknown;
      };
    },
  });
  return { store: counted, asked };
}

test('the configuration is stored when it has changed, and otherwise there is no request to the store', async () => {
  await using dir = tempDir();
  const { store, asked } = counting(new LocalStore(dir.path));
  const options = { store, clock: new ManualClock(1_000), logger, signal };
  // Nothing was stored of the cluster yet: there is nothing to keep it beside.
  expect(await keepSpec(spec('@daily'), options)).toEqual({});
  const began = {
    version: 1,
    kind: 'cluster',
    cluster: 'prod',
    clusterId: 'c0ffee',
    createdAt: '2026-11-20T06:00:00.000Z',
  } as const;
  await new LocalStore(dir.path).put(KEY, encodeClusterRecord(began));
  const record = async () => decodeClusterRecord(await new LocalStore(dir.path).get(KEY));

  const first = await keepSpec(spec('@daily'), options);
  expect(first.spec).toMatch(/^[0-9a-f]{16}$/);
  expect(await record()).toEqual({ ...began, spec: spec('@daily'), specAt: new Date(1_000).toISOString() });

  asked.length = 0;
  expect(await keepSpec(spec('@daily'), { ...options, lastDone: done(first) })).toEqual(first);
  expect(asked).toEqual([]);

  const changed = await keepSpec(spec('@weekly'), { ...options, lastDone: done(first) });
  expect(changed.spec).not.toBe(first.spec);
  expect((await record()).spec).toEqual(spec('@weekly'));
  expect(asked).toEqual(['get', 'put']);
  // Another kind of task may have kept it: then it is only looked at.
  expect(await keepSpec(spec('@weekly'), options)).toEqual(changed);
  expect(asked).toEqual(['get', 'put', 'get']);
  // A kind of task that never saw the change still records its end.
  await keepSpec(spec('@daily'), { ...options, lastDone: done(first) });
  expect((await record()).spec).toEqual(spec('@daily'));
});

test('the configuration of a stale full replaces none, and is stored only if there is none', async () => {
  await using dir = tempDir();
  const store = await storeWithRecord(dir.path);
  const kept = async (one: ClusterSpec, isStale: boolean) => {
    await keepSpec(one, { store, isStale, clock: new ManualClock(1_000), logger, signal });
    return decodeClusterRecord(await store.get(KEY)).spec;
  };
  const live = { ...spec('@daily'), endpoints: ['b:2379'] };
  expect(await kept(live, true)).toEqual(live);
  expect(await kept(spec('@daily'), false)).toEqual(spec('@daily'));
  expect(await kept(live, true)).toEqual(spec('@daily'));
});

test('a store that refuses is tried once, an unavailable one is tried again', async () => {
  await using dir = tempDir();
  const local = new LocalStore(dir.path);
  await local.put(
    KEY,
    encodeClusterRecord({
      version: 1,
      kind: 'cluster',
      cluster: 'prod',
      clusterId: '1',
      createdAt: '2026-11-20T06:00:00.000Z',
    }),
  );
  const keep = async (refuse: EtcdOpsError): Promise<KeptSpec> => {
    const { store } = counting(local, refuse);
    return await keepSpec(spec('@daily'), { store, clock: new ManualClock(1_000), logger, signal });
  };
  expect(await keep(new EtcdOpsError('STORE_DENIED', { message: 'locked' }))).toHaveProperty('spec');
  expect(await keep(new EtcdOpsError('STORE_FAILED', { message: 'away' }))).toEqual({});
});

test('a task that began before an edit of the retention does not record its spec', async () => {
  await using dir = tempDir();
  const { store, asked } = counting(new LocalStore(dir.path));
  const before = spec('@daily');
  const edited = { ...before, retention: { ...before.retention, keepWithinMs: 60_000 } };
  using _current = vi.spyOn(Object.getPrototypeOf(clusterSpecs(bus)), 'get').mockResolvedValue({ value: edited });
  const options = { store, bus, clock: new ManualClock(1_000), logger, signal };
  await keepSpec(before, options);
  expect(asked).toEqual([]);
  await keepSpec(edited, options);
  expect(asked).toEqual(['get']);
});

test('the record says that its schedule is in use, except after a one-off backup', async () => {
  await using dir = tempDir();
  const store = await storeWithRecord(dir.path);
  const daily = spec('@daily');
  using _current = vi.spyOn(Object.getPrototypeOf(clusterSpecs(bus)), 'get').mockResolvedValue({ value: daily });
  const isScheduledAfter = async (task: { isOneOff?: boolean }) => {
    await keepSpec(daily, { store, bus, ...task, clock: new ManualClock(1_000), logger, signal });
    return decodeClusterRecord(await store.get(KEY)).specSource?.isScheduled;
  };
  expect(await isScheduledAfter({ isOneOff: true })).toBeUndefined();
  expect(await isScheduledAfter({})).toBe(true);
  expect(await isScheduledAfter({ isOneOff: true })).toBeUndefined();
});
