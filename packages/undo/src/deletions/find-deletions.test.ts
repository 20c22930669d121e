import { compactStore } from '@etcd-ops/core';
import { rowsOfHistory, Scratch, TestRepository, writeModelStore, type Operation } from '@etcd-ops/core/testing';
import { afterAll, describe, expect, test } from 'vitest';
import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { settleRegistries } from '../undelete/find-registries.ts';
import { resolveSelection, type SelectionWords } from '../undelete/resolve-selection.ts';
import { BackupHistory } from './backup-history.ts';
import { scopeOf } from './deletion-scope.ts';
import { findDeletions, type FindOptions } from './find-deletions.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());

/** A revision, ten seconds without any, a compacted full snapshot, or a name for the revision before. */
type Event = Operation | Operation[] | 'pause' | 'full' | { mark: string };

const put = (key: string, lease = 0n): Operation => ({ key, lease });
const del = (key: string): Operation => ({ key, deleted: true });
const mark = (name: string): Event => ({ mark: name });

function object(key: string, metadata: JsonObject = {}, kind = 'Any'): Operation {
  return { key, value: Buffer.from(JSON.stringify({ apiVersion: 'v1', kind, metadata: { uid: key, ...metadata } })) };
}
const GOING = { deletionTimestamp: '2026-11-20T06:00:00Z' };
const ownedBy = (uid: string): JsonObject => ({ ownerReferences: [{ uid, controller: true }] });

/** Stores a history, either with a delta for each revision or as one full snapshot, and returns a search in it. */
async function recorded(events: readonly Event[], { hasTimes = true } = {}) {
  const repository = new TestRepository(scratch.file());
  const revisions: Operation[][] = [[put('first')]];
  const marks = new Map<number, string>();
  let nowMs = Date.UTC(2026, 10, 20);
  const addFull = async (isCompacted: boolean): Promise<void> => {
    const [path, compacted] = [scratch.file(), scratch.file()];
    writeModelStore(path, rowsOfHistory(revisions));
    if (isCompacted) await compactStore(path, compacted, { revision: revisions.length + 1 });
    await repository.addFull(isCompacted ? compacted : path, { createdAtMs: nowMs });
  };
  if (hasTimes) await addFull(false);
  for (const event of events) {
    nowMs += event === 'pause' ? 10_000 : 100;
    if (event === 'pause') continue;
    if (event === 'full') await addFull(true);
    else if ('mark' in event) marks.set(revisions.length + 1, event.mark);
    else {
      revisions.push([event].flat());
      const rows = rowsOfHistory(revisions).filter(({ main }) => main === revisions.length + 1);
      if (hasTimes) await repository.addDelta(rows, { lastObservedMs: nowMs });
    }
  }
  if (!hasTimes) await addFull(false);
  const inventory = await repository.inventory();
  return async (words: Partial<SelectionWords>, options?: FindOptions) => {
    await using history = new BackupHistory(repository.store, inventory);
    const registryPrefixes = await settleRegistries(words, () => history.registries());
    const scope = scopeOf(resolveSelection({ ...words, registryPrefixes })!);
    const found = [...(await findDeletions(history, scope, options))].map(
      ([target, { newest, earlier, expiredSince }]) => {
        const keys = newest.members.map(({ key }) => key).toSorted();
        const before = earlier.map(({ revision }) => marks.get(revision));
        return [target, { ...newest, at: marks.get(newest.revision), keys, earlier: before, expiredSince }] as const;
      },
    );
    return Object.fromEntries(found);
  };
}

