import {
  clusterKey,
  CLUSTERS_BUCKET,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
  ensureTopology,
  lastDone,
  lastDoneKey,
  startPrivateServer,
} from '@etcd-ops/bus';
import { findBinary, missingBinary, tempDir } from '@etcd-ops/local-servers';

import { expect, test } from 'vitest';
import { applyClusters } from './apply-clusters.ts';

const spec = (name: string) =>
  clusterSpecSchema.parse({ version: 1, name, endpoints: ['a:1'], store: { provider: 'Local', bucket: '/b' } });

test('applying a file keeps what a later version has written', async (context) => {
  if (findBinary('nats-server') === undefined) return context.skip(missingBinary('nats-server'));
  await using dir = tempDir();
  const server = await startPrivateServer({ stateDir: dir.file('state') });
  await using stopping = new AsyncDisposableStack();
  stopping.defer(() => server.stop());
  await using bus = await connectBus({ url: server.url, token: server.token, name: 'test' });
  await ensureTopology(bus);
  const kv = await bus.js.views.kv(CLUSTERS_BUCKET, { bindOnly: true });
  const stored = async (name: string): Promise<unknown> => (await kv.get(clusterKey(name)))?.json();
  const grown = { ...spec('grown'), addedLater: 1 };
  const later = { ...spec('later'), version: 2, snapshots: 'something new' };
  for (const document of [grown, later]) await kv.put(clusterKey(document.name), JSON.stringify(document));

  // The same clusters again: nothing is written or removed. A spec that this version cannot read is not pruned.
  const none = { added: [], changed: [], removed: [] };
  expect(await applyClusters(bus, [spec('grown')], () => true)).toEqual(none);
  expect(await stored('grown')).toEqual(grown);
  expect(await stored('later')).toEqual(later);

  // Such a spec is not replaced either.
  const refused = { code: 'BUS_VERSION_UNKNOWN', message: /etcdops_clusters\/later has version 2/ };
  const applying = applyClusters(bus, [spec('later')], () => false);
  await expect(applying).rejects.toMatchObject({ code: refused.code });
  await expect(applying).rejects.toThrow(refused.message);
  expect(await stored('later')).toEqual(later);

  // A change of one field keeps the others.
  const before = (await clusterSpecs(bus).get(clusterKey('grown')))!;
  expect(before.unknown).toEqual([{ path: ['addedLater'], value: 1 }]);
  const edited = { ...before.value, timezone: 'Europe/Berlin' };
  await clusterSpecs(bus).update(clusterKey('grown'), edited, before.revision, before);
  expect(await stored('grown')).toEqual({ ...grown, timezone: 'Europe/Berlin' });

  // A changed file replaces the whole spec.
  const changed = { ...spec('grown'), timezone: 'UTC' };
  expect(await applyClusters(bus, [changed], () => false)).toEqual({ ...none, changed: ['grown'] });
  expect(await stored('grown')).toEqual(changed);
});

test('a daemon without keys whose last snapshot was encrypted begins no unencrypted repository', async (context) => {
  if (findBinary('nats-server') === undefined) return context.skip(missingBinary('nats-server'));
  await using dir = tempDir();
  const server = await startPrivateServer({ stateDir: dir.file('state') });
  await using stopping = new AsyncDisposableStack();
  stopping.defer(() => server.stop());
  await using bus = await connectBus({ url: server.url, token: server.token, name: 'test' });
  await ensureTopology(bus);
  /** Restarts after a snapshot with this key, or after a failed one, and returns whether a new repository needs a choice. */
  const needsChoice = async (key: string | undefined, fields: object = {}): Promise<boolean> => {
    const result = { taskId: 'full', finishedAt: new Date(0).toISOString(), ok: key !== undefined, summary: { key } };
    await lastDone(bus).put(lastDoneKey('full', 'a'), { version: 1, ...result });
    await applyClusters(bus, [{ ...spec('a'), ...fields }], () => false);
    return (await clusterSpecs(bus).get(clusterKey('a')))!.value.requireEncryptionChoice === true;
  };
  await applyClusters(bus, [spec('a')], () => false);
  expect([await needsChoice('full.db'), await needsChoice(undefined)]).toEqual([false, false]);
  expect([await needsChoice('full.db.age'), await needsChoice(undefined)]).toEqual([true, true]);
  expect(await needsChoice('full.db')).toBe(false);
  expect(await needsChoice('full.db.age', { encrypt: false })).toBe(false);
  expect(await needsChoice('full.db.age', { store: { provider: 'Local', bucket: '/other' } })).toBe(false);
});
