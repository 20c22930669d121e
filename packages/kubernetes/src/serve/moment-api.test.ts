import type { KeyRange, KeyValue } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { encryptValue, type EncryptionKey } from '../encryption/ciphers.ts';
import { EncryptionConfig } from '../encryption/encryption-config.ts';
import { MomentApi } from './moment-api.ts';
import { StoredObjects } from './stored-objects.ts';

const TABLE = 'application/json;as=Table;v=v1;g=meta.k8s.io';
const pod = (namespace: string, name: string): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace, creationTimestamp: '2020-01-01T00:00:00Z' },
});
const STORED: Readonly<Record<string, object | string>> = {
  'apiextensions.k8s.io/customresourcedefinitions/mills.a.io': {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    spec: {
      group: 'a.io',
      names: { plural: 'mills', kind: 'Mill' },
      conversion: { strategy: 'Webhook' },
      versions: [
        { name: 'v1', served: true, storage: true },
        { name: 'v2', served: true },
      ],
    },
  },
  'a.io/mills/old': { apiVersion: 'a.io/v1', kind: 'Mill', metadata: { name: 'old' } },
  'pods/other/db': pod('other', 'db'),
  'pods/shop/sealed': 'k8s:enc:aescbc:v1:key1:bytes',
  'pods/shop/web': pod('shop', 'web'),
};

/** Returns a client of the API, and the keys whose values it has read. */
function open(timeMs?: number, stored = STORED, encryption?: EncryptionConfig) {
  const read: string[] = [];
  const pairs = Object.entries(stored).map(([path, value]): KeyValue & { key: Buffer } => ({
    key: Buffer.from(`/registry/${path}`),
    value: Buffer.from(typeof value === 'string' ? value : JSON.stringify(value), 'latin1'),
    createRevision: 2,
    modRevision: 5,
    version: 1,
    lease: 0n,
  }));
  const within = ({ from, to }: KeyRange = {}): typeof pairs =>
    pairs.filter(({ key }) => key.compare(from!) >= 0 && key.compare(to!) < 0);
  const objects = new StoredObjects(
    {
      get: async (wanted) => pairs.find(({ key }) => key.equals(wanted)),
      async *keys(range) {
        for (const { key } of within(range)) yield { key, modRevision: 5, storedBytes: 0 };
      },
      async *range(range) {
        read.push(...within(range).map(({ key }) => key.toString()));
        yield* within(range);
      },
    },
    '/registry',
    encryption,
  );
  const api = new MomentApi({ objects, revision: 9, timeMs, name: 'then' }, 'en');
  const get = (path: string, accept = '') =>
    api.answer({ method: 'GET', url: new URL(path, 'https://a'), accept, readBody: async () => Buffer.of() });
  const send = (method: string, path: string, body = {}) =>
    api.answer({
      method,
      url: new URL(path, 'https://a'),
      accept: '',
      readBody: async () => Buffer.from(JSON.stringify(body)),
    });
  return { get, send, read };
}

test.for([
  ['2020-01-01T00:03:20Z', '3m20s'],
  ['2020-01-03T05:00:00Z', '2d5h'],
  [undefined, '<unknown>'],
] as const)('at %s, the age is %s', async ([time, age]) => {
  const { body } = await open(time && Date.parse(time)).get('/api/v1/namespaces/shop/pods/web', TABLE);
  expect((JSON.parse(body) as { rows: { cells: string[] }[] }).rows[0]!.cells[4]).toBe(age);
});

test('kinds of one plural are told apart by their group', async () => {
  const groups = ['a.io', 'b.a.io'];
  const stored = groups.flatMap((group): [string, object][] => [
    [
      `apiextensions.k8s.io/customresourcedefinitions/pods.${group}`,
      {
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        spec: { group, names: { plural: 'pods', kind: 'Pod' }, versions: [{ name: 'v1', served: true }] },
      },
    ],
    [`${group}/pods/of-${group}`, { apiVersion: `${group}/v1`, kind: 'Pod', metadata: { name: `of-${group}` } }],
  ]);
  const { get } = open(undefined, { ...Object.fromEntries(stored), 'pods/shop/web': pod('shop', 'web') });
  for (const [path, name] of [['api', 'web'], ...groups.map((group) => [`apis/${group}`, `of-${group}`])]) {
    expect(JSON.parse((await get(`/${path}/v1/pods`)).body)).toMatchObject({ items: [{ metadata: { name } }] });
  }
});

test('a list reads only its namespace, and names what it leaves out', async () => {
  const { get, read } = open();
  const { body, warnings } = await get('/api/v1/namespaces/shop/pods');
  expect(JSON.parse(body)).toMatchObject({ items: [{ metadata: { name: 'web', resourceVersion: '5' } }] });
  expect(warnings![0]!.en).toMatch(/^1 object is left out. pods\/shop\/sealed is encrypted/);
  expect(read).toEqual(['/registry/pods/shop/sealed', '/registry/pods/shop/web']);
});

test.for([
  'labelSelector=app in shop',
  'fieldSelector=spec.other=1',
  'fieldSelector=metadata.name',
  `continue=${Buffer.from('pods/other/a').toString('base64url')}`,
])('a list with %s is refused, and not taken for more objects', async (query) => {
  await expect(open().get(`/api/v1/namespaces/shop/pods?${query}`)).rejects.toMatchObject({ code: 400 });
});

