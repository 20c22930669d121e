import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { systemClock } from './clock.ts';
import { createMetrics } from './metrics.ts';
import { StoreConnections } from './store-connections.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'stores-'));
});
afterEach(async () => await rm(root, { recursive: true, force: true }));

test('a store is opened once, and its requests are counted by operation', async () => {
  const metrics = createMetrics('test');
  const stores = new StoreConnections({ metrics, clock: systemClock });
  const spec = { provider: 'Local', bucket: root } as const;
  const store = await stores.open(spec);
  expect(await stores.open({ ...spec })).toBe(store);
  expect(await stores.open({ provider: 'Local', bucket: join(root, 'other') })).not.toBe(store);
  await store.put('a/b', Buffer.alloc(100));
  await store.put('a/c', Buffer.alloc(50), { ifAbsent: true });
  await store.put('a/c', Buffer.alloc(50), { ifAbsent: true });
  await expect(store.get('a/nothing')).rejects.toMatchObject({ code: 'STORE_NOT_FOUND' });
  await expect(store.get('a/b', { bytesMax: 1 })).rejects.toThrow('a/b');
  for await (const chunk of store.stream('a/b')) expect(chunk).toHaveLength(100);
  expect(stores.successesOf(store)).toBe(4);
  const text = await metrics.text();
  expect(text).toContain('etcdops_store_bytes_total{provider="Local",operation="put"} 150');
  expect(text).toContain('etcdops_store_bytes_total{provider="Local",operation="stream"} 100');
  expect(text).toContain('etcdops_store_failures_total{provider="Local",operation="get"} 1');
  expect(text).toContain('etcdops_store_operation_seconds_count{provider="Local",operation="put"} 3');
  expect(text).toContain('etcdops_store_retries_total{provider="S3"} 0');
  await stores.close();
});

test('a store that could not be opened is tried again', async () => {
  const stores = new StoreConnections({ metrics: createMetrics('test'), clock: systemClock });
  // Stores are remembered by the JSON of their specs, so these two are one store that fails only at first.
  const spec = { provider: 'Local', bucket: root } as const;
  const failing = { provider: 'Swift', toJSON: () => spec } as unknown as typeof spec;
  await expect(stores.open(failing)).rejects.toThrow('not supported');
  const store = await stores.open(spec);
  expect(await store.put('a', Buffer.alloc(1))).toBe('created');
  expect(await stores.open(failing)).toBe(store);
  await stores.close();
});
