import { createPin, responseTimeout } from '@etcd-ops/core';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { describe, expect, test } from 'vitest';
import { listDeleted } from '../deleted/index.ts';
import { endAlarm, endUndeletedAlarms, openAlarms, planUndelete, type UndeleteRequest } from './index.ts';
import { World } from './testing/index.ts';
import { MemoryCluster } from './testing/memory-cluster.ts';

const keysBelow = (prefix: string, value: string | undefined, count = 3) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`${prefix}${index}`, value]));

/** Pins the state before the oldest deletion, as the daemon that raised its alarm has done before it failed. */
async function raiseAlarm(world: World) {
  const repository = await world.backups.repository();
  const { id, revision } = (await listDeleted({}, repository, {})).deletions.at(-1)!;
  const { record: pin } = await createPin(repository.store, {
    cluster: 'test',
    target: { kind: 'revision', revision, timeline: 1 },
    reason: 'an alarm',
    deletion: id,
    nowMs: Date.now(),
    untilMs: Date.now() + 3 * 86_400_000,
  });
  const isOpen = async (): Promise<boolean> => {
    expect(await world.backups.pins()).toContainEqual(pin);
    return openAlarms(await world.backups.repository()).length > 0;
  };
  const review = async (cluster = world.cluster) =>
    await endAlarm(pin, { repository: await world.backups.repository(), cluster, signal: responseTimeout(10_000) });
  const skip = async (request: UndeleteRequest, context = world.undeleteContext): Promise<void> =>
    await endUndeletedAlarms(await planUndelete(request, context), context);
  return { world, revision, printed: { deletion: `${id}-all` }, isOpen, review, skip };
}

async function afterDeletion(next?: (world: World) => Promise<unknown>) {
  const world = new World();
  world.etcd.set({ ...keysBelow('/app/a/', 'v'), ...keysBelow('/app/b/', 'v'), ...keysBelow('/other/', 'v', 9) });
  await world.backUp();
  world.etcd.set(keysBelow('/app/a/', undefined));
  await world.backUp({ pauseMs: 1_000 });
  await next?.(world);
  await world.backUp();
  return await raiseAlarm(world);
}

type Alarm = Awaited<ReturnType<typeof afterDeletion>>;

