import { describe, expect, test } from 'vitest';
import type { UndeleteRequest } from '../undelete/index.ts';
import { outcomeOf, WAYS, World } from '../undelete/testing/index.ts';
import { listDeleted, type DeletedRequest } from './list-deleted.ts';

const list = async (world: World, request: DeletedRequest = {}) =>
  (await listDeleted(request, await world.backups.repository(), {})).deletions;

/**
 * Returns a cluster with these deletions, of which the last two are one accident:
 * `/app/retired` and `/app/twice`; `/app/a`, `/app/b` and `/app/twice` again; `/jobs/1`.
 */
async function withDeletions() {
  const world = new World();
  const { etcd } = world;
  await world.backUp();
  const steps: [Record<string, string | undefined>, pauseMs?: number][] = [
    [{ '/app/retired': 'first', '/app/twice': 'first', '/app/a': 'first', '/app/stays': 'first', '/jobs/1': 'first' }],
    [{ '/app/retired': undefined, '/app/twice': undefined }],
    [{ '/app/twice': 'last', '/app/a': 'last', '/app/b': 'last', '/jobs/1': 'last' }],
    [{ '/app/a': undefined, '/app/b': undefined, '/app/twice': undefined }, 2_000],
    [{ '/jobs/1': undefined }],
    [{ '/app/stays': 'last' }],
  ];
  const times: string[] = [];
  for (const [values, pauseMs = 60_000] of steps) {
    times.push(new Date(Date.now() - 1_000).toISOString());
    // A delta that follows a recent one has close times.
    etcd.set({ heartbeat: 'beat' });
    await world.backUp({ pauseMs: 100 });
    etcd.set(values);
    await world.backUp({ pauseMs });
  }
  const [jobs = '', app = '', first = ''] = (await list(world)).map(({ id }) => id);
  return { world, ids: { first, app, jobs }, times };
}
type Known = Awaited<ReturnType<typeof withDeletions>>;

const APP = 'a=last b=last twice=last';

test.for<[string, (known: Known) => UndeleteRequest, back: string]>([
  ['a prefix', () => ({ prefix: '/app/' }), 'a=last b=last stays=first twice=last'],
  ['keys', () => ({ keys: ['/app/retired', '/app/twice', '/jobs/1'] }), 'retired=first twice=last 1=last'],
  ['an id', ({ ids }) => ({ deletion: ids.first }), 'retired=first twice=first'],
  ['a part of an accident', ({ ids }) => ({ deletion: ids.app }), APP],
  ['an accident', ({ ids }) => ({ deletion: `${ids.app}-all` }), `${APP} 1=last`],
  ['an id and a key', ({ ids }) => ({ deletion: ids.app, keys: ['/app/b'] }), 'b=last'],
  ['two ids', ({ ids }) => ({ deletion: `${ids.first},${ids.app}` }), 'a=last b=last retired=first twice=last'],
  ['a time', ({ times }) => ({ since: times[2]! }), `${APP} 1=last`],
  ['a time and a prefix', ({ times }) => ({ since: times[0]!, prefix: '/jobs/' }), '1=last'],
])('an undelete of %s brings back its keys with their last values, and no others', async ([, requestOf, back]) => {
  const known = await withDeletions();
  const { etcd } = known.world;
  const { revision } = etcd;
  await known.world.undelete({ ...requestOf(known), overwrite: true });
  const written = etcd.below('').filter(({ modRevision }) => modRevision > revision);
  expect(written.map(({ key, value }) => `${String(key).split('/')[2]}=${String(value)}`).join(' ')).toBe(back);
});

test('the list tells what is back, and --since passes over a deletion that is', async () => {
  const { world, ids, times } = await withDeletions();
  world.etcd.set({ '/jobs/1': 'changed on purpose', '/app/a': 'again' });
  await world.backUp();
  expect(await list(world)).toMatchObject([
    { name: '/jobs/1', state: 'back', keys: 1, isRestorable: true, accident: { id: `${ids.app}-all`, keys: 4 } },
    { name: '/app/', state: 'partly-back', keys: 3, back: 1 },
    { name: '/app/', state: 'deleted', keys: 2 },
  ]);
  expect(await list(world, { prefix: '/app/r' })).toMatchObject([{ id: ids.first }]);
  await world.undelete({ since: times[2]!, overwrite: true });
  expect(world.etcd.values('/jobs/')).toEqual({ '/jobs/1': 'changed on purpose' });
});

