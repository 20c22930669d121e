import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test, vi } from 'vitest';
import { WAYS, World } from '../undelete/testing/index.ts';
import { compareDeletions } from './compare-deletions.ts';
import { listDeleted, type DeletedRequest } from './list-deleted.ts';

const WEB = 'configmaps/shop/web';

async function newestDeletion(world: World, request: DeletedRequest = {}) {
  await world.backUp();
  const list = await listDeleted(request, await world.backups.repository(), {});
  return (await compareDeletions(list, request, { backups: () => world.backups })).deletions[0]!;
}

async function afterDeletion(way: (typeof WAYS)[number] = 'etcd'): Promise<World> {
  const world = new World(way, { [WEB]: { data: { limit: '100' } } });
  await world.backUp();
  world.objects.delete(WEB);
  await world.backUp();
  return world;
}

test.each(WAYS)('an object that was undeleted through %s is restored', async (way) => {
  const world = await afterDeletion(way);
  const { id, comparison } = await newestDeletion(world);
  expect(comparison).toBeUndefined();
  await world.undelete({ deletion: id });
  expect(await newestDeletion(world)).toMatchObject({ state: 'back', comparison: { outcome: 'restored' } });
});

test('an object that was created again with other content is restored only once it is overwritten', async () => {
  const world = await afterDeletion();
  world.objects.create({ [WEB]: { data: { limit: '0' } } });
  const { id, state, comparison } = await newestDeletion(world);
  expect([state, comparison]).toEqual(['back', { outcome: 'different', missing: 0, different: 1 }]);
  expect(await newestDeletion(world, { compare: 0 })).not.toHaveProperty('comparison');
  await world.undelete({ deletion: id, overwrite: true });
  expect((await newestDeletion(world)).comparison).toMatchObject({ outcome: 'restored' });
});

test.each([
  [80, 'restored'],
  [81, 'different'],
])('a Service with a new address and the port %i is %s', async (port, outcome) => {
  const path = 'services/specs/shop/web';
  const service = (clusterIP: string, number: number) => ({
    [path]: { spec: { clusterIP, ports: [{ port: number }] } },
  });
  const world = new World('etcd', service('10.96.0.7', 80));
  await world.backUp();
  world.objects.delete(path);
  await world.backUp();
  world.objects.create(service('10.96.0.9', port));
  expect((await newestDeletion(world)).comparison).toMatchObject({ outcome });
});

test('the outcome is unknown if a state cannot be opened', async () => {
  const world = await afterDeletion();
  world.objects.create({ [WEB]: { data: { limit: '100' } } });
  vi.spyOn(world.backups, 'open').mockRejectedValue(new EtcdOpsError('STORE_FAILED', { message: 'unreachable' }));
  expect((await newestDeletion(world)).comparison).toMatchObject({ outcome: 'unknown', error: 'STORE_FAILED' });
});

test.each([
  [80, 'restored'],
  [81, 'different'],
])('a Service with a new address and the port %i is %s', async (port, outcome) => {
  const key = 'services/specs/shop/web';
  const service = (clusterIP: string, one: number) => ({ [key]: { spec: { clusterIP, ports: [{ port: one }] } } });
  const world = new World('etcd', service('10.0.0.1', 80));
  await world.backUp();
  world.objects.delete(key);
  await world.backUp();
  world.objects.create(service('10.0.0.2', port));
  expect((await newestDeletion(world)).comparison).toMatchObject({ outcome });
});