describe('plain keys', () => {
  const routes = ['r/1', 'r/2', 'r/3'];
  const quiet: Event[] = [
    routes.map((key) => put(key)),
    mark('retired'),
    del('r/3'),
    'pause',
    put('r/1'),
    'pause',
    mark('accident'),
  ];

  test.each([true, false])('an earlier deletion is mentioned and not undone (times: %s)', async (hasTimes) => {
    const find = await recorded([...quiet, [del('r/1'), del('r/2')]], { hasTimes });
    expect(await find({ prefix: 'r/' })).toMatchObject({
      'r/': { at: 'accident', kind: 'transaction', keys: ['r/1', 'r/2'], earlier: ['retired'], isGuessed: !hasTimes },
    });
  });

  test.each([true, false])('a loop is one deletion (times: %s)', async (hasTimes) => {
    const find = await recorded([...quiet, del('r/1'), put('other'), del('r/2')], { hasTimes });
    expect(await find({ prefix: 'r/' })).toMatchObject({
      'r/': { at: 'accident', kind: 'series', keys: ['r/1', 'r/2'] },
    });
  });

  test('a loop is one deletion across a full snapshot, and a key edited meanwhile has its own revision', async () => {
    const find = await recorded([...quiet, del('r/1'), 'full', put('r/2'), del('r/2')]);
    const { at, members, revision } = (await find({ prefix: 'r/' }))['r/']!;
    expect([at, members]).toEqual([
      'accident',
      [
        { key: 'r/2', revision: revision + 2 },
        { key: 'r/1', revision },
      ],
    ]);
  });

  test('a key that is deleted twice in a second goes in two deletions', async () => {
    const find = await recorded([put('r/1'), mark('old'), del('r/1'), put('r/1'), mark('new'), del('r/1')]);
    expect(await find({ prefix: 'r/' })).toMatchObject({ 'r/': { at: 'new', earlier: ['old'] } });
  });

  test('each named key has its own deletion, in whichever order they are named', async () => {
    const find = await recorded([put('c'), mark('c'), del('c'), 'full', put('/app/b'), mark('b'), del('/app/b')]);
    for (const keys of [
      ['c', '/app/b'],
      ['/app/b', 'c'],
    ]) {
      expect(await find({ keys })).toMatchObject({ c: { at: 'c' }, '/app/b': { at: 'b' } });
    }
  });

  test('the end of a lease is no deletion, unless the key is named or the lease still exists', async () => {
    const find = await recorded([
      put('r/1'),
      put('r/lock', 7n),
      mark('accident'),
      del('r/1'),
      'pause',
      mark('lock'),
      del('r/lock'),
    ]);
    expect(await find({ prefix: 'r/' })).toMatchObject({ 'r/': { at: 'accident', expiredSince: 1 } });
    expect(await find({ keys: ['r/lock'] })).toMatchObject({ 'r/lock': { at: 'lock' } });
    expect(await find({ prefix: 'r/l' })).toMatchObject({ 'r/l': { at: 'lock', kind: 'lease' } });
    expect(await find({ prefix: 'r/' }, { isLeaseLive: async () => true })).toMatchObject({ 'r/': { at: 'lock' } });
  });

  test('a loop that begins with a leased key begins there', async () => {
    const find = await recorded([put('r/1', 7n), put('r/2'), 'pause', mark('accident'), del('r/1'), del('r/2')]);
    expect(await find({ prefix: 'r/' })).toMatchObject({ 'r/': { at: 'accident', keys: ['r/1', 'r/2'] } });
  });
});

