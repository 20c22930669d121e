import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { describe, expect, test } from 'vitest';
import { undoRequestOf } from '../rollback/index.ts';
import { outcomeOf, WAYS, World, type RunOptions, type Way } from './testing/index.ts';

type Event = (objects: World['objects'], path: string) => void;
const withValue = (value: string): JsonObject => ({ data: { value } });
const anew =
  (value: string): Event =>
  (objects, path) => {
    objects.delete(path);
    objects.create({ [path]: withValue(value) });
  };

/** What may happen to an object. Each has an object of its name. */
const EVENTS = {
  nothing: () => undefined,
  status: (objects, path) => objects.patch(path, { status: { ready: true } }),
  edited: (objects, path) => objects.patch(path, withValue('theirs')),
  labelled: (objects, path) => objects.patch(path, { metadata: { labels: { a: 'b' } } }),
  deleted: (objects, path) => objects.delete(path),
  'anew-same': anew('old'),
  'anew-other': anew('theirs'),
} satisfies Record<string, Event>;

/** Returns a cluster in which each event has happened in `shop` and in two namespaces with similar names, and `added` was created. */
async function afterEvents(way: Way) {
  const world = new World(way, { 'namespaces/shop-2': {}, 'namespaces/sho': {} });
  const { objects } = world;
  const folders = ['shop', 'shop-2', 'sho'].map((namespace) => `configmaps/${namespace}/`);
  for (const folder of folders) {
    for (const name of Object.keys(EVENTS)) objects.create({ [folder + name]: withValue('old') });
  }
  const revision = await world.backUp();
  for (const folder of folders) {
    for (const [name, happen] of Object.entries(EVENTS)) happen(objects, folder + name);
    objects.create({ [`${folder}added`]: withValue('theirs') });
  }
  const head = await world.backUp();
  const contents = (): Record<string, unknown> =>
    Object.fromEntries(
      objects
        .paths(folders[0])
        .map((path) => [
          path.split('/')[2],
          objects.field(path, 'metadata.labels.a') ?? objects.field(path, 'data.value'),
        ]),
    );
  const writtenElsewhere = () => world.etcd.rows.filter((row) => row.revision > head && !row.key.includes(folders[0]!));
  return { world, request: { namespace: ['shop'], revision }, contents, writtenElsewhere };
}

const AS_THEN = Object.fromEntries(Object.keys(EVENTS).map((name) => [name, 'old']));
const inShop = (words: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(words).map(([name, said]) => [`configmaps/shop/${name}`, said]));
const REVERTS = { deleted: 'create', edited: 'revert', labelled: 'revert', 'anew-other': 'revert' };