test('a request that names no single deletion is refused', async () => {
  const { world, ids, times } = await withDeletions();
  const unknown = ids.app.replace(/.$/, (digit) => (digit === '0' ? '1' : '0'));
  const requests: [UndeleteRequest, string][] = [
    [{ deletion: unknown }, 'no deletion with the id'],
    [{ deletion: ids.app, revision: 12 }, 'Both a deletion and a point in time are given'],
    [{ deletion: ids.app, since: times[0]! }, 'Both a deletion and a point in time are given'],
    [{ since: times[5]! }, 'None of the selected keys was deleted'],
    [{ prefix: '/app/stays' }, 'contain no deletion'],
    [{ prefix: '/app/', revision: 2 }, 'none of the selected keys existed'],
  ];
  for (const [request, message] of requests) {
    expect(await world.refusalOf(() => world.undelete(request))).toContain(message);
  }
});

test('--since does not guess what a missing delta has deleted', async () => {
  const { world, times } = await withDeletions();
  const { store, inventory } = await world.backups.repository();
  await store.delete([inventory.timelines[0]!.deltas.at(-2)!.key]);
  expect(await world.refusalOf(() => world.undelete({ since: times[0]! }))).toContain(
    'not known what those revisions deleted',
  );
  expect((await list(world)).map(({ state }) => state)).toEqual(['unknown', 'unknown', 'unknown']);
});

describe.for(WAYS)('through %s, a deletion after the newest backup is never taken for an older one', (way) => {
  const [OLDER, NEWER] = ['configmaps/shop/older', 'configmaps/shop/newer'];

  test.for([
    { isCompacted: false, isDaemonUp: false, bySince: false, isFound: way === 'etcd' },
    { isCompacted: true, isDaemonUp: true, bySince: false, isFound: true },
    { isCompacted: true, isDaemonUp: false, bySince: false, isFound: false },
    ...(way === 'etcd' ? [true, false] : []).map((is) => ({
      isCompacted: false,
      isDaemonUp: is,
      bySince: true,
      isFound: is,
    })),
  ])('%j', async ({ isCompacted, isDaemonUp, bySince, isFound }) => {
    const world = new World(way, { [OLDER]: {}, [NEWER]: {} });
    const { objects, etcd } = world;
    await world.backUp();
    objects.delete(OLDER);
    await world.backUp();
    const since = new Date().toISOString();
    objects.patch(NEWER, { data: { value: 'backed up' } });
    await world.backUp();
    objects.patch(NEWER, { data: { value: 'last' } });
    objects.delete(NEWER);
    if (isCompacted) etcd.compactRevision = etcd.revision;
    world.isDaemonUp = isDaemonUp;
    const run = () => world.undelete({ namespace: ['shop'], ...(bySince && { since }) });
    if (isFound) {
      expect([outcomeOf(await run()), objects.field(NEWER, 'data.value')]).toEqual([{ [NEWER]: 'create' }, 'last']);
    } else expect(await world.refusalOf(run)).toMatch(/after the newest backup|not known what those revisions deleted/);
  });
});

test('an object returns with what it refers to, if that went in the same accident', async () => {
  const web = {
    spec: {
      template: { spec: { volumes: [{ configMap: { name: 'settings' } }, { secret: { secretName: 'login' } }] } },
    },
  };
  const world = new World('etcd', {
    'deployments/shop/web': web,
    'configmaps/shop/settings': {},
    'secrets/shop/login': {},
    'secrets/shop/other': {},
  });
  await world.backUp();
  for (const [path, pauseMs] of [
    ['secrets/shop/login', 60_000],
    ['configmaps/shop/settings', 5_000],
    ['secrets/shop/other', 1_000],
    ['deployments/shop/web', 60_000],
  ] as const) {
    world.objects.delete(path);
    await world.backUp({ pauseMs });
  }
  const result = await world.undelete({ namespace: ['shop'], kind: ['deploy/web'] });
  expect(outcomeOf(result)).toEqual({ 'deployments/shop/web': 'create', 'configmaps/shop/settings': 'create' });
  expect(result.missingReferences).toEqual([
    { key: '/registry/secrets/shop/login', neededBy: '/registry/deployments/shop/web' },
  ]);
});

test('an accident does not bring back the object of a volume whose disk was erased with its claim', async () => {
  const [claim, volume] = ['persistentvolumeclaims/shop/data', 'persistentvolumes/disk'];
  const world = new World('etcd', {
    [claim]: { spec: { volumeName: 'disk' } },
    [volume]: {
      metadata: { annotations: { 'pv.kubernetes.io/provisioned-by': 'csi' } },
      spec: { claimRef: { namespace: 'shop', name: 'data' }, persistentVolumeReclaimPolicy: 'Delete' },
    },
  });
  await world.backUp({ pauseMs: 1_000 });
  const since = new Date().toISOString();
  world.objects.delete(claim);
  await world.backUp();
  expect(outcomeOf(await world.undelete({ since }))).toEqual({ [claim]: 'create, data gone !' });
});
