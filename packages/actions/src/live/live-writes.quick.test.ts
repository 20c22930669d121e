import { EtcdKeys, type FoundKey } from '@etcd-ops/etcd-client';
import { missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { LiveCluster } from './live-cluster.ts';

const REVEALS = { reveals: true };
const OBJECT = '/registry/secrets/default/a';

describe('a change from the console', skipFor(missingServers()), () => {
  const owned = new AsyncDisposableStack();
  let keys: EtcdKeys;
  let cluster: LiveCluster;
  beforeAll(async () => {
    const access = { endpoints: owned.use(await startEtcd()).endpoints };
    keys = owned.use(new EtcdKeys(access));
    await set('/registry/namespaces/default', '{"kind":"Namespace"}');
    cluster = owned.use(await LiveCluster.open({ read: access, write: access }));
  });
  afterAll(() => owned.disposeAsync());

  /** Returns the revision. Without a value, it deletes the key. */
  async function set(key: string, value?: string, lease = 0n): Promise<number> {
    const write = { key: Buffer.from(key), value: value === undefined ? undefined : Buffer.from(value), lease };
    return (await keys.write([], [write])).revision;
  }

  /** Returns each key with its value, and with `+` if it has a lease. */
  async function below(prefix: string): Promise<string[]> {
    const found: FoundKey[] = [];
    for await (const page of keys.scan(Buffer.from(prefix))) found.push(...page);
    return found.map(({ key, value, lease }) => `${String(key)}=${String(value)}${lease === 0n ? '' : '+'}`);
  }

  test('is made as a whole and only to the keys as they were seen, and its undo gives back values and leases', async () => {
    const lease = await keys.grantLease(600);
    const changes = [
      { key: 'edit/changed', expect: await set('edit/changed', 'old', lease), put: { text: 'new' } },
      { key: 'edit/created', expect: 0, put: { text: 'new' } },
      { key: 'edit/deleted', expect: await set('edit/deleted', 'old', lease) },
    ];
    const before = await below('edit/');
    for (const stale of changes) {
      const tried = changes.map((one) => (one === stale ? { ...one, expect: 2 } : one));
      expect(await cluster.writes.write(tried, REVEALS)).toEqual({ outcome: 'changed', keys: [stale.key] });
    }
    expect(await below('edit/')).toEqual(before);
    const answer = await cluster.writes.write(changes, REVEALS);
    expect(await below('edit/')).toEqual(['edit/changed=new+', 'edit/created=new']);
    await cluster.writes.write('undo' in answer ? answer.undo : [], REVEALS);
    expect(await below('edit/')).toEqual(before);
  });

  test('deletes a prefix only if none of its keys was written since, and its undo has only what it deleted', async () => {
    for (const key of ['jobs', 'jobs/a', 'jobs/b', 'jobs0']) await set(key, 'waits');
    const seen = await cluster.writes.prefix('jobs/', REVEALS);
    expect(seen).toMatchObject({ keys: 2, canUndo: true });
    const revision = await set('jobs/c', 'unseen');
    expect(await cluster.writes.deletePrefix({ ...seen, prefix: 'jobs/' }, REVEALS)).toEqual({ outcome: 'changed' });
    await set('jobs/a');
    const answer = await cluster.writes.deletePrefix({ prefix: 'jobs/', revision }, REVEALS);
    expect([answer, await below('jobs')]).toMatchObject([{ outcome: 'done', keys: 2 }, ['jobs=waits', 'jobs0=waits']]);
    await cluster.writes.write('undo' in answer ? answer.undo : [], REVEALS);
    expect(await below('jobs/')).toEqual(['jobs/b=waits', 'jobs/c=unseen']);
  });

  test('never reaches the objects of an API server, by key, prefix or lease', async () => {
    const lease = await keys.grantLease(600);
    await set('beside', 'plain', lease);
    const revision = await set(OBJECT, 'object', lease);
    const attempts = [
      () =>
        cluster.writes.write(
          [
            { key: 'new', expect: 0, put: { text: 'a' } },
            { key: OBJECT, expect: revision },
          ],
          REVEALS,
        ),
      () => cluster.writes.deletePrefix({ prefix: '/reg', revision }, REVEALS),
      () => cluster.leases.act({ action: 'revoke', id: lease.toString(16) }),
    ];
    for (const attempt of attempts) await expect(attempt()).rejects.toMatchObject({ code: 'KEY_OWNED' });
    expect(await below(OBJECT)).toHaveLength(1);
  });

  test('returns no old value of a Secret to a user who may write but not read it', async () => {
    const hides = { reveals: false };
    for (const [key, value] of [
      ['app/secrets/a', 'geheim'],
      ['copy/a', '{"kind":"Secret"}'],
    ] as const) {
      const plain = { key: 'plain', expect: await set('plain', 'open') };
      const written = await cluster.writes.write([plain, { key, expect: await set(key, value) }], hides);
      const deleted = await cluster.writes.deletePrefix(
        { prefix: key.slice(0, 3), revision: await set(key, value) },
        hides,
      );
      expect([written, deleted]).toMatchObject([{ undo: [] }, { keys: 1, undo: [] }]);
    }
  });

  test('is followed and read without the content of a Secret, whatever its key', async () => {
    const copy = '{"apiVersion":"v1","kind":"Secret","data":{"a":"geheim"}}';
    const values = { 'shown/plain': 'open', 'shown/secrets/a': 'geheim', 'shown/copy': copy };
    const after = String(await set('shown', 'before'));
    const answers: unknown[] = [];
    for (const [key, value] of Object.entries(values)) {
      await set(key, value);
      answers.push(await cluster.keys.value({ key }, { reveals: false }));
    }
    const stop = new AbortController();
    for await (const { data } of cluster.watch({ prefix: 'shown/', after, signal: stop.signal })) {
      if (answers.push(...data.changes) === 6) stop.abort();
    }
    const contents = answers.map((answer) => /open|geheim/.exec(JSON.stringify(answer))?.[0] ?? 'hidden');
    const expected = { 'shown/plain': 'open', 'shown/secrets/a': 'hidden', 'shown/copy': 'hidden' };
    expect(contents.slice(0, 3), 'read').toEqual(Object.values(expected));
    expect(contents.slice(3), 'watched').toEqual(Object.values(expected));
  });

  test('has a history without the changed fields of a Secret, whatever its key', async () => {
    const kinds = { 'past/plain': 'Note', 'past/secrets/a': 'Note', 'past/copy': 'Secret' };
    const shown: string[] = [];
    for (const [key, kind] of Object.entries(kinds)) {
      for (const word of ['first', 'second']) {
        await set(key, JSON.stringify({ apiVersion: 'v1', kind, data: { word } }));
        await set(`${key}-bare`, JSON.stringify({ word }));
      }
      for (const name of [key, `${key}-bare`]) {
        if (/first|second/.test(JSON.stringify(await cluster.keys.history({ key: name })))) shown.push(name);
      }
    }
    expect(shown).toEqual(['past/plain', 'past/plain-bare', 'past/copy-bare']);
  });

  test('permits a role exactly the keys and the access that are named', async () => {
    const permissions = [
      { access: 'Read', key: 'a', kind: 'key', end: '' },
      { access: 'Write', key: 'b/', kind: 'prefix', end: '' },
      { access: 'Readwrite', key: 'c', kind: 'range', end: 'e' },
    ] as const;
    await cluster.users.act({ action: 'add-role', role: 'app' });
    for (const one of permissions) await cluster.users.act({ action: 'permit', role: 'app', ...one });
    await cluster.users.act({ action: 'permit', role: 'app', ...permissions[1], key: 'f/' });
    await cluster.users.act({ action: 'forbid', role: 'app', ...permissions[1], key: 'f/' });
    expect((await cluster.users.list()).roles).toEqual([{ name: 'app', permissions }]);
  });
});
