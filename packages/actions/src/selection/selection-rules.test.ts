import { openFileMoment, selectedMoment, spanOf, type KeyRange, type Moment } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { scopeOf } from '@etcd-ops/undo/deletions';
import { resolveSelection } from '@etcd-ops/undo/undelete';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { applyRestoreToFile } from '../restore/apply-restore.ts';
import { planClusterRestore } from '../restore/plan-restore.ts';
import { liveVersions, readLive, versionsIn } from '../rollback/key-scope.ts';
import type { LocalRollbackContext } from '../rollback/rollback-request.ts';
import { selectScope } from '../rollback/select-scope.ts';
import { resolveSearchSelection } from '../undelete/search-deletions.ts';
import { momentSource } from './key-sources.ts';
import { selectKeys, type KeysRequest } from './select-keys.ts';

const NAMES = ['shop', 'shop-2', 'myshop'];
/** The folder of each kind, by a word for it. */
const FOLDERS: Readonly<Record<string, string>> = {
  po: 'pods',
  podtemplates: 'podtemplates',
  svc: 'services/specs',
  Endpoints: 'services/endpoints',
  'services.a.io': 'a.io/services',
  'mills.a.io': 'a.io/mills',
  'mills.a.io.b': 'a.io.b/mills',
};
const OBJECTS = [
  ...Object.entries(FOLDERS).flatMap(([kind, folder]) =>
    NAMES.flatMap((namespace) =>
      NAMES.map((name) => ({ kind, namespace, name, path: `${folder}/${namespace}/${name}` })),
    ),
  ),
  ...['namespaces', 'persistentvolumes'].flatMap((kind) =>
    NAMES.map((name) => ({ kind, namespace: undefined, name, path: `${kind}/${name}` })),
  ),
].map((object, at) => ({ ...object, key: `/registry/${object.path}`, app: NAMES[at % 2]! }));
const PLAIN = [
  'a',
  'a\0',
  'a/',
  'a/b',
  'a/b/c',
  'a/bc',
  'a0',
  'ab',
  'aé',
  'b',
  'b/a',
  '/registry',
  '/registry/pods',
  '/registry/pods/shop/shop/deeper',
  '/registry2/pods/shop/shop',
];
const ALL = [...PLAIN, ...OBJECTS.map(({ key }) => key)].sort();

const scratch = tempDir();
const cache = { directory: scratch.file('cache'), bytesMax: 0, ageMsMax: 0 };
let moment: Moment;
const open = async (): Promise<Moment> => moment;
const sources = { moments: [momentSource(open)] };

beforeAll(async () => {
  const objects = OBJECTS.map(({ key, name, app }) => ({
    key,
    value: Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Any', metadata: { name, labels: { app } } })),
  }));
  writeModelStore(scratch.file('db'), rowsOfHistory([objects, PLAIN.map((key) => ({ key }))]));
  moment = await openFileMoment(scratch.file('db'), { cache });
});
afterAll(async () => {
  await moment[Symbol.asyncDispose]();
  await scratch.remove();
});

const latin1 = (key: string): string => Buffer.from(key).toString('latin1');
const namesOf = (found: ReadonlyMap<string, unknown>): string[] =>
  [...found.keys()].map((name) => Buffer.from(name, 'latin1').toString()).sort();

async function keysOf(source: Moment, range?: KeyRange): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of source.keys(range)) keys.push(key.toString());
  return keys;
}

/** A running cluster with the same keys. */
function liveContext(): LocalRollbackContext {
  const rows = ALL.map((key) => ({ key: Buffer.from(key), value: Buffer.alloc(0), modRevision: 2 }));
  const below = (prefix: Buffer) => rows.filter(({ key }) => key.indexOf(prefix) === 0);
  const named = (keys: Buffer[]) => rows.filter(({ key }) => keys.some((one) => one.equals(key)));
  const byName = (some: typeof rows) => new Map(some.map((row) => [row.key.toString('latin1'), row]));
  const cluster = {
    head: async () => ({ revision: 3 }),
    moment: open,
    keys: { scan: (prefix: Buffer) => [below(prefix)], read: named },
    store: { scan: (prefix: Buffer) => [byName(below(prefix))], read: (keys: Buffer[]) => byName(named(keys)) },
  };
  return { cluster } as unknown as LocalRollbackContext;
}

/** `get`, `diff` and `usage` read the selected point in time, and `history` filters one span. */
async function expectRead(request: KeysRequest, wanted: readonly string[]): Promise<void> {
  const selected = await selectKeys(request, { sources });
  expect(await keysOf(selectedMoment(moment, selected))).toEqual(wanted);
  expect(
    (await keysOf(moment, spanOf(selected))).filter((key) => selected.isSelected?.(latin1(key)) !== false),
  ).toEqual(wanted);
}