describe.each(['/registry', '/k8s-prod', '/kubernetes.io'])('objects below %s', (root) => {
  const ns = (name: string, metadata?: JsonObject): Operation =>
    object(`${root}/namespaces/${name}`, metadata, 'Namespace');
  const at = (path: string): string => `${root}/${path}`;
  const [secret, web, set, pod] = [
    'secrets/shop/pw',
    'deployments/shop/web',
    'replicasets/shop/web-1',
    'pods/shop/web-1-a',
  ].map(at) as [string, string, string, string];
  const shop: Event[] = [
    ns('default'),
    ns('shop'),
    object(secret),
    object(web),
    object(set, ownedBy(web)),
    object(pod, ownedBy(set)),
    'full',
    'pause',
  ];

  test('the deletion of a namespace begins with its deletionTimestamp, for each object in it', async () => {
    const emptied: Event[] = [ns('shop', GOING), 'pause', 'full', 'pause', del(secret), 'pause', del(web)];
    for (const end of [[], [del(at('namespaces/shop'))]]) {
      const find = await recorded([...shop, mark('accident'), ...emptied, ...end]);
      const wanted = { at: 'accident', kind: 'object', firstKey: at('namespaces/shop') };
      for (const words of [
        { namespaces: ['shop'] },
        { prefix: at('secrets/shop/') },
        { keys: [secret] },
        { kinds: ['secret'], names: ['pw'] },
      ]) {
        expect(Object.values(await find(words))).toMatchObject([wanted]);
      }
    }
  });

  test('an object has its own deletion, not an earlier one of its namespace, nor one in a namespace of a similar name', async () => {
    const other = at('secrets/shop-staging/pw');
    const once: Event[] = [
      mark('old'),
      ns('shop', GOING),
      del(secret),
      del(at('namespaces/shop')),
      'pause',
      ns('shop'),
      object(secret),
    ];
    const find = await recorded([
      ...shop,
      ...once,
      object(other),
      object(secret),
      mark('accident'),
      del(secret),
      'pause',
      del(other),
    ]);
    for (const words of [{}, { kinds: ['secret'] }, { kinds: ['secret'], names: ['pw'] }]) {
      expect(Object.values(await find({ namespaces: ['shop'], ...words }))).toMatchObject([
        { at: 'accident', keys: [secret], earlier: ['old'] },
      ]);
    }
  });

  test('dependents belong to the deletion of their owner, however late they go', async () => {
    const find = await recorded([
      ...shop,
      mark('accident'),
      del(web),
      'pause',
      del(set),
      object(pod, { ...ownedBy(set), ...GOING }),
      'pause',
      del(pod),
    ]);
    expect(await find({ namespaces: ['shop'] })).toMatchObject({ shop: { at: 'accident', keys: [web, pod, set] } });
    const [named] = Object.values(await find({ kinds: ['deploy'], names: ['web'] }));
    expect(named!.dependents.map(({ key }) => key)).toEqual([set, pod]);
  });

  test('an encrypted object that goes soon after an owner is a possible dependent', async () => {
    const [soon, late] = [at('secrets/shop/soon'), at('secrets/shop/late')];
    const sealed = [soon, late].map((key) => ({ key, value: Buffer.from('k8s:enc:aescbc:v1:key1:x') }));
    const minute = Array.from({ length: 7 }, (): Event => 'pause');
    const find = await recorded([...shop, sealed, del(web), 'pause', del(soon), del(secret), ...minute, del(late)]);
    const [named] = Object.values(await find({ kinds: ['deploy'], names: ['web'] }));
    expect(named!.hiddenDependents?.map(({ key }) => key)).toEqual([soon]);
  });

  test('a Helm release goes from the mark in its record on, however slow its hooks are', async () => {
    const [record, hook] = [at('secrets/shop/sh.helm.release.v1.news.v1'), at('jobs/shop/hook')];
    const status = (value: string): Operation => object(record, { labels: { owner: 'helm', status: value } });
    const find = await recorded([
      ...shop,
      [status('deployed'), object(web, { annotations: { 'meta.helm.sh/release-name': 'news' } })],
      mark('accident'),
      status('uninstalling'),
      del(web),
      del(set),
      object(hook, { annotations: { 'helm.sh/hook': 'post-delete' } }),
      'pause',
      del(hook),
      del(record),
    ]);
    expect(await find({ namespaces: ['shop'] })).toMatchObject({
      shop: { at: 'accident', keys: [web, hook, set, record], earlier: [] },
    });
    expect(await find({ namespaces: ['shop'], kinds: ['secret'] })).toMatchObject({ shop: { dependents: [] } });
  });

  test('a Pod that its controller replaces is no deletion', async () => {
    const find = await recorded([...shop, mark('accident'), del(secret), 'pause', 'full', del(pod)]);
    expect(await find({ namespaces: ['shop'] })).toMatchObject({ shop: { at: 'accident', keys: [secret] } });
  });

  test('custom resources go with their definition', async () => {
    const [crd, oven] = [
      at('apiextensions.k8s.io/customresourcedefinitions/ovens.example.com'),
      at('example.com/ovens/shop/one'),
    ];
    const find = await recorded([
      ...shop,
      object(crd),
      object(oven),
      mark('accident'),
      object(crd, GOING),
      'pause',
      del(oven),
      del(crd),
    ]);
    expect(Object.values(await find({ keys: [oven] }))).toMatchObject([{ at: 'accident', firstKey: crd }]);
  });
});

