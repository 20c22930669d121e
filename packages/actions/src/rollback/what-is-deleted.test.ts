import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { describe, expect, test } from 'vitest';
import { outcomeOf, WAYS, World, type Objects, type RunOptions } from '../undelete/testing/index.ts';
import { checkRollbackRequest, planRollback, type RollbackRequest } from './index.ts';

const GUARDED = [
  ['claims', 'persistentvolumeclaims/shop/new'],
  ['volumes', 'persistentvolumes/new'],
  ['namespaces', 'namespaces/new'],
  ['definitions', 'apiextensions.k8s.io/customresourcedefinitions/mills.a.io'],
] as const;
const keyOf = (path: string): string => `/registry/${path}`;
const partOf = (release: string, namespace = 'shop'): JsonObject => ({
  metadata: { annotations: { 'meta.helm.sh/release-name': release, 'meta.helm.sh/release-namespace': namespace } },
});

test('objects that are read in several parts are all planned', async () => {
  const world = new World('etcd', { 'configmaps/shop/old': {} });
  const revision = await world.backUp();
  const paths = Array.from({ length: 1_001 }, (_, index) => `configmaps/shop/new-${index}`);
  world.objects.create(Object.fromEntries(paths.map((path) => [path, {}])));
  const { result } = await planRollback({ namespace: ['shop'], revision }, world.rollbackContext);
  expect(outcomeOf(result)).toEqual(Object.fromEntries(paths.map((path) => [path, 'delete'])));
});

test.for<RollbackRequest>([
  { revision: 5 },
  { revision: 5, prefix: 'a', keys: ['b'] },
  { revision: 5, prefix: 'a', namespace: ['shop'] },
  { revision: 5, release: 'web' },
  { revision: 5, release: 'web', namespace: ['shop', 'other'] },
  { revision: 5, release: 'web', namespace: ['shop'], kind: ['po'] },
  { prefix: 'a' },
  { keys: ['a'], revision: 5, lastChange: true },
  { revision: 5, prefix: 'a', keep: ['claims'], allowDelete: ['claims'] },
])('the rollback %j is not clear, and is refused', (request) => {
  expect(() => checkRollbackRequest(request)).toThrow(expect.objectContaining({ code: 'USAGE' }));
});

