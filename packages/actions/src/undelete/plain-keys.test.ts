import { describe, expect, test } from 'vitest';
import { applyUndelete, planUndelete, receiveKeys, type UndeleteRequest } from './index.ts';
import { describeGuards } from './plan-in-etcd.ts';
import { readSavedKeys } from './read-saved-keys.ts';
import { sendKeys } from './sent-keys.ts';
import { outcomeOf, World, type RunOptions } from './testing/index.ts';
import { namesEach } from './undelete-request.ts';

describe.for(['undelete', 'rollback'] as const)('an %s of plain keys', (action) => {
  /** Three keys were deleted and three were changed since the point in time to restore. */
  async function afterAccident() {
    const world = new World();
    const names = ['a', 'b', 'c'];
    for (const name of names) world.etcd.set({ [`/app/gone-${name}`]: 'old', [`/app/edited-${name}`]: 'old' });
    const request = { prefix: '/app/', revision: await world.backUp() };
    for (const name of names) world.etcd.set({ [`/app/gone-${name}`]: undefined, [`/app/edited-${name}`]: 'new' });
    await world.backUp();
    const run = (options?: RunOptions) =>
      action === 'undelete'
        ? world.undelete({ ...request, overwrite: true }, options)
        : world.rollback(request, options);
    return { world, etcd: world.etcd, run };
  }

  test('leaves and names what is written after its plan', async () => {
    const { etcd, run } = await afterAccident();
    const late = { '/app/gone-b': 'own', '/app/edited-b': 'own' };
    const result = await run({ afterPlan: () => etcd.set({ ...late, '/app/edited-c': undefined }) });
    expect(result.changedMeanwhile?.toSorted()).toEqual(['/app/edited-b', '/app/edited-c', '/app/gone-b']);
    expect([result.written, result.verified, result.vanished, result.changedAgain]).toEqual([3, 3, [], []]);
    expect(etcd.values('/app/')).toEqual({
      ...late,
      '/app/gone-a': 'old',
      '/app/gone-c': 'old',
      '/app/edited-a': 'old',
    });
  });

  test('names what another writer undoes at once', async () => {
    const { world, etcd, run } = await afterAccident();
    world.onWrite = () => etcd.set({ '/app/gone-b': undefined, '/app/edited-b': 'new' });
    const result = await run();
    expect([result.verified, outcomeOf(result)]).toMatchObject([
      4,
      { '/app/gone-b': 'create, vanished !', '/app/edited-b': 'revert, changed again !' },
    ]);
  });

  test('does not overwrite a heartbeat, whether it beats during the plan or after it', async () => {
    const { world, etcd, run } = await afterAccident();
    world.after(1, () => etcd.set({ '/app/edited-a': 'beat' }));
    world.onWait = () => etcd.set({ '/app/edited-a': 'beat' });
    const afterPlan = (): void => ['beat', 'beat'].forEach((value) => etcd.set({ '/app/edited-b': value }));
    const outcome = outcomeOf(await run({ afterPlan, isApprovedElsewhere: true }));
    expect(outcome).toMatchObject({ '/app/edited-a': 'busy !', '/app/edited-b': 'busy !', '/app/edited-c': 'revert' });
    expect(Object.values(etcd.values('/app/edited-'))).toEqual(['beat', 'beat', 'old']);
  });

  test.for([{ '/app/edited-a': 'later' }, { '/app/edited-a': undefined }, { '/app/gone-a': 'later' }])(
    'is not written by an approval from before %j',
    async (change) => {
      const { world, etcd, run } = await afterAccident();
      const refusal = await world.refusalOf(run, { afterPlan: () => etcd.set(change), isApprovedElsewhere: true });
      expect(refusal).toContain('has changed since the plan');
    },
  );

  test.for([
    ['is known', {}, 600, 'create'],
    ['is known', { leaseUnknownTtlSeconds: 90 }, 600, 'create'],
    ['is unknown', {}, 60, 'create !'],
    ['is unknown', { leaseUnknownTtlSeconds: 90 }, 90, 'create'],
  ] as const)('gives a key a lease if its TTL %s, with %j', async ([ttl, more, seconds, said]) => {
    const world = new World();
    world.etcd.write({ key: 'lock', value: 'held', lease: 7n });
    if (ttl === 'is known') world.etcd.leases.set(7n, 600);
    const revision = await world.backUp();
    world.etcd.set({ lock: undefined });
    expect(outcomeOf(await world[action]({ keys: ['lock'], revision, ...more }))).toEqual({ lock: said });
    expect(world.etcd.leases.get(world.etcd.get('lock')!.lease)).toBe(seconds);
  });
});

