import { describe, expect, test } from 'vitest';
import { planUndelete } from './index.ts';
import { outcomeOf, WAYS, World } from './testing/index.ts';

const [EARLY, LATE] = ['configmaps/shop/early', 'configmaps/shop/late'];

describe.for(WAYS)('through %s', (way) => {
  test.for<[string, (objects: World['objects']) => void, overwrite: boolean, isEnd: boolean]>([
    ['nothing', () => undefined, false, false],
    ['a deletion', (objects) => objects.delete(LATE), false, true],
    ['a new object', (objects) => [objects.delete(LATE), objects.create({ [LATE]: {} })], false, true],
    [
      'a pending deletion',
      (objects) => [objects.patch(LATE, { metadata: { finalizers: ['a'] } }), objects.delete(LATE)],
      false,
      true,
    ],
    ['an edit', (objects) => objects.patch(LATE, { data: { a: 'b' } }), false, false],
    ['an edit', (objects) => objects.patch(LATE, { data: { a: 'b' } }), true, true],
    ['the end of an event', (objects) => objects.delete('events/shop/a'), false, false],
  ])(
    'a deletion within a snapshot file is meant only if nothing was lost since: %s (%#)',
    async ([, happen, overwrite, isEnd]) => {
      const world = new World(way, { [EARLY]: {}, [LATE]: {}, 'events/shop/a': {} });
      world.objects.delete(EARLY);
      await world.backUp();
      world.backups.isFile = true;
      world.isDaemonUp = false;
      happen(world.objects);
      const { result } = await planUndelete({ namespace: ['shop'], overwrite }, world.undeleteContext);
      expect([result.isSnapshotEnd === true, EARLY in outcomeOf(result)]).toEqual([isEnd, !isEnd]);
    },
  );
});

test('an object that was being deleted already does not return with its namespace', async () => {
  const world = new World('etcd', { [EARLY]: { metadata: { finalizers: ['a.io/hold'] } }, [LATE]: {} });
  await world.backUp();
  for (const path of [EARLY, 'namespaces/shop']) {
    world.objects.delete(path);
    await world.backUp();
  }
  world.objects.release(EARLY);
  await world.backUp();
  expect(outcomeOf(await world.undelete({ namespace: ['shop'] }))).toEqual({
    'namespaces/shop': 'create',
    [LATE]: 'create',
  });
});

test('the end of a later Job of the same name does not count for the one that was deleted', async () => {
  const job = 'jobs/shop/report';
  const world = new World('etcd', { [job]: {} });
  const revision = await world.backUp();
  world.objects.delete(job);
  world.objects.create({ [job]: { status: { conditions: [{ type: 'Complete', status: 'True' }] } } });
  world.objects.delete(job);
  expect(outcomeOf(await world.undelete({ namespace: ['shop'], revision }))).toEqual({ [job]: 'create' });
});