describe('an encrypted definition', () => {
  const crd = '/k8s/prod/apiextensions.k8s.io/customresourcedefinitions/ovens.example.com';
  const [oven, owned] = ['/k8s/prod/example.com/ovens/shop/one', '/k8s/prod/secrets/shop/owned'];
  const sealed = (key: string, bytes = 100): Operation => ({
    key,
    value: Buffer.from('k8s:enc:aescbc:v1:key1:'.padEnd(bytes, 'x')),
  });
  const sizes = (...all: number[]): Event[] => all.map((bytes) => sealed(crd, bytes));
  // The last two writes are an edit with the sizes of a deletion.
  const installed: Event[] = [
    object('/k8s/prod/namespaces/default', {}, 'Namespace'),
    ...sizes(680, 1_000, 1_000),
    [sealed(oven), sealed(owned)],
    'full',
    'pause',
  ];
  const named = { kinds: ['crd'], names: ['ovens.example.com'] };
  const emptied = [del(oven), del(owned)];

  test.each<[string, Event[]]>([
    ['at once', [...sizes(1_320, 1_336), ...emptied]],
    ['with its first encrypted write', [...sizes(1_500, 1_456), ...emptied]],
    ['after failed attempts', [...sizes(1_320, 1_336, 1_640, 1_336), ...emptied, 'pause', ...sizes(1_640)]],
    ['across full snapshots', [...sizes(1_320, 1_336), ...emptied, 'full', ...sizes(1_400), 'full', ...sizes(1_336)]],
  ])('that goes %s is deleted from its mark on, with its resources', async (_name, going) => {
    const find = await recorded([...installed, mark('accident'), ...going, del(crd)]);
    expect(Object.values(await find(named))).toMatchObject([
      { at: 'accident', dependents: [{ key: oven }], hiddenDependents: [{ key: owned }] },
    ]);
  });

  test('is the cause of the removal of a named resource', async () => {
    const find = await recorded([...installed, mark('accident'), ...sizes(1_320, 1_336), ...emptied, del(crd)]);
    expect(Object.values(await find({ keys: [oven] }))).toMatchObject([{ at: 'accident', firstKey: crd }]);
  });

  test('without resources is deleted from its mark on', async () => {
    const find = await recorded([...installed, del(oven), mark('accident'), ...sizes(1_320, 1_336), del(crd)]);
    expect(Object.values(await find(named))).toMatchObject([{ at: 'accident', dependents: [] }]);
  });

  test('that is removed directly in etcd keeps its last version', async () => {
    const halfAnHour = Array.from({ length: 180 }, (): Event => 'pause');
    const find = await recorded([...installed, put('a'), ...halfAnHour, put('a'), mark('accident'), del(crd)]);
    expect(Object.values(await find(named))).toMatchObject([{ at: 'accident' }]);
  });
});

test('refuses to choose among several Kubernetes clusters in one etcd', async () => {
  const find = await recorded(
    ['/a', '/b'].map((root) => object(`${root}/namespaces/default`, {}, 'Namespace')),
    { hasTimes: false },
  );
  await expect(find({ namespaces: ['shop'] })).rejects.toMatchObject({
    code: 'USAGE',
    remedy: expect.stringContaining('/a'),
  });
});