describe.for(WAYS)('through %s', (way) => {
  test('each guarded kind is deleted only with that very word', async () => {
    const world = new World(way);
    const revision = await world.backUp();
    for (const [word, path] of GUARDED) {
      world.objects.create({ [path]: {} });
      const request = { keys: [keyOf(path)], revision, withoutPin: true, waitSeconds: 0 };
      const allowDelete = GUARDED.map(([one]) => one).filter((one) => one !== word);
      expect(await world.refusalOf(() => world.rollback({ ...request, allowDelete }))).toContain(
        'a separate confirmation',
      );
      const created = world.objects.get(path);
      expect(outcomeOf(await world.rollback({ ...request, keep: [word] }))).toEqual({ [path]: 'kept' });
      expect(world.objects.get(path)).toEqual(created);
      await world.rollback({ ...request, allowDelete: [word] });
      expect(world.objects.get(path)).not.toEqual(created);
    }
  });

  const [SET, CLAIM] = ['statefulsets/shop/db', 'persistentvolumeclaims/shop/data-db-1'];
  const set = (replicas: number, whenScaled: string): JsonObject => ({
    spec: {
      replicas,
      persistentVolumeClaimRetentionPolicy: { whenScaled },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
  });

  test.for([
    ['Delete', 'Retain', true],
    ['Retain', 'Delete', false],
  ] as const)(
    'a revert to fewer replicas and the policy %s from %s needs a word for claims: %s',
    async ([old, now, isGuarded]) => {
      const world = new World(way, { [SET]: set(1, old) });
      const revision = await world.backUp();
      world.objects.patch(SET, set(2, now));
      world.objects.create({ [CLAIM]: {} });
      const { result } = await planRollback({ keys: [keyOf(SET)], revision }, world.rollbackContext);
      expect(result.confirm).toEqual(isGuarded ? ['claims'] : undefined);
      await world.rollback({ keys: [keyOf(SET)], revision, keep: ['claims'] });
      expect(world.objects.field(SET, 'spec.replicas')).toBe(isGuarded ? 2 : 1);
    },
  );

  test('a claim that goes with a new object needs its word, however far above it that object is', async () => {
    const world = new World(way);
    const { objects } = world;
    const request = { namespace: ['shop'], kind: ['cm'], revision: await world.backUp(), withoutPin: true };
    objects.create({ 'configmaps/shop/top': {} });
    objects.create({ [SET]: objects.ownedBy('configmaps/shop/top') });
    objects.create({ [CLAIM]: objects.ownedBy(SET) });
    expect(await world.refusalOf(() => world.rollback(request))).toContain(`${CLAIM} needs a separate confirmation`);
    expect(outcomeOf(await world.rollback({ ...request, keep: ['claims'] }))).toEqual({
      'configmaps/shop/top': 'kept',
    });
    const unseen = 'persistentvolumeclaims/shop/unseen';
    const late = { afterPlan: () => objects.create({ [unseen]: objects.ownedBy(SET) }), isApprovedElsewhere: true };
    const run = (options?: RunOptions) => world.rollback({ ...request, allowDelete: ['claims'] }, options);
    expect(await world.refusalOf(run, late)).toContain('has changed since');
    objects.delete(unseen);
    const outcome = outcomeOf(await run());
    expect([outcome, objects.get(CLAIM)]).toEqual([{ 'configmaps/shop/top': 'delete', [CLAIM]: 'delete' }, undefined]);
  });

  test('each selection changes its own objects, and no others', async () => {
    const ALL = {
      'namespaces/new': {},
      'configmaps/new/a': { metadata: { labels: { app: 'web' } } },
      'configmaps/new/b': { metadata: { labels: { app: 'web2' } } },
      'secrets/new/a': {},
      'configmaps/shop/part': partOf('web'),
      'configmaps/shop/of-web2': partOf('web2'),
      'configmaps/shop/plain': {},
      'secrets/shop/sh.helm.release.v1.web.v1': {},
      'secrets/shop/sh.helm.release.v1.web2.v1': {},
      'secrets/default/sh.helm.release.v1.web.v1': {},
      'configmaps/default/part': partOf('web'),
      'configmaps/default/namesake': partOf('web', 'default'),
      'clusterroles/part': partOf('web'),
      'clusterroles/namesake': partOf('web', 'default'),
      'clusterroles/plain': {},
    } satisfies Objects;
    const world = new World(way);
    const revision = await world.backUp();
    world.objects.create(ALL);
    const SELECTIONS: [RollbackRequest, selected: RegExp][] = [
      [{ namespace: ['new'] }, /\/new\b/],
      [{ namespace: ['new'], kind: ['cm'] }, /^configmaps\/new/],
      [{ namespace: ['new'], objectName: ['a'] }, /new\/a/],
      [{ namespace: ['new'], selector: 'app=web' }, /configmaps\/new\/a/],
      [{ namespace: ['shop'] }, /\/shop\/|clusterroles\/part/],
      [{ namespace: ['shop'], kind: ['secret'] }, /secrets\/shop/],
      [{ namespace: ['shop'], release: 'web' }, /\/part$|shop\/.*\.web\./],
      [{ prefix: keyOf('configmaps/shop/p') }, /shop\/p/],
    ];
    for (const [selection, selected] of SELECTIONS) {
      const { result } = await planRollback({ ...selection, revision }, world.rollbackContext);
      const wanted = Object.keys(ALL).filter((path) => selected.test(path));
      expect(Object.keys(outcomeOf(result)).sort(), JSON.stringify(selection)).toEqual(wanted.sort());
    }
  });

  test('a label counts if the object had it then or has it now', async () => {
    const labelled = (app: string): JsonObject => ({ metadata: { labels: { app } } });
    const [lost, gained] = ['configmaps/shop/lost', 'configmaps/shop/gained'];
    const world = new World(way, { [lost]: labelled('web'), [gained]: labelled('db') });
    const revision = await world.backUp();
    world.objects.patch(lost, labelled('db'));
    world.objects.patch(gained, labelled('web'));
    const { result } = await planRollback({ selector: 'app=web', kind: ['cm'], revision }, world.rollbackContext);
    expect(outcomeOf(result)).toEqual({ [lost]: 'revert', [gained]: 'revert' });
  });

  test('a plan shows what changes, but no value of a Secret', async () => {
    const withValue = (value: string): JsonObject => ({
      metadata: {
        annotations: {
          'kubectl.kubernetes.io/last-applied-configuration': value,
          'kapp.k14s.io/original': value,
          same: 'MARKED',
        },
        labels: { copy: value },
      },
      stringData: { changed: value },
      unknown: { [value]: [value] },
      data: { changed: value, same: 'MARKED', [value.length]: value },
    });
    const world = new World(way, {
      'secrets/shop/a': withValue('MARKED old'),
      'configmaps/shop/a': { data: { a: 'shown' } },
    });
    const revision = await world.backUp();
    world.objects.create({ 'secrets/shop/a': withValue('MARKED newer'), 'configmaps/shop/a': {} });
    const { result } = await planRollback({ namespace: ['shop'], revision, diffs: 9 }, world.rollbackContext);
    const shown = JSON.stringify(result);
    expect(shown).not.toContain('MARKED');
    for (const line of [
      'a: shown',
      'changed: (hidden, old value',
      'original: (hidden, current value',
      'same: (hidden)',
    ]) {
      expect(shown).toContain(line);
    }
  });

  test('a plan shows no value of a Secret inside another object, but shows a reference to one', async () => {
    const withValue = (value: string): Record<string, JsonObject> => {
      const secret = { kind: 'Secret', stringData: { password: `MARKED ${value}` } };
      return {
        'configmaps/shop/json': { data: { manifest: JSON.stringify(JSON.stringify(secret)) } },
        'configmaps/shop/yaml': { data: { manifest: `kind: Secret\ndata:\n  password: MARKED ${value}\n` } },
        'configmaps/shop/sh.helm.release.v1.web.v1': { data: { release: `MARKED ${value}` } },
        'deployments/shop/nested': { spec: { manifests: [secret] } },
        'deployments/shop/refers': { spec: { source: { kind: 'Secret', name: `shown ${value}` } } },
      };
    };
    const world = new World(way, withValue('old'));
    const revision = await world.backUp();
    for (const [path, fields] of Object.entries(withValue('new'))) world.objects.patch(path, fields);
    const { result } = await planRollback({ namespace: ['shop'], revision, diffs: 9 }, world.rollbackContext);
    expect(result.changes.filter(({ diff }) => diff !== undefined)).toHaveLength(5);
    expect(JSON.stringify(result)).toContain('shown old');
    expect(JSON.stringify(result)).not.toContain('MARKED');
  });
});

test('a plan shows no value of a key that is, was or lies among Secrets', async () => {
  const secret = '{"kind":"Secret","data":"MARKED"}';
  const world = new World();
  world.etcd.set({ 'app/yaml': 'kind: Secret\ndata: MARKED' });
  world.etcd.set({ 'app/secrets/a': 'MARKED', 'app/was': secret, 'app/is': 'other', 'app/plain': 'shown\u001B' });
  const revision = await world.backUp();
  world.etcd.set({ 'app/yaml': 'other' });
  world.etcd.set({ 'app/secrets/a': 'MARKED 2', 'app/was': 'other', 'app/is': secret, 'app/plain': 'other' });
  const { result } = await planRollback({ prefix: 'app/', revision, diffs: 9 }, world.rollbackContext);
  expect(result.changes.flatMap(({ key, diff }) => (diff === undefined ? [] : key))).toEqual(['app/plain']);
});

test('a deletion needs its word below an API server that was started after the moment, too', async () => {
  const world = new World();
  const revision = await world.backUp();
  const namespace = JSON.stringify(world.objects.get('namespaces/default'));
  world.etcd.set({ '/tenant/namespaces/default': namespace, '/tenant/namespaces/shop': namespace });
  const run = () => world.rollback({ prefix: '/tenant/', revision, withoutPin: true });
  expect(await world.refusalOf(run)).toContain('needs a separate confirmation');
});

test.for<RollbackRequest>([{ keys: ['compact_rev_key'] }, { prefix: '/etcd-ops/mirrors' }, { prefix: '/misspelt/' }])(
  'a rollback of %j fails, and does not report that nothing differs',
  async (selection) => {
    const world = new World();
    const revision = await world.backUp();
    expect(await world.refusalOf(() => world.rollback({ ...selection, revision }))).toMatch(
      /never rolled back|None of the selected keys exists/,
    );
  },
);
