import {
  captureStartKey,
  captureStarts,
  clusterKey,
  clusterSpecSchema,
  connectBus,
  ensureTopology,
  owners,
  watcherKey,
} from '@etcd-ops/bus';
import { NATS_VERSIONS, natsOrSkip, PATIENT } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { handoverReader } from './handover.ts';

const spec = clusterSpecSchema.parse({
  version: 1,
  name: 'prod',
  endpoints: ['http://etcd.invalid:2379'],
  store: { provider: 'Local', bucket: '/backups' },
});
const LONG_AGO = '2026-01-01T00:00:00.000Z';

test('a cluster without an owner is starting only if a running watcher is about to take it', async (context) => {
  await using server = await natsOrSkip(context, NATS_VERSIONS[0]);
  await using bus = await connectBus({ url: server.url, name: 'test', ...PATIENT });
  await ensureTopology(bus);
  const beat = (watcher: string, since: string) => owners(bus).put(watcherKey(watcher), { version: 1, watcher, since });
  const read = () => handoverReader(bus)(spec);

  const now = new Date().toISOString();
  await beat('new', now);
  expect(await read()).toBe(now);

  await beat('old', LONG_AGO);
  expect(await read()).toBeUndefined();

  await owners(bus).delete(clusterKey(spec.name));
  await beat('old', LONG_AGO);
  expect(await read()).toBeDefined();

  await captureStarts(bus).put(captureStartKey(spec.name), { version: 1, at: LONG_AGO });
  await beat('old', LONG_AGO);
  expect(await read()).toBe(LONG_AGO);

  for (const watcher of ['new', 'old']) await owners(bus).delete(watcherKey(watcher));
  expect(await read()).toBeUndefined();
});
