import { writeFile } from 'node:fs/promises';
import { applyRollback, checkRollbackRequest, planRollback, type RollbackRequest } from '@etcd-ops/actions/rollback';
import { backupsInStore, TargetCluster } from '@etcd-ops/actions/undelete';
import { readRetentionRecords } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test, vi } from 'vitest';
import { beforeSuite, Keys } from '../fixture/index.ts';

/** A value, and `+` for a lease. */
const STATES = ['none', 'a', 'b', 'a+'];
const CHANGES = STATES.flatMap((old) => STATES.map((now) => ({ name: `${old} to ${now}`, old, now })));

const objectOf = (kind: string, name: string, data = {}): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, uid: name }, data });

test.for<RollbackRequest>([
  { revision: 5 },
  { revision: 5, prefix: 'a', keys: ['b'] },
  { revision: 5, prefix: 'a', namespace: ['shop'] },
  { revision: 5, release: 'web' },
  { revision: 5, release: 'web', namespace: ['shop'], kind: ['po'] },
  { prefix: 'a' },
  { keys: ['a'], revision: 5, lastChange: true },
  { revision: 5, prefix: 'a', keep: ['claims'], allowDelete: ['claims'] },
])('the rollback %j is not clear, and is refused', (request) => {
  expect(() => checkRollbackRequest(request)).toThrow(expect.objectContaining({ code: 'USAGE' }));
});

