import { describe, expect, test } from 'vitest';
import { outcomeOf, World } from '../testing/index.ts';

const [GONE, EDITED, ADDED] = ['configmaps/shop/gone', 'configmaps/shop/edited', 'secrets/shop/added'];
const SHOP = '/api/v1/namespaces/shop';

/** Returns a cluster in which a rollback of `shop` has one object to create, one to revert and one to delete. */
async function afterAccident(refused: RegExp, status: number) {
  const world = new World('api-server', { [GONE]: {}, [EDITED]: { data: { value: 'old' } } });
  const request = { namespace: ['shop'], revision: await world.backUp() };
  world.objects.delete(GONE);
  world.objects.patch(EDITED, { data: { value: 'new' } });
  world.objects.create({ [ADDED]: {} });
  await world.backUp();
  world.api.refuses = (asked) => (refused.test(asked) ? status : undefined);
  return { world, request };
}

describe('what an API server refuses is never taken for absent, equal or done', () => {
  const DONE = { [GONE]: 'create', [EDITED]: 'revert', [ADDED]: 'delete' };

  test.for([
    [`GET ${SHOP}/configmaps/gone`, { ...DONE, [GONE]: 'refused !' }],
    [`POST ${SHOP}/configmaps`, { ...DONE, [GONE]: 'create, refused !' }],
    [`PUT ${SHOP}/configmaps/edited`, { ...DONE, [EDITED]: 'revert, refused !' }],
    [`DELETE ${SHOP}/secrets/added`, { ...DONE, [ADDED]: 'delete, refused !' }],
    [`GET ${SHOP}/secrets`, { [GONE]: 'create', [EDITED]: 'revert', 'secrets/shop/*': 'refused !' }],
    ['GET /apis/apiextensions.*/mills.views.io', { ...DONE, 'views.io/mills/shop/*': 'refused !' }],
    // The administrator of a namespace may not read these.
    ['GET /api/v1/namespaces(/[^/]+)?', DONE],
  ] as const)('in a rollback without the right to %s', async ([refused, outcome]) => {
    const { world, request } = await afterAccident(new RegExp(`^${refused}$`), 403);
    expect(outcomeOf(await world.rollback(request))).toEqual(outcome);
  });

  test.for([
    [`GET ${SHOP}/configmaps/gone`, 401, 'does not accept the credential'],
    [`GET ${SHOP}/configmaps/gone`, 429, 'too many requests'],
    [`GET ${SHOP}/secrets`, 0, 'it is refused'],
    ['GET /apis/apps/v1', 503, 'rejected a read'],
    // They might go with the object that is deleted.
    [`GET ${SHOP}/persistentvolumeclaims`, 403, 'rejected a read'],
  ] as const)('no plan is made if %s has the status %i', async ([refused, status, message]) => {
    const { world, request } = await afterAccident(new RegExp(`^${refused}$`), status);
    expect(await world.refusalOf(() => world.rollback(request))).toContain(message);
  });

  test.for([false, true])(
    'the dependent of an owner that is refused returns only with --orphans: %s',
    async (orphans) => {
      const world = new World('api-server', { 'secrets/shop/owner': {} });
      world.objects.create({ [GONE]: world.objects.ownedBy('secrets/shop/owner') });
      const revision = await world.backUp();
      world.objects.delete('secrets/shop/owner', GONE);
      world.api.refuses = (asked) => (asked === `POST ${SHOP}/secrets` ? 403 : undefined);
      const outcome = outcomeOf(await world.undelete({ namespace: ['shop'], revision, orphans }));
      expect(outcome[GONE]).toBe(orphans ? 'create' : 'create, no-owner !');
    },
  );

  test('an object that cannot be read back is not verified', async () => {
    const { world, request } = await afterAccident(/^$/, 403);
    world.onWrite = () => (world.api.refuses = (asked) => (asked.endsWith('/gone') ? 403 : undefined));
    const result = await world.undelete(request);
    expect([outcomeOf(result)[GONE], result.verified]).toEqual(['create, refused !', 0]);
  });
});

test('the objects of an extension server are in no backup, and so are not deleted as new', async () => {
  const world = new World('api-server', { 'apiextensions.k8s.io/customresourcedefinitions/mills.a.io': {} });
  const revision = await world.backUp();
  world.objects.create({ 'views.io/mills/shop/view': {}, 'a.io/mills/shop/stored': {} });
  const result = await world.rollback({ namespace: ['shop'], revision, withoutPin: true });
  expect(outcomeOf(result)).toEqual({ 'a.io/mills/shop/stored': 'delete' });
});

test('an object gets its old field managers and its last applied configuration, and keeps what controllers wrote', async () => {
  const [applied, own] = [
    { 'kubectl.kubernetes.io/last-applied-configuration': '{}' },
    { 'deployment.kubernetes.io/revision': '2' },
  ];
  const metadata = {
    annotations: applied,
    managedFields: [{ manager: 'helm' }, { manager: 'kubelet', subresource: 'status' }],
  };
  const world = new World('api-server', { [GONE]: { metadata }, [EDITED]: { metadata } });
  const revision = await world.backUp();
  world.objects.delete(GONE);
  world.objects.patch(EDITED, { metadata: { annotations: { ...own, new: 'one' }, finalizers: ['a.io/hold'] } });
  await world.rollback({ namespace: ['shop'], revision });
  const managedFields = [{ manager: 'helm' }];
  expect(world.objects.field(GONE, 'metadata')).toMatchObject({ annotations: applied, managedFields });
  expect(world.objects.field(EDITED, 'metadata')).toMatchObject({ finalizers: ['a.io/hold'], managedFields });
  expect(world.objects.field(EDITED, 'metadata.annotations')).toEqual({ ...applied, ...own });
});

test('a rollback through an API server does not pass over keys that are no objects in silence', async () => {
  const world = new World('api-server');
  world.etcd.set({ '/app/a': 'old' });
  const revision = await world.backUp();
  expect(outcomeOf(await world.rollback({ prefix: '/', revision }))).toMatchObject({ '/app/a': 'no-object !' });
});
