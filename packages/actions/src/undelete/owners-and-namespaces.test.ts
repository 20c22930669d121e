import { describe, expect, test } from 'vitest';
import { applyUndelete, planUndelete } from './index.ts';
import { outcomeOf, WAYS, World } from './testing/index.ts';

const WITH_FINALIZER = { metadata: { finalizers: ['a.io/hold'] } };
const [OWNER, CHILD, GRANDCHILD] = ['secrets/shop/z-owner', 'configmaps/shop/child', 'configmaps/shop/a-grandchild'];
const DEFINITION = 'apiextensions.k8s.io/customresourcedefinitions/mills.a.io';

describe.for(WAYS)('through %s', (way) => {
  async function withFamily(): Promise<{ world: World; revision: number }> {
    const world = new World(way, { [OWNER]: {} });
    world.objects.create({ [CHILD]: world.objects.ownedBy(OWNER) });
    world.objects.create({ [GRANDCHILD]: world.objects.ownedBy(CHILD) });
    return { world, revision: await world.backUp() };
  }

  test('an owner returns with all that went because of it, and owns it again', async () => {
    const { world } = await withFamily();
    world.objects.delete(OWNER);
    await world.backUp();
    const result = await world.undelete({ namespace: ['shop'], kind: ['secret/z-owner'] });
    expect(outcomeOf(result)).toEqual({ [OWNER]: 'create', [CHILD]: 'create', [GRANDCHILD]: 'create' });
    expect(world.objects.get(CHILD)).toMatchObject(world.objects.ownedBy(OWNER));
    expect(world.objects.get(GRANDCHILD)).toMatchObject(world.objects.ownedBy(CHILD));
  });

  test.for([
    ['exists', true],
    ['is gone', false],
    ['is being deleted', false],
    // Only an API server gives dependents new references.
    ['was created anew', way === 'api-server'],
  ] as const)('a dependent whose owner %s returns without --orphans: %s', async ([state, returns]) => {
    const { world, revision } = await withFamily();
    const { objects } = world;
    if (state === 'is being deleted') objects.patch(OWNER, WITH_FINALIZER);
    objects.delete(CHILD, ...(state === 'exists' ? [] : [OWNER]));
    await world.backUp();
    if (state === 'was created anew') objects.create({ [OWNER]: {} });
    const request = { namespace: ['shop'], kind: ['cm'], revision };
    const said = returns ? 'create' : 'no-owner !';
    expect(outcomeOf(await world.undelete(request))).toEqual({ [CHILD]: said, [GRANDCHILD]: said });
    await world.undelete({ ...request, orphans: true });
    expect(objects.field(CHILD, 'metadata.ownerReferences') !== undefined).toBe(returns);
    expect(objects.get(GRANDCHILD)).toMatchObject(objects.ownedBy(CHILD));
  });

  test('a rollback takes an object from its new owner before it deletes that owner', async () => {
    const world = new World(way, { [CHILD]: {} });
    const revision = await world.backUp();
    world.objects.create({ [OWNER]: {} });
    world.objects.patch(CHILD, world.objects.ownedBy(OWNER));
    const result = await world.rollback({ namespace: ['shop'], revision });
    expect(outcomeOf(result)).toEqual({ [CHILD]: 'revert', [OWNER]: 'delete' });
    expect([world.objects.get(CHILD) !== undefined, world.objects.get(OWNER)]).toEqual([true, undefined]);
  });

  test.for(['changes', 'is deleted and created anew'])(
    'that owner stays if the object %s after the plan',
    async (event) => {
      const world = new World(way, { [CHILD]: {} });
      const { objects } = world;
      const revision = await world.backUp();
      objects.create({ [OWNER]: {} });
      objects.patch(CHILD, objects.ownedBy(OWNER));
      const afterPlan = (): void => {
        if (event === 'changes') objects.patch(CHILD, { data: { value: 'theirs' } });
        else objects.create({ [CHILD]: objects.ownedBy(OWNER) });
      };
      const result = await world.rollback({ namespace: ['shop'], revision }, { afterPlan });
      expect(outcomeOf(result)).toEqual({ [CHILD]: 'revert, changed meanwhile !', [OWNER]: 'delete, kept' });
      expect([CHILD, OWNER].filter((path) => objects.get(path) === undefined)).toEqual([]);
    },
  );

  async function withBlockedNamespace(): Promise<{ world: World; revision: number }> {
    const world = new World(way, { [OWNER]: WITH_FINALIZER, [CHILD]: {}, 'configmaps/default/beside': {} });
    const revision = await world.backUp();
    world.objects.delete('namespaces/shop', 'configmaps/default/beside');
    await world.backUp();
    return { world, revision };
  }

  test('nothing is written into a namespace until its deletion has ended', async () => {
    const { world } = await withBlockedNamespace();
    const run = () => world.undelete({ namespace: ['shop'] });
    expect(await world.refusalOf(run)).toContain('shop is still being deleted');
    world.after(10_000, () => world.objects.release(OWNER));
    expect(outcomeOf(await run())).toEqual({ 'namespaces/shop': 'create', [OWNER]: 'create', [CHILD]: 'create' });
  });

  test('nothing is written after the run was cancelled', async () => {
    const { world, revision } = await withFamily();
    world.objects.delete(OWNER, CHILD, GRANDCHILD);
    const stop = new AbortController();
    const context = { ...world.undeleteContext, signal: stop.signal };
    world.onWrite = () => stop.abort();
    const plan = await planUndelete({ namespace: ['shop'], revision }, context);
    await expect(applyUndelete(plan, context)).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(world.objects.paths('configmaps/')).toEqual([]);
  });

  test('a namespace that is stuck holds up no other one, and is no success', async () => {
    const { world, revision } = await withBlockedNamespace();
    expect(outcomeOf(await world.undelete({ namespace: ['shop', 'default'], revision }))).toEqual({
      'configmaps/default/beside': 'create',
      ...Object.fromEntries(['namespaces/shop', OWNER, CHILD].map((path) => [path, 'terminating !'])),
    });
  });

  test('a plan has no step for a namespace or a claim that was not selected, even with --overwrite', async () => {
    const world = new World(way, { [CHILD]: {}, 'configmaps/shop/other': {} });
    const revision = await world.backUp();
    world.objects.patch('namespaces/shop', { metadata: { labels: { new: 'label' } } });
    world.objects.delete(CHILD, 'configmaps/shop/other');
    const request = { keys: [`/registry/${CHILD}`, '/never'], revision, overwrite: true };
    expect(outcomeOf((await planUndelete(request, world.undeleteContext)).result)).toEqual({
      [CHILD]: 'create',
      '/never': 'not found !',
    });
    const named = { namespace: ['shop', 'never'], kind: ['cm'], objectName: ['child'], revision };
    expect((await planUndelete(named, world.undeleteContext)).result.notFound).toEqual(['never/child']);
  });

  test('a custom resource returns after its definition', async () => {
    const definition = { spec: { group: 'a.io', versions: [{ name: 'v1' }] } };
    const world = new World(way, { [DEFINITION]: definition, 'a.io/mills/shop/one': {} });
    const revision = await world.backUp();
    world.objects.delete('a.io/mills/shop/one', DEFINITION);
    expect(outcomeOf(await world.undelete({ namespace: ['shop'], revision }))).toEqual(
      way === 'etcd'
        ? { 'a.io/mills/shop/one': 'no-definition !' }
        : { [DEFINITION]: 'create', 'a.io/mills/shop/one': 'create' },
    );
  });

  test('a Job that has finished since the moment runs again only if it is named', async () => {
    const [finished, running] = ['jobs/shop/finished', 'jobs/shop/running'];
    const world = new World(way, { [finished]: {}, [running]: {} });
    const revision = await world.backUp();
    world.objects.patch(finished, { status: { conditions: [{ type: 'Complete', status: 'True' }] } });
    world.objects.delete(finished, running);
    await world.backUp();
    const request = { namespace: ['shop'], revision };
    expect(outcomeOf(await world.undelete(request))).toEqual({ [finished]: 'finished', [running]: 'create' });
    expect(outcomeOf(await world.undelete({ ...request, kind: ['job/finished'] }))).toEqual({ [finished]: 'create' });
  });

  test('a copy of a namespace takes nothing from the original, and writes nothing to it', async () => {
    const [claim, volume] = ['persistentvolumeclaims/shop/data', 'persistentvolumes/disk'];
    const chosen = { managedFields: [{ fieldsV1: { 'f:clusterIP': {}, 'f:nodePort': {} } }] };
    const world = new World(way, {
      [claim]: { spec: { volumeName: 'disk' } },
      [volume]: { spec: { claimRef: { namespace: 'shop', name: 'data' }, persistentVolumeReclaimPolicy: 'Delete' } },
      [OWNER]: { metadata: { annotations: { 'meta.helm.sh/release-namespace': 'shop' } } },
      'secrets/shop/sh.helm.release.v1.web.v1': {},
      'rolebindings/shop/reader': { subjects: [{ namespace: 'shop' }, { namespace: 'default' }] },
      'services/specs/shop/web': {
        metadata: chosen,
        spec: { clusterIP: '10.0.0.1', ports: [{ port: 1, nodePort: 30_001 }] },
      },
    });
    const { objects } = world;
    objects.create({ [CHILD]: objects.ownedBy(OWNER) });
    const revision = await world.backUp();
    const outcome = outcomeOf(await world.undelete({ namespace: ['shop'], revision, toNamespace: 'copy' }));
    expect(world.etcd.rows.filter((row) => row.revision > revision && !row.key.includes('/copy'))).toEqual([]);
    expect(outcome).toMatchObject({
      'persistentvolumeclaims/copy/data': 'create, data empty',
      'secrets/shop/sh.helm.release.v1.web.v1': 'not-copied',
    });
    expect(objects.field('persistentvolumeclaims/copy/data', 'spec.volumeName')).toBeUndefined();
    expect(objects.field('rolebindings/copy/reader', 'subjects')).toEqual([
      { namespace: 'copy' },
      { namespace: 'default' },
    ]);
    expect(objects.field('services/specs/copy/web', 'spec')).toEqual(
      way === 'etcd' ? undefined : { ports: [{ port: 1 }] },
    );
    expect(objects.get('configmaps/copy/child')).toMatchObject(objects.ownedBy('secrets/copy/z-owner'));
    expect(objects.field('secrets/copy/z-owner', 'metadata.annotations')).toEqual({
      'meta.helm.sh/release-namespace': 'copy',
    });
    expect(objects.field('secrets/copy/z-owner', 'metadata.uid')).not.toBe(objects.field(OWNER, 'metadata.uid'));
    for (const more of [{ toNamespace: 'shop' }, { toNamespace: 'Bad/name' }, { namespace: ['shop', 'default'] }]) {
      const request = { namespace: ['shop'], revision, toNamespace: 'copy-2', ...more };
      expect(await world.refusalOf(() => world.undelete(request))).toMatch(
        /one other namespace|is not a valid namespace name/,
      );
    }
  });
});
