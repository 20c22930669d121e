import { EtcdOpsError, type KeyRange } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { KeyOwners } from './key-owner.ts';
import type { LiveEtcd } from './live-etcd.ts';

const OBJECT = 'k8s\0\n';
const CONTENT: Readonly<Record<string, string>> = {
  '/app/config': 'on',
  '/app/namespaces/default': 'blue',
  '/other/secrets/shop/db': OBJECT,
  '/other/namespaces/default': OBJECT,
  '/other/stable.example.com/crontabs/shop/nightly': '{}',
  '/tenants/a/configmaps/shop/web': OBJECT,
  '/tenants/a/namespaces/default': '{"kind":"Namespace","apiVersion":"v1"}',
  'jobs/a': 'waits',
};

/** An etcd with this content, whose user may not read the keys in `denied`. */
function etcdWith(content: Readonly<Record<string, string>>, denied: readonly string[] = []): LiveEtcd {
  const names = Object.keys(content).toSorted();
  const within = ({ from, to }: KeyRange): Buffer[] =>
    names
      .map((name) => Buffer.from(name))
      .filter((key) => (from === undefined || key.compare(from) >= 0) && (to === undefined || key.compare(to) < 0));
  const read = async (key: Buffer): Promise<object> => {
    if (denied.includes(String(key))) throw new EtcdOpsError('ETCD_AUTH', { message: 'denied' });
    const value = content[String(key)];
    return { pair: value === undefined ? undefined : { value: Buffer.from(value) }, revision: 9 };
  };
  const keys = async function* (range: KeyRange) {
    for (const key of within(range)) yield { key };
  };
  const moment = async (): Promise<object> => ({ keys, count: async (range: KeyRange) => within(range).length });
  return { read, moment, user: undefined } as unknown as LiveEtcd;
}

test('keys of an API server are known under any prefix', async () => {
  const owners = new KeyOwners(etcdWith(CONTENT));
  const ownerOf = async (key: string) => await owners.ownerOf(Buffer.from(key));
  const secret = ['secrets/db', '-n', 'shop'];
  expect(await ownerOf('/other/secrets/shop/db')).toMatchObject({ edit: ['kubectl', 'edit', ...secret] });
  const added = ['configmaps/new', '-n', 'shop'];
  expect(await ownerOf('/tenants/a/configmaps/shop/new')).toMatchObject({ delete: ['kubectl', 'delete', ...added] });
  for (const key of ['/app/config', 'jobs/a', '/other/stable.example.com/crontabs/shop/nightly', '/tenants/b/x']) {
    expect(await ownerOf(key), key).toBeUndefined();
  }
});

test('a prefix is known to hold keys of an API server, also when others come before them', async () => {
  const owners = new KeyOwners(etcdWith(CONTENT));
  const ownsSome = async (prefix: string, first: string) =>
    await owners.ownsSome(Buffer.from(prefix), Buffer.from(first));
  expect(await ownsSome('', '/app/config')).toBe(true);
  expect(await ownsSome('/o', '/other/namespaces/default')).toBe(true);
  expect(await ownsSome('/other/secrets/', '/other/secrets/shop/db')).toBe(true);
  expect(await ownsSome('/tenants/', '/tenants/a/configmaps/shop/web')).toBe(true);
  const custom = '/other/stable.example.com/crontabs/shop/nightly';
  expect(await ownsSome('/other/stable', custom)).toBe(true);
  expect(await ownsSome('/other/stable.example.com/crontabs/', custom)).toBe(false);
  expect(await ownsSome('/app/', '/app/config')).toBe(false);
  expect(await ownsSome('jobs/', 'jobs/a')).toBe(false);
});

test('users may write their own folder without the right to read beside it', async () => {
  const etcd = etcdWith({ '/app/config': 'on' }, ['/namespaces/default']);
  const owners = new KeyOwners(etcd);
  expect(await owners.ownerOf(Buffer.from('/app/config'))).toBeUndefined();
});