describe('a copy below another prefix', () => {
  async function withKeys() {
    const world = new World();
    world.etcd.set({ '/app/a': 'old', '/app/sub/a': 'old', '/app0': 'beside' });
    const revision = await world.backUp();
    world.etcd.set({ '/app/a': undefined, '/app/sub/a': 'new' });
    return { world, run: (request: UndeleteRequest) => world.undelete({ ...request, revision, overwrite: true }) };
  }

  test.for<[UndeleteRequest, string[]]>([
    [{ prefix: '/app/', toPrefix: '/copy/' }, ['/copy/a', '/copy/sub/a']],
    [{ keys: ['/app/a'], toPrefix: '/copy/' }, ['/copy/app/a']],
  ])('of %j has the old values, and leaves the originals', async ([request, copies]) => {
    const { world, run } = await withKeys();
    await run(request);
    expect(world.etcd.values('/copy')).toEqual(Object.fromEntries(copies.map((key) => [key, 'old'])));
    expect(world.etcd.values('/app/')).toEqual({ '/app/sub/a': 'new' });
  });

  test.for(['', '/app/', '/app/sub/', '/etcd-ops/', '/registry/secrets/'])('is never made at %j', async (toPrefix) => {
    const { world, run } = await withKeys();
    expect(await world.refusalOf(() => run({ prefix: '/app/', toPrefix }))).toMatch(
      /The destination is empty|Cannot write a copy to/,
    );
  });
});

test('a request for a Kubernetes target is never written to etcd, nor one of another cluster without consent', async () => {
  const world = new World('etcd', { 'secrets/shop/a': {} });
  const request = { namespace: ['shop'], revision: await world.backUp() };
  world.objects.delete('secrets/shop/a');
  expect(await world.refusalOf(() => world.undelete({ ...request, kubeTarget: 'staging' }))).toContain(
    'only through the restorer services',
  );
  world.etcd.clusterId = 2n;
  expect(await world.refusalOf(() => world.undelete(request))).toContain('but the target is 2');
  expect((await world.undelete({ ...request, allowOtherCluster: true })).written).toBe(1);
});

test('keys that were sent to a console keep their bytes, leases, roles and cluster', async () => {
  const world = new World('etcd', { 'secrets/shop/a': {} });
  const { etcd, objects } = world;
  etcd.leases.set(7n, 600);
  etcd.write({ key: 'lock', value: Buffer.of(0xff, 0), lease: 7n });
  const request = { keys: ['lock', '/registry/secrets/shop/a'], revision: await world.backUp(), overwrite: true };
  const backups = receiveKeys(sendKeys(await readSavedKeys(request, { backups: world.backups })));
  etcd.set({ lock: undefined });
  objects.patch('namespaces/shop', { metadata: { labels: { not: 'selected' } } });
  const context = { backups, target: { kind: 'etcd', cluster: world.cluster } } as const;
  expect(outcomeOf((await applyUndelete(await planUndelete(request, context), context)).result)).toEqual({
    lock: 'create',
  });
  expect([etcd.get('lock')!.value, etcd.leases.get(etcd.get('lock')!.lease)]).toEqual([Buffer.of(0xff, 0), 600]);
  etcd.clusterId = 2n;
  expect((await planUndelete(request, context)).result.otherCluster).toEqual({ backups: '1', live: '2' });
});

test('after a restore, both the cluster of the moment and that of the newest backup are the own one', () => {
  const saved = receiveKeys({ facts: { revision: 7 }, keys: [], ttlSeconds: {}, clusterIds: ['new', 'old'] });
  const plan = { present: [], leftOut: [], claims: [], terminatingNamespaces: [] };
  const otherOf = (clusterId: string) =>
    describeGuards(plan, { saved, head: { clusterId }, notFound: [] }).otherCluster;
  expect(['new', 'old', 'third'].map(otherOf)).toEqual([undefined, undefined, { backups: 'new', live: 'third' }]);
});

test('a request names each of its objects only if no kind stands alone', () => {
  expect([namesEach({ kind: ['job/a', 'job/b'] }), namesEach({ kind: ['job/a', 'job'] })]).toEqual([true, false]);
});
