import { clusterPrefix, LocalStore } from '@etcd-ops/core';
import { NAMESPACE_LABEL } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { Operator } from '../../operator.ts';
import type { EtcdStore } from '../../resources/etcd-store.ts';
import type { EtcdTask } from '../../resources/etcd-task.ts';
import { admitSource, openReadOnly } from './source-access.ts';

const clusters = new Map([
  ['shop_live', { name: 'shop_live', managedBy: 'operator', labels: { [NAMESPACE_LABEL]: 'shop' } }],
  ['shop_of-a-file', { name: 'shop_of-a-file' }],
]);
const FLEET = { settings: { operatorNamespace: 'ops' }, context: { clusters } } as unknown as Operator;

function storeIn(namespace: string, fields: Partial<EtcdStore['spec']> = {}): EtcdStore {
  const spec = { provider: 'S3', bucket: 'backups', credentials: { secretName: 'key' }, allowedNamespaces: ['*'] };
  return { metadata: { namespace }, spec: { ...spec, ...fields } } as EtcdStore;
}

function admit(repository: string, store: EtcdStore | undefined, namespace = 'shop') {
  return admitSource(
    { metadata: { namespace }, spec: { restore: { source: { repository } } } } as EtcdTask,
    store,
    FLEET,
  );
}

test.for(['shop_old', 'shop_live', 'shop_etcd.v2'])('a shared store opens %s for the namespace shop', (name) => {
  expect(admit(name, storeIn('ops'))).toMatchObject({
    name,
    store: { credentials: { directory: 'secret://ops/key' } },
  });
});

test.for([
  ...['bank_etcd', 'shop-eu_etcd', 'shopping_etcd', 'Shop_etcd', 'shop', 'shop_', 'shop-etcd', 'shop_eu_etcd'],
  ...['shop_/../bank_etcd', 'shop_a/../bank_etcd', 'shop_..', 'shop=5Fetcd', 'shop_a=2F', 'shop_a%2F', 'shop_a\n'],
  'shop_of-a-file',
])('the namespace shop reads %j only with a key of its own', (name) => {
  for (const owner of ['ops', 'bank']) expect(() => admit(name, storeIn(owner))).toThrow('named shop_<name>');
  const source = admit(name, storeIn('shop'));
  expect(source.store).toMatchObject({ credentials: { directory: 'secret://shop/key' } });
  expect(clusterPrefix(source.name)).toMatch(/^[\w=-]+\/$/);
});

test('a store that is not shared looks like a missing one', () => {
  for (const store of [undefined, storeIn('ops', { allowedNamespaces: ['bank'] })]) {
    expect(() => admit('shop_old', store)).toThrow('ops/default does not exist, or does not allow the namespace shop');
  }
});

test("the pods' identity opens the backups of others only for the operator's namespace", () => {
  const credentials = { podIdentity: true } as const;
  expect(() => admit('bank_etcd', storeIn('shop', { credentials }))).toThrow('may use podIdentity');
  expect(() => admit('bank_etcd', storeIn('ops', { credentials }))).toThrow('named shop_<name>');
  expect(admit('shop_old', storeIn('ops', { credentials })).name).toBe('shop_old');
  expect(admit('bank_etcd', storeIn('ops', { credentials }), 'ops').name).toBe('bank_etcd');
});

test('a source refuses writes that its credentials would allow', async () => {
  await using scratch = tempDir();
  const inner = new LocalStore(scratch.path);
  await inner.put('a', Buffer.from('kept'));
  const store = await openReadOnly({ provider: 'Local', bucket: scratch.path }, {
    openStore: async () => inner,
  } as never);
  await expect(store.put('a', Buffer.from('other'))).rejects.toThrow('cannot write to the backups');
  await expect(store.delete(['a'])).rejects.toThrow('cannot write to the backups');
  expect(String(await store.get('a'))).toBe('kept');
});