// Each plan observes its keys for a second, so the tests run at once, each with its own keys and backups.
describe('a rollback', { ...skipFor(missingServers()), concurrent: true }, () => {
  let etcd: Awaited<ReturnType<typeof startEtcd>>;
  let keys: Keys;
  let owned: AsyncDisposableStack;
  beforeSuite(async (stack) => {
    owned = stack;
    etcd = owned.use(await startEtcd());
    keys = new Keys(etcd);
    await keys.put('/registry/apiregistration.k8s.io/apiservices/v1.', objectOf('APIService', 'v1.'));
    await keys.put('/registry/namespaces/shop', objectOf('Namespace', 'shop'));
  });

  /** Backs up the cluster as it is, and returns the request that goes back to that. */
  async function startBackups(selection: RollbackRequest, clusterId = '1') {
    const scratch = owned.use(tempDir());
    const repository = new TestRepository(scratch.file('backups'));
    const access = { endpoints: etcd.endpoints };
    const cluster = owned.use(new TargetCluster(access));
    // The backups of a `TestRepository` are of the cluster 1.
    vi.spyOn(cluster, 'head').mockImplementation(async () => ({ clusterId, revision: await keys.revision() }));
    const backUp = async (): Promise<void> => {
      using member = new EtcdMember(etcd.endpoint, access);
      await writeFile(scratch.file('full'), member.snapshot({}));
      await repository.addFull(scratch.file('full'));
    };
    const request = { ...selection, revision: await keys.revision(), waitSeconds: 0 };
    await backUp();
    const cache = { directory: scratch.file('cache'), bytesMax: 1e9, ageMsMax: 3_600_000 };
    const context = {
      cluster,
      backups: backupsInStore(
        { cluster: 'test', reach: async () => ({ store: repository.store, identities: undefined }), cache },
        owned,
      ),
    };
    return {
      backUp,
      cluster,
      pins: async () =>
        (await readRetentionRecords(repository.store, 'test')).pins.map(({ record }) => record.revision),
      plan: (more: RollbackRequest = {}) => planRollback({ ...request, ...more }, context),
      apply: (plan: Parameters<typeof applyRollback>[0], more: RollbackRequest = {}) =>
        applyRollback({ ...plan, request: { ...plan.request, ...more } }, context),
    };
  }

  test.for(['renew', 'leave-out'] as const)(
    'with leased keys to %s gives each key its old state, and has pinned the one that it replaces',
    async (leasedKeys) => {
      const [prefix, lease] = [`/${leasedKeys}/`, await keys.grantLease(600)];
      const set = (key: string, state: string) =>
        state === 'none' ? keys.delete(key) : keys.put(key, state[0]!, state.endsWith('+') ? { lease } : {});
      const states = async (): Promise<string[]> => {
        const found = new Map((await keys.list(prefix)).map((one) => [one.key, one]));
        return CHANGES.map(({ name }) => found.get(prefix + name)).map((one) =>
          one === undefined ? 'none' : `${one.value}${one.lease === lease ? '+' : ''}`,
        );
      };
      for (const { name, old } of CHANGES) await set(prefix + name, old);
      const { backUp, plan, apply, pins } = await startBackups({ prefix, leasedKeys });
      for (const { name, now } of CHANGES) await set(prefix + name, now);
      await keys.put(`/${leasedKeys}0`, 'beside');
      await backUp();

      const { undo } = (await apply(await plan())).result;
      const staysLeased = (name: string): boolean => leasedKeys === 'leave-out' && name.includes('+');
      expect(await states()).toEqual(CHANGES.map(({ name, old, now }) => (staysLeased(name) ? now : old)));
      expect(await keys.get(`/${leasedKeys}0`)).toBe('beside');
      expect(await pins()).toEqual([undo!.revision]);
      await apply(await plan({ revision: undo!.revision, withoutPin: true }));
      expect(await states()).toEqual(CHANGES.map(({ now }) => now));
    },
  );

  test.for(['changed', 'created', 'deleted'])(
    'does not replace a %s key that is in no backup, except on request',
    async (how) => {
      const prefix = `/${how}/`;
      await keys.put(`${prefix}a`, 'old');
      const { plan, apply, pins } = await startBackups({ prefix });
      await (how === 'deleted'
        ? keys.delete(`${prefix}a`)
        : keys.put(`${prefix}${how === 'changed' ? 'a' : 'b'}`, 'new'));
      const [before, planned] = [await keys.list(prefix), await plan()];
      await expect(apply(planned)).rejects.toThrow('could not be undone');
      expect([await keys.list(prefix), await pins()]).toEqual([before, []]);
      await apply(await plan({ withoutPin: true }));
      expect(await keys.values(prefix)).toEqual({ [`${prefix}a`]: 'old' });
    },
  );

  test.for([
    ['selected', 'configmaps/selected/b', {}, true],
    ['beside', 'configmaps/elsewhere/b', {}, false],
    ['restless', 'events/restless/b', {}, false],
    ['generated', 'events/generated/b', { generated: true }, true],
  ] as const)('of the namespace %s, with %s in no backup and %j, is refused: %s', async (row) => {
    const [name, path, more, isRefused] = row;
    const key = `/registry/configmaps/${name}/a`;
    await keys.put(`/registry/namespaces/${name}`, objectOf('Namespace', name));
    const { backUp, plan, apply } = await startBackups({ namespace: [name], ...more });
    await keys.put(key, objectOf('ConfigMap', 'a'));
    await backUp();
    await keys.put(`/registry/${path}`, objectOf(path.startsWith('events') ? 'Event' : 'ConfigMap', 'b'));
    const outcome = await apply(await plan()).then(() => 'rolled back', String);
    expect(outcome).toContain(isRefused ? 'could not be undone' : 'rolled back');
    expect((await keys.get(key)) !== undefined).toBe(isRefused);
  });

  test('by labels leaves other objects, and takes no other timeline for the one that is asked', async () => {
    const put = (name: string, value: string) => {
      const metadata = { name, uid: name, labels: { app: name } };
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { value } };
      return keys.put(`/registry/configmaps/labelled/${name}`, JSON.stringify(object));
    };
    await keys.put('/registry/namespaces/labelled', objectOf('Namespace', 'labelled'));
    for (const name of ['web', 'db']) await put(name, 'old');
    const { plan } = await startBackups({ namespace: ['labelled'], selector: 'app=web' });
    for (const name of ['web', 'db']) await put(name, 'new');
    expect((await plan()).result.changes.map(({ key }) => key)).toEqual(['/registry/configmaps/labelled/web']);
    await expect(plan({ timeline: 2 })).rejects.toThrow(/timeline 2/i);
  });

  test.for(['/undone/', '/registry/configmaps/shop/undone-'])(
    'of %s names what another writer puts back at once',
    async (prefix) => {
      const put = (name: string, value: string) => keys.put(prefix + name, objectOf('ConfigMap', name, { value }));
      for (const name of ['a', 'b']) await put(name, 'old');
      const { cluster, plan, apply } = await startBackups({ prefix, withoutPin: true });
      for (const name of ['a', 'b']) await put(name, 'new');
      const putAll = cluster.store.putAll.bind(cluster.store);
      vi.spyOn(cluster.store, 'putAll').mockImplementationOnce(async (...args) => {
        const answer = await putAll(...args);
        await put('b', 'new');
        return answer;
      });
      expect((await apply(await plan())).result).toMatchObject({ verified: 1, changedAgain: [{ key: `${prefix}b` }] });
    },
  );

  test('of the last change goes back one write of the one key, and passes over those of a status', async () => {
    const key = '/registry/pods/shop/last';
    const write = (label: string, phase: string): Promise<number> =>
      keys.put(
        key,
        JSON.stringify({
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: 'last', labels: { label } },
          status: { phase },
        }),
      );
    await write('first', 'Pending');
    await write('second', 'Pending');
    const changed = await write('third', 'Pending');
    await write('third', 'Running');
    const { plan } = await startBackups({});
    const lastChange = { lastChange: true, revision: undefined as never };
    expect((await plan({ ...lastChange, keys: [key] })).result.revision).toBe(changed - 1);
    await expect(plan({ ...lastChange, prefix: key })).rejects.toThrow('takes one key or object');
  });

  test('of another cluster needs consent, and a second one for the missing way back', async () => {
    const { plan, apply } = await startBackups({ prefix: '/other/' }, '2');
    await keys.put('/other/a', 'new');
    const planned = await plan();
    await expect(apply(planned, { withoutPin: true })).rejects.toMatchObject({ code: 'ETCD_WRONG_CLUSTER' });
    await expect(apply(planned, { allowOtherCluster: true })).rejects.toThrow('do not follow this cluster');
    expect(await keys.get('/other/a')).toBe('new');
    await apply(await plan({ allowOtherCluster: true, withoutPin: true }));
    expect(await keys.get('/other/a')).toBeUndefined();
  });

  test('leaves and names a key that is written after its plan', async () => {
    await keys.putAll([
      ['/late/a', 'old'],
      ['/late/b', 'old'],
    ]);
    const { plan, apply } = await startBackups({ prefix: '/late/', withoutPin: true });
    await keys.putAll(['a', 'b', 'c'].map((name) => [`/late/${name}`, 'new']));
    const planned = await plan();
    await keys.putAll([
      ['/late/b', 'late'],
      ['/late/c', 'late'],
    ]);
    expect((await apply(planned)).result).toMatchObject({ changedMeanwhile: ['/late/b', '/late/c'], verified: 1 });
    expect(await keys.values('/late/')).toEqual({ '/late/a': 'old', '/late/b': 'late', '/late/c': 'late' });
  });

  test('that was interrupted keeps its first way back', async () => {
    await keys.put('/cut/a', 'old');
    const { backUp, cluster, plan, apply, pins } = await startBackups({ prefix: '/cut/' });
    await keys.put('/cut/a', 'before the rollback');
    await backUp();
    vi.spyOn(cluster.store, 'putAll').mockRejectedValueOnce(new Error('interrupted'));
    await expect(apply(await plan())).rejects.toThrow('interrupted');
    const first = Math.max(...(await pins()));
    await keys.put('/cut/a', 'half rolled back');
    await backUp();
    expect((await apply(await plan())).result.undo?.revision).toBe(first);
    expect(await keys.get('/cut/a')).toBe('old');
  });

  const CONFIG_MAP = '/registry/configmaps/shop/';
  test.for([
    ['/edited/', 'a', 'later'],
    ['/added/', 'b', 'later'],
    ['/removed/', 'a', undefined],
    [`${CONFIG_MAP}edited-`, 'a', 'later'],
    [`${CONFIG_MAP}added-`, 'b', 'later'],
  ] as const)('of %s is not written by an approval from before a change of %s', async ([prefix, name, text]) => {
    const put = (key: string, value: string) => keys.put(prefix + key, objectOf('ConfigMap', key, { value }));
    await put('a', 'old');
    const { plan, apply } = await startBackups({ prefix, withoutPin: true });
    await put('a', 'approved');
    const { request, confirmation } = await plan();
    await (text === undefined ? keys.delete(prefix + name) : put(name, text));
    const before = await keys.list(prefix);
    await expect(apply({ request, confirmation })).rejects.toMatchObject({ facts: { plan: 'outdated' } });
    expect(await keys.list(prefix)).toEqual(before);
  });

  const GUARDED = [
    ['claims', 'PersistentVolumeClaim', 'persistentvolumeclaims/shop/new'],
    ['volumes', 'PersistentVolume', 'persistentvolumes/new'],
    ['namespaces', 'Namespace', 'namespaces/new'],
    ['definitions', 'CustomResourceDefinition', 'apiextensions.k8s.io/customresourcedefinitions/mills.a.io'],
  ] as const;
  test.for(GUARDED)('deletes %s only with that very word', async ([word, kind, path]) => {
    const key = `/registry/${path}`;
    const { plan, apply } = await startBackups({ keys: [key], withoutPin: true });
    const value = objectOf(kind, path.split('/').at(-1)!);
    await keys.put(key, value);
    const allowDelete = GUARDED.map(([one]) => one).filter((one) => one !== word);
    await expect(apply(await plan({ allowDelete }))).rejects.toThrow('needs a confirmation of its own');
    await apply(await plan({ keep: [word] }));
    expect(await keys.get(key)).toBe(value);
    await apply(await plan({ allowDelete: [word] }));
    expect(await keys.get(key)).not.toBe(value);
  });
});