/** `needed`: keys that undelete also writes, because the wanted ones need them. */
async function expectUndo(words: object, wanted: readonly string[], needed: readonly string[] = []): Promise<void> {
  const request = { ...words, registryPrefix: ['/registry'] } as never;
  const selected = await resolveSearchSelection(request, async () => [], { sources });
  expect((await keysOf(selectedMoment(moment, selected))).sort(), 'undelete').toEqual([...wanted, ...needed].sort());
  const { range, targetOf } = scopeOf(selected);
  expect(
    (await keysOf(moment, range)).filter((key) => targetOf(latin1(key)) !== undefined),
    'deleted',
  ).toEqual(wanted);
  const context = liveContext();
  const scope = await selectScope(request, open, context);
  const sides = [
    await versionsIn(moment, scope),
    await liveVersions(context.cluster, scope),
    await readLive(scope, 0, context),
  ];
  expect(sides.map(namesOf), 'rollback').toEqual([wanted, wanted, wanted]);
}

test.for(PLAIN)('every command takes %j as one key, as a prefix, or as the start of a range', async (key) => {
  const below = ALL.filter((one) => one.startsWith(key));
  await expectRead({ key }, [key]);
  await expectRead({ prefix: key }, below);
  await expectRead(
    { key, fromKey: true },
    ALL.filter((one) => one >= key),
  );
  await expectRead(
    { key, end: 'ab' },
    ALL.filter((one) => one >= key && one < 'ab'),
  );
  await expectUndo({ keys: [key] }, [key]);
  await expectUndo({ prefix: key }, below);
});

test('every command selects exactly the named objects, among names that begin alike', async () => {
  const some = (words: string[]) => fc.uniqueArray(fc.constantFrom(...words), { minLength: 1, maxLength: 2 });
  const orAny = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined, freq: 2 });
  const requests = fc.record({
    namespace: orAny(some(NAMES)),
    kind: orAny(some([...Object.keys(FOLDERS), 'persistentvolumes', 'po/shop', 'svc/shop-2'])),
    objectName: orAny(some(NAMES)),
    selector: orAny(fc.constantFrom('app=shop', 'app!=shop')),
  });
  const property = fc.asyncProperty(fc.noBias(requests), async (request) => {
    const { namespace, kind, objectName, selector } = request;
    const isNarrowed = (kind ?? objectName ?? selector) !== undefined;
    fc.pre(isNarrowed || namespace !== undefined);
    const wanted = OBJECTS.filter(
      (one) =>
        namespace?.some((word) => word === one.namespace) !== false &&
        kind?.some((word) => word === one.kind || word === `${one.kind}/${one.name}`) !== false &&
        objectName?.includes(one.name) !== false &&
        (selector === undefined || (one.app === 'shop') === (selector === 'app=shop')),
    )
      .map(({ key }) => key)
      .sort();
    const own = (namespace ?? []).map((name) => `/registry/namespaces/${name}`);
    await expectRead(request, wanted);
    await (isNarrowed ? expectUndo(request, wanted, own) : expectUndo(request, [...wanted, ...own].sort()));
  });
  await fc.assert(property, { numRuns: 150 });
});

test.for<KeysRequest>([
  { key: '' },
  { end: 'b' },
  { fromKey: true },
  { key: 'a', prefix: 'a' },
  { key: 'a', end: 'b', fromKey: true },
  { prefix: 'a', fromKey: true },
  { prefix: 'a', kind: ['po'] },
])('%j is refused, and not taken for more keys', async (request) => {
  await expect(selectKeys(request, { sources })).rejects.toMatchObject({ code: 'USAGE' });
});

test('a read without words has all keys', async () => {
  await expectRead({}, ALL);
});

test.for([{}, { keys: ['a'], prefix: 'a' }, { keys: ['a'], namespaces: ['shop'] }, { prefix: '', kinds: ['po'] }])(
  'an undo does not choose between the ways of %j',
  (words) => {
    expect(resolveSelection({ ...words, registryPrefixes: ['/registry'] })).toBeUndefined();
  },
);

test('a restore of some prefixes has exactly their keys', async () => {
  const repository = new TestRepository(scratch.file('backups'));
  await repository.addFull(scratch.file('db'));
  const backups = { kind: 'repository', store: repository.store, inventory: await repository.inventory() } as const;
  const onlyPrefix = ['a/b', 'b/', '/registry/pods/shop/'];
  await using planned = await planClusterRestore({ to: { kind: 'latest' }, onlyPrefix }, { backups });
  await applyRestoreToFile(planned, scratch.file('part'));
  await using restored = await openFileMoment(scratch.file('part'), { cache });
  expect(await keysOf(restored)).toEqual(ALL.filter((key) => onlyPrefix.some((prefix) => key.startsWith(prefix))));
});