describe('the alarm of an earlier daemon', () => {
  const putBack = ({ world }: Alarm): void => void world.etcd.set(keysBelow('/app/a/', 'v'));

  test.for<[string, boolean, (alarm: Alarm) => Promise<unknown>]>([
    ['the printed command', false, ({ world, printed }) => world.undelete(printed)],
    ['an undelete of the prefix', false, ({ world }) => world.undelete({ prefix: '/app/a/' })],
    ['a rollback', false, ({ world, revision }) => world.rollback({ prefix: '/app/', revision })],
    ['an undelete of one key', true, ({ world }) => world.undelete({ keys: ['/app/a/0'] })],
    [
      'the printed command for one key',
      true,
      ({ world, printed }) => world.undelete({ ...printed, keys: ['/app/a/0'] }),
    ],
    ['a copy', true, ({ world, printed }) => world.undelete({ ...printed, prefix: '/app/a/', toPrefix: '/copy/' })],
    [
      'the printed command, if a key has changed since the plan',
      true,
      ({ world, printed }) => world.undelete(printed, { afterPlan: () => world.etcd.set({ '/app/a/0': 'theirs' }) }),
    ],
    ['a plan that is not written', true, ({ skip, printed }) => skip(printed)],
    ['an empty plan of other keys', true, ({ skip, revision }) => skip({ prefix: '/app/b/', revision })],
    [
      'the printed command with nothing left to write',
      false,
      async (alarm) => (putBack(alarm), await alarm.skip(alarm.printed)),
    ],
    [
      'two undeletes that restore all keys together',
      false,
      async ({ world }) => {
        await world.undelete({ keys: ['/app/a/0'] });
        await world.undelete({ keys: ['/app/a/1', '/app/a/2'] });
      },
    ],
  ])('after %s is open: %s', async ([, isOpen, act]) => {
    const alarm = await afterDeletion();
    await act(alarm);
    expect(await alarm.isOpen()).toBe(isOpen);
  });

  test.for([
    ['another cluster', 2n, 9],
    ['a copy of the cluster from before the deletion', 1n, 0],
  ] as const)('stays open after an empty plan for %s', async ([, clusterId, writes]) => {
    const alarm = await afterDeletion();
    const etcd = new MemoryEtcd({ clusterId });
    for (let write = 0; write < writes; write++) etcd.set({ '/filler': String(write) });
    etcd.set(keysBelow('/app/a/', 'v'));
    const cluster = new MemoryCluster(etcd, () => undefined);
    await alarm.skip(alarm.printed, { backups: alarm.world.backups, target: { kind: 'etcd', cluster } });
    await alarm.review(cluster);
    expect(await alarm.isOpen()).toBe(true);
  });

  test('is ended by the active daemon when another program has written all keys again', async () => {
    const alarm = await afterDeletion();
    alarm.world.etcd.set(keysBelow('/app/a/', 'new', 2));
    expect([await alarm.review(), await alarm.isOpen()]).toEqual([{ missing: '/app/a/2' }, true]);
    putBack(alarm);
    expect([await alarm.review(), await alarm.isOpen()]).toEqual([true, false]);
  });

  test.for([
    ['as many keys elsewhere a second later', true, 0, keysBelow('/other/', undefined)],
    ['one key elsewhere a second later', false, 0, keysBelow('/other/', undefined, 1)],
    ['one more key in that area within a minute', true, 40_000, keysBelow('/app/b/', undefined, 1)],
    ['one more key in that area much later', false, 120_000, keysBelow('/app/b/', undefined, 1)],
  ] as const)('with a deletion of %s is open after the first is undone: %s', async ([, isOpen, pauseMs, deleted]) => {
    const alarm = await afterDeletion(async (world) => {
      world.etcd.set({ '/beat': '1' });
      await world.backUp({ pauseMs });
      world.etcd.set({ '/beat': '2' });
      await world.backUp({ pauseMs: 1_000 });
      world.etcd.set(deleted);
    });
    await alarm.world.undelete({ prefix: '/app/a/' });
    expect(await alarm.isOpen()).toBe(isOpen);
  });

  describe('about a namespace', () => {
    const OBJECTS = { 'configmaps/shop/settings': {}, 'persistentvolumeclaims/shop/data': {} };

    async function afterNamespace() {
      const world = new World('etcd', OBJECTS);
      await world.backUp();
      world.objects.delete('namespaces/shop');
      await world.backUp();
      return await raiseAlarm(world);
    }

    test.for<[UndeleteRequest, boolean]>([
      [{ namespace: ['shop'] }, false],
      [{ namespace: ['shop'], kind: ['cm'] }, true],
    ])('after an undelete of %j is open: %s', async ([request, isOpen]) => {
      const alarm = await afterNamespace();
      await alarm.world.undelete(request);
      expect(await alarm.isOpen()).toBe(isOpen);
    });

    test('waits for each object that has no owner, until it exists and is not being deleted', async () => {
      const world = new World('etcd', { 'configmaps/shop/settings': {} });
      await world.backUp();
      // Owners are known only for an object whose last write is in a delta.
      world.objects.create({ 'configmaps/shop/generated': world.objects.ownedBy('configmaps/shop/settings') });
      await world.backUp();
      world.objects.delete('namespaces/shop');
      await world.backUp();
      const { review } = await raiseAlarm(world);
      const waiting = { missing: '/registry/configmaps/shop/settings' };
      world.objects.create({ 'namespaces/shop': {} });
      expect(await review()).toEqual(waiting);
      world.objects.create({ 'configmaps/shop/settings': { metadata: { finalizers: ['a.io/keep'] } } });
      world.objects.delete('configmaps/shop/settings');
      expect(await review()).toEqual(waiting);
      world.objects.create({ 'configmaps/shop/settings': {} });
      expect(await review()).toBe(true);
    });

    test('stays open if another program has created its claim again', async () => {
      const alarm = await afterNamespace();
      alarm.world.objects.create({ 'namespaces/shop': {}, ...OBJECTS });
      expect(await alarm.review()).toEqual({ missing: '/registry/persistentvolumeclaims/shop/data' });
    });

    test('with a claim that was created again is ended by the printed command', async () => {
      const alarm = await afterNamespace();
      alarm.world.objects.create({ 'namespaces/shop': {}, ...OBJECTS });
      await alarm.skip(alarm.printed);
      expect(await alarm.isOpen()).toBe(false);
    });
  });
});