describe.for(WAYS)('through %s', (way) => {
  test('an undelete creates what is missing, and reverts only on request', async () => {
    const { world, request, contents, writtenElsewhere } = await afterEvents(way);
    const before = contents();
    const anewOther = way === 'etcd' ? 'recreated !' : 'changed';
    expect(outcomeOf(await world.undelete(request))).toEqual(
      inShop({ deleted: 'create', edited: 'changed', labelled: 'changed', 'anew-other': anewOther }),
    );
    expect(contents()).toEqual({ ...before, deleted: 'old' });

    const result = await world.undelete({ ...request, overwrite: true });
    expect(result).toMatchObject({ written: 3, verified: 3 });
    expect(contents()).toEqual({ ...AS_THEN, added: 'theirs' });
    expect(writtenElsewhere()).toEqual([]);
  });

  test('a rollback makes the namespace as it was, and its undo makes it as it has been since', async () => {
    const { world, request, contents, writtenElsewhere } = await afterEvents(way);
    const [before, uid] = [contents(), world.objects.field('configmaps/shop/anew-other', 'metadata.uid')];
    const result = await world.rollback(request);
    expect(outcomeOf(result)).toEqual(inShop({ ...REVERTS, added: 'delete' }));
    expect([contents(), result.written, result.verified]).toEqual([AS_THEN, 5, 5]);
    expect(world.objects.field('configmaps/shop/anew-other', 'metadata.uid')).toBe(uid);
    expect(outcomeOf(await world.rollback(request))).toEqual({});

    await world.rollback(undoRequestOf(request, result)!);
    expect([contents(), writtenElsewhere()]).toEqual([before, []]);
  });

  test('a rollback overwrites and deletes nothing that was written after its plan, apart from a status', async () => {
    const world = new World(way);
    const { objects } = world;
    const late = Object.entries({ ...EVENTS, 'anew-same': anew('planned') }).flatMap(([name, happen]) =>
      ['revert', 'delete'].map((action) => ({ name, happen, action, path: `configmaps/shop/${action}-${name}` })),
    );
    for (const { path, action } of late) if (action === 'revert') objects.create({ [path]: withValue('old') });
    objects.create({ 'configmaps/shop/create': withValue('old') });
    const revision = await world.backUp();
    for (const { path, action } of late) {
      if (action === 'revert') objects.patch(path, withValue('planned'));
      else objects.create({ [path]: withValue('planned') });
    }
    objects.delete('configmaps/shop/create');
    const theirs = new Map<string, unknown>();
    const afterPlan = (): void => {
      for (const { path, happen } of late) happen(objects, path);
      objects.create({ 'configmaps/shop/create': withValue('theirs') });
      for (const path of objects.paths()) theirs.set(path, objects.get(path));
    };
    const outcome = outcomeOf(await world.rollback({ namespace: ['shop'], revision }, { afterPlan }));
    for (const { path, action, name } of [...late, { path: 'configmaps/shop/create', action: 'create', name: '' }]) {
      const goesOn = name === 'nothing' || name === 'status' || (name === 'deleted' && action === 'delete');
      expect(outcome[path], path).toMatch(
        new RegExp(goesOn ? `^${action}$` : `^${action}, (changed meanwhile|refused) !$`),
      );
      if (goesOn) expect(objects.field(path, 'data.value'), path).toBe(action === 'revert' ? 'old' : undefined);
      else expect(objects.get(path), path).toEqual(theirs.get(path));
    }
    expect(objects.field('configmaps/shop/revert-status', 'status.ready')).toBe(true);
  });

  test.for(['undelete', 'rollback'] as const)(
    'the approval of an %s ends with any change of its plan',
    async (action) => {
      const [edited, deleted, other] = ['configmaps/shop/edited', 'configmaps/shop/deleted', 'configmaps/shop/other'];
      const world = new World(way, {
        [edited]: withValue('old'),
        [deleted]: withValue('old'),
        [other]: withValue('old'),
      });
      const { objects } = world;
      const request = { namespace: ['shop'], revision: await world.backUp() };
      objects.patch(edited, withValue('planned'));
      objects.delete(deleted);
      const run = (options: RunOptions) =>
        action === 'undelete'
          ? world.undelete({ ...request, overwrite: true }, options)
          : world.rollback(request, options);
      const changes = [
        () => objects.patch(edited, withValue('theirs')),
        () => objects.delete(other),
        () => objects.create({ [deleted]: withValue('theirs') }),
        ...(action === 'rollback' ? [() => objects.create({ 'configmaps/shop/added': {} })] : []),
      ];
      for (const afterPlan of changes) {
        expect(await world.refusalOf(run, { afterPlan, isApprovedElsewhere: true })).toContain(
          'has changed since the plan',
        );
      }
      await run({ afterPlan: () => objects.create({ 'configmaps/default/beside': {} }), isApprovedElsewhere: true });
      expect([edited, deleted, other].map((path) => objects.field(path, 'data.value'))).toEqual(['old', 'old', 'old']);
    },
  );

  test('what does not hold after the writes is no success', async () => {
    const paths = ['holds', 'vanishes', 'marked', 'anew', 'overwritten', 'stuck', 'back'].map(
      (name) => `configmaps/shop/${name}`,
    );
    const [unchanged = '', vanishes = '', marked = '', replaced = '', overwritten = '', stuck = '', back = ''] = paths;
    const finalized = { metadata: { finalizers: ['a.io/hold'] } };
    const world = new World(way, {
      [unchanged]: {},
      [vanishes]: {},
      [marked]: {},
      [replaced]: {},
      [overwritten]: withValue('old'),
    });
    const { objects } = world;
    const revision = await world.backUp();
    objects.delete(unchanged, vanishes, marked, replaced);
    objects.patch(overwritten, withValue('theirs'));
    objects.create({ [stuck]: finalized, [back]: {} });
    await world.backUp();
    world.onWrite = () => {
      if (objects.get(back) !== undefined) return;
      world.onWrite = () => undefined;
      objects.patch(marked, finalized);
      objects.delete(vanishes, marked, replaced);
      objects.patch(overwritten, withValue('theirs'));
      objects.create({ [back]: {}, [replaced]: {} });
    };
    const result = await world.rollback({ namespace: ['shop'], revision, waitSeconds: 1 });
    expect(outcomeOf(result)).toEqual({
      [unchanged]: 'create',
      [vanishes]: 'create, vanished !',
      [marked]: 'create, vanished !',
      [replaced]: 'create, vanished !',
      [overwritten]: 'revert, changed again !',
      [stuck]: 'delete, remaining !',
      [back]: 'delete, changed again !',
    });
    expect(result).toMatchObject({ written: 7, verified: 1 });
  });
});