test('a streamed list ends with a bookmark, and a watch from a revision is silent', async () => {
  const { get } = open();
  const { body, isWatch } = await get('/api/v1/namespaces/other/pods?watch=true&sendInitialEvents=true');
  const end = { resourceVersion: '9', annotations: { 'k8s.io/initial-events-end': 'true' } };
  expect([isWatch, ...body.split('\n', 2).map((line) => JSON.parse(line) as unknown)]).toMatchObject([
    true,
    { type: 'ADDED', object: { kind: 'Pod', metadata: { name: 'db' } } },
    { type: 'BOOKMARK', object: { kind: 'Pod', metadata: end } },
  ]);
  expect(await get('/api/v1/pods?watch=true&resourceVersion=9')).toMatchObject({ body: '', isWatch: true });
});

test('a kind with a conversion webhook stays in its stored version', async () => {
  const { get } = open();
  expect(JSON.parse((await get('/apis/a.io')).body)).toMatchObject({ versions: [{ version: 'v1' }] });
  const { body, warnings } = await get('/apis/a.io/v2/mills/old');
  expect(JSON.parse(body)).toMatchObject({ apiVersion: 'a.io/v1' });
  expect(warnings![0]!.en).toContain('is stored as a.io/v1');
});

const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';

test.for(['POST', 'PUT', 'PATCH', 'DELETE'])('a %s is refused, so that no client reports a write', async (method) => {
  for (const path of ['/api/v1/namespaces/shop/pods', '/api/v1/namespaces/shop/pods/web/status', '/version']) {
    await expect(open().send(method, path)).rejects.toMatchObject({ code: 403 });
  }
});

test.for([
  [{ verb: 'list' }, true],
  [{ verb: 'delete' }, false],
  [{ verb: 'get', subresource: 'exec' }, false],
] as const)('a client that asks whether it may %j is told %s', async ([resourceAttributes, allowed]) => {
  const { body } = await open().send('POST', REVIEWS, { spec: { resourceAttributes } });
  expect(JSON.parse(body)).toMatchObject({ status: { allowed } });
});

test('an object is neither taken from another namespace, nor called missing if it is encrypted', async () => {
  const key: EncryptionKey = { provider: 'aesgcm', name: 'key1', secret: Buffer.alloc(32, 1) };
  const sealed = encryptValue(key, Buffer.from('/registry/pods/shop/a'), Buffer.from(JSON.stringify(pod('shop', 'a'))));
  const [stored, path] = [{ 'pods/shop/a': sealed.toString('latin1') }, '/api/v1/namespaces/shop/pods/a'];
  const { get } = open(undefined, stored, new EncryptionConfig([[{ resources: ['pods'], transformers: [key] }]]));
  expect(JSON.parse((await get(path)).body)).toMatchObject(pod('shop', 'a'));
  await expect(get(path.replace('shop', 'other'))).rejects.toMatchObject({ code: 404 });
  await expect(open(undefined, stored).get(path)).rejects.toMatchObject({ code: 500 });
});

test('a list of another revision is refused, and not answered with the moment', async () => {
  await expect(open().get('/api/v1/pods?resourceVersion=8&resourceVersionMatch=Exact')).rejects.toMatchObject({
    code: 410,
  });
});

const ALIKE = ['shop', 'shop-2', 'shop2', 'myshop'];
const ALIKE_PODS = ALIKE.flatMap((namespace) => ALIKE.map((name) => ({ namespace, name })));
const OR_ANY = [undefined, ...ALIKE];

test.for(['=', '!='])(
  'lists tell names that begin alike apart, in pages of any size, with the operator %s',
  async (operator) => {
    const stored = ALIKE_PODS.flatMap(({ namespace, name }) =>
      ['pods', 'pods2'].map((folder): [string, object] => [
        `${folder}/${namespace}/${name}`,
        { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, labels: { app: name } } },
      ]),
    );
    const { get } = open(undefined, Object.fromEntries(stored.toSorted(([left], [right]) => (left < right ? -1 : 1))));
    const fits = (found: string, wanted: string | undefined): boolean =>
      wanted === undefined || (found === wanted) === (operator === '=');
    for (const [inPath, word] of OR_ANY.flatMap((one) => OR_ANY.map((other) => [one, other]))) {
      for (const [selector, field, limit] of [
        ['fieldSelector=metadata.name', 'name', 1],
        ['fieldSelector=metadata.namespace', 'namespace', 3],
        ['labelSelector=app', 'name', 0],
      ] as const) {
        const path = `/api/v1${inPath ? `/namespaces/${inPath}` : ''}/pods?limit=${limit}&${word ? selector + operator + word : ''}`;
        const found: string[] = [];
        for (let token: string | undefined = ''; token !== undefined && found.length <= stored.length;) {
          const page = JSON.parse((await get(`${path}&continue=${token}`)).body) as {
            items: { metadata: Record<string, string> }[];
            metadata: { continue?: string };
          };
          found.push(...page.items.map(({ metadata }) => `${metadata['namespace']}/${metadata['name']}`));
          token = page.metadata.continue;
        }
        const wanted = ALIKE_PODS.filter(
          (one) => one.namespace === (inPath ?? one.namespace) && fits(one[field], word),
        );
        expect(found, path).toEqual(wanted.map(({ namespace, name }) => `${namespace}/${name}`).sort());
      }
    }
  },
);
