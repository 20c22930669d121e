import { EtcdOpsError, planRestoreFrom, verifyRepository, type RestoreTarget } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { checkSite, openRepository, readHealth } from './check-site.ts';
import { restores } from './restored-rows.ts';
import { DAY_MS } from './site.ts';
import { take, takeAndCheck, type Step } from './steps.ts';
import { World } from './world.ts';

const WEEK: Step = ['gc', { keepLast: 1, pointInTimeWindowMs: 7 * DAY_MS }];
const DAY: Step[] = [['capture', 5], ['wait', 25], ['full']];
const ARCHIVED = new EtcdOpsError('STORE_REFUSED', { message: 'It is archived', facts: { archived: 'BlobArchived' } });
const DENIED = new EtcdOpsError('STORE_DENIED', { message: 'Its key is disabled' });

/** Writes three days, and lets the store refuse all objects of the first one. */
async function withColdDay(world: World, error: Error): Promise<Set<string>> {
  const { store } = world.sites.main;
  await world.start();
  await takeAndCheck(world, ['capture', 5], ['pin', 1], ['prove']);
  const cold = new Set(store.keys(error === ARCHIVED ? /./ : /\/.*\//));
  for (const step of [...DAY, ...DAY, WEEK]) await take(world, step);
  const get = store.get.bind(store);
  store.get = (key, ...rest) => (cold.has(key) ? Promise.reject(error) : get(key, ...rest));
  return cold;
}

test.for([ARCHIVED, DENIED])('old objects with $code fail only what needs them, and are no gap', async (error) => {
  using world = new World();
  const cold = await withColdDay(world, error);
  const repository = await openRepository(world, world.sites.main);
  expect(await restores(repository, world.points.at(-1)!, true)).toBe(true);
  const { revision, timeMs } = world.points[3]!;
  const targets: RestoreTarget[] = [
    { kind: 'revision', revision },
    { kind: 'time', timeMs },
    { kind: 'snapshot', key: [...cold].find((key) => key.endsWith('.db'))! },
  ];
  for (const one of targets) {
    await expect(planRestoreFrom(repository.store, repository.inventory, one)).rejects.toBe(error);
  }
  const { gaps, damaged, chain } = await readHealth(repository);
  expect([gaps, damaged[0]?.isUnavailable, chain?.isSound]).toEqual([[], true, true]);
  const verifying = { ...repository, depth: 'read', scratchDir: world.scratchDir } as const;
  expect((await verifyRepository({ ...verifying, scope: { kind: 'newest' } })).verdict).toBe('sound');
  await expect(verifyRepository(verifying)).rejects.toBe(error);
});

test('retention keeps an archived chain whole, and removes nothing beside an archived pin', async () => {
  using world = new World();
  const cold = await withColdDay(world, ARCHIVED);
  await expect(take(world, WEEK)).rejects.toThrow('it is unknown which backups it protects from deletion');
  cold.delete([...cold].find((key) => key.includes('/pin/'))!);
  await take(world, WEEK);
  cold.clear();
  await checkSite(world, world.sites.main);
});

test('a store that refuses the newest manifest is not taken for one with older backups', async () => {
  using world = new World();
  const cold = await withColdDay(world, DENIED);
  cold.add(world.sites.main.store.keys(/\/full\/.*json$/).at(-1)!);
  await expect(openRepository(world, world.sites.main)).rejects.toBe(DENIED);
});
