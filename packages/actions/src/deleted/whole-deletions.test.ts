import { expect, test } from 'vitest';
import { planUndelete, type UndeleteRequest } from '../undelete/index.ts';
import { outcomeOf, World } from '../undelete/testing/index.ts';
import { listDeleted } from './list-deleted.ts';

const DEFINITION = 'apiextensions.k8s.io/customresourcedefinitions/mills.a.io';

async function deletionOf(world: World, what: string) {
  const { deletions } = await listDeleted({}, await world.backups.repository(), {});
  return deletions.find((one) => one.what === what)!;
}

async function planned(world: World, request: UndeleteRequest): Promise<string[]> {
  return Object.keys(outcomeOf((await planUndelete(request, world.undeleteContext)).result)).sort();
}

test('a namespace returns with its content, even what the backups do not show go, and not with what went earlier', async () => {
  const [web, blocked, earlier] = ['configmaps/shop/web', 'secrets/shop/held', 'secrets/shop/earlier'];
  const beside = { 'namespaces/shop-2': {}, 'secrets/shop-2/a': {} };
  const world = new World('etcd', {
    [web]: { metadata: { labels: { app: 'web' } } },
    [blocked]: {},
    [earlier]: {},
    ...beside,
  });
  const { objects, backups } = world;
  await world.backUp();
  objects.delete(earlier);
  await world.backUp();
  objects.delete('namespaces/shop', web);
  await backups.catchUp();
  const { id: deletion, ...listed } = await deletionOf(world, 'namespace');
  expect(listed).toMatchObject({ name: 'shop', state: 'deleting' });
  world.controllers.run();
  objects.delete('secrets/shop-2/a');
  expect(await planned(world, { deletion })).toEqual([web, 'namespaces/shop', blocked]);
  expect(await planned(world, { deletion, kind: ['secret'] })).toEqual(['namespaces/shop', blocked]);
  expect(await planned(world, { deletion, selector: 'app=web' })).toEqual([web, 'namespaces/shop']);
  expect(await planned(world, { kind: ['ns/shop'] })).toEqual([web, 'namespaces/shop', blocked]);
});

test('a definition returns with its resources, and with what they owned', async () => {
  const [mill, owned] = ['a.io/mills/shop/one', 'secrets/shop/owned'];
  const world = new World('etcd', {
    [DEFINITION]: { spec: { group: 'a.io', versions: [{ name: 'v1' }] } },
    [mill]: {},
  });
  const { objects } = world;
  objects.create({ [owned]: objects.ownedBy(mill) });
  const revision = await world.backUp();
  objects.patch(DEFINITION, { metadata: { finalizers: ['customresourcecleanup.apiextensions.k8s.io'] } });
  objects.delete(DEFINITION, mill);
  objects.release(DEFINITION);
  await world.backUp();
  const { id: deletion } = await deletionOf(world, 'definition');
  const keys = [`/registry/${DEFINITION}`];
  for (const request of [{ deletion }, { keys }, { keys, revision }, { kind: ['crd'] }]) {
    expect(await planned(world, request), JSON.stringify(request)).toEqual([mill, DEFINITION, owned]);
  }
});

test('a loop returns as a whole although it went on after the backups, each key with its last value', async () => {
  const world = new World();
  const { etcd } = world;
  etcd.set({ '/app/a': 'old', '/app/b': 'old', '/app/c': 'old' });
  await world.backUp({ pauseMs: 100 });
  etcd.set({ heartbeat: 'beat' });
  await world.backUp({ pauseMs: 100 });
  for (const values of [{ '/app/a': undefined }, { '/app/b': 'edited' }, { '/app/b': undefined }]) etcd.set(values);
  await world.backUp({ pauseMs: 100 });
  const { id: deletion } = await deletionOf(world, 'keys');
  etcd.set({ '/app/c': undefined });
  await world.undelete({ deletion });
  expect(etcd.values('/app/')).toEqual({ '/app/a': 'old', '/app/b': 'edited', '/app/c': 'old' });
});

test.for([
  [true, '/app/locked'],
  [false, '/app/plain'],
] as const)('a leased key was deleted by a command only if its lease lives on: %s', async ([lives, key]) => {
  const world = new World();
  const { etcd } = world;
  etcd.write({ key: '/app/plain', value: 'a' }, { key: '/app/locked', value: 'a', lease: 7n });
  await world.backUp();
  for (const gone of ['/app/plain', '/app/locked']) {
    etcd.set({ [gone]: undefined });
    await world.backUp();
  }
  if (lives) etcd.leases.set(7n, 600);
  const { result } = await planUndelete({ prefix: '/app/' }, world.undeleteContext);
  expect(result.deletions).toMatchObject([{ firstKey: key }]);
});
