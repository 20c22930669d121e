import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { cleanManifest } from './clean-manifest.ts';
import { formatJson, parseJson } from './json-text.ts';
import { addressesOf, factsOf } from './object-facts.ts';
import { describeLocation, locateIn, locateObject } from './object-key.ts';
import { readStoredObject } from './read-stored-object.ts';
import { removeOwnerReferences } from './edit-stored.ts';
import { selectObjects } from './select-objects.ts';
import type { JsonObject, StoredObject } from './stored-object.ts';

interface Sample {
  key: string;
  value: Buffer;
  /** The same object as JSON, by the same library. */
  object: JsonObject;
}

/** Written by Kubernetes' own libraries (k8s.io/api v0.37.4). */
const SAMPLES: Sample[] = (
  JSON.parse(readFileSync(new URL('fixtures/objects.json', import.meta.url), 'utf8')) as (Omit<Sample, 'value'> & {
    value: string;
  })[]
).map((sample) => ({ ...sample, value: Buffer.from(sample.value, 'base64') }));

const sampleOf = (kind: string): Sample => SAMPLES.find(({ object }) => object['kind'] === kind)!;

function objectOf(stored: StoredObject): JsonObject {
  if (!('object' in stored)) throw new Error(JSON.stringify(stored));
  return stored.object;
}

describe('values', () => {
  test.each(SAMPLES)('$key reads as the JSON that Kubernetes writes of it', ({ key, value, object }) => {
    const stored = readStoredObject(value);
    expect(stored).toEqual({
      form: 'protobuf',
      apiVersion: object['apiVersion'],
      kind: object['kind'],
      object,
      unknownFields: [],
    });
    expect(locateObject(key)).toMatchObject({ kind: object['kind'] });
    // A label of this name is a field, not a prototype.
    expect(Object.getPrototypeOf(objectOf(stored))).toBe(Object.prototype);
  });

  test('JSON of custom objects keeps whole numbers beyond 2^53', () => {
    const text =
      '{"apiVersion":"a.io/v1","kind":"Oven","spec":{"serial":9007199254740993,"heat":1.5,"text":"9007199254740993"}}';
    const stored = readStoredObject(Buffer.from(`${text}\n`));
    expect(stored).toMatchObject({ form: 'json', apiVersion: 'a.io/v1', kind: 'Oven' });
    expect(formatJson(objectOf(stored))).toBe(text);
  });

  test.each([
    ['k8s:enc:aescbc:v1:key-2026:\x00\xff', { provider: 'aescbc', version: 'v1', keyName: 'key-2026' }],
    ['k8s:enc:kms:v2:cloud:\x08\x01', { provider: 'kms', version: 'v2', keyName: 'cloud' }],
  ])('%j is named by provider and key', (text, encryption) => {
    expect(readStoredObject(Buffer.from(text, 'latin1'))).toEqual({ form: 'encrypted', encryption });
  });

  test('an unknown field is shown by its number', () => {
    const { value } = sampleOf('Secret');
    // Field 99 of the secret, as varint 5: the message is the last field of its envelope but two empty ones.
    const grown = withField(value, Buffer.of(0x98, 0x06, 0x05));
    expect(readStoredObject(grown)).toMatchObject({ unknownFields: ['?99'], object: { '?99': [5] } });
    // An explicit zero can be a setting: `false` in field 99, and an empty message in field 6.
    const zeros = withField(value, Buffer.of(0x98, 0x06, 0x00, 0x32, 0x00));
    expect(readStoredObject(zeros)).toMatchObject({ unknownFields: ['?99', '?6'], object: { '?99': [0], '?6': [''] } });
  });

  test.each([
    // Field 15 of the metadata was clusterName, and field 3 of a NetworkPolicy its status.
    ['v1', 'Secret', fieldOf(1, fieldOf(1, 'web') + fieldOf(15, ''))],
    ['networking.k8s.io/v1', 'NetworkPolicy', fieldOf(1, fieldOf(1, 'web')) + fieldOf(3, '')],
  ])('an empty field that was removed from %s %s is left out', (apiVersion, kind, message) => {
    const value = Buffer.from(`k8s\0${fieldOf(1, fieldOf(1, apiVersion) + fieldOf(2, kind))}${fieldOf(2, message)}`);
    const object = { apiVersion, kind, metadata: { name: 'web' } };
    expect(readStoredObject(value)).toEqual({ form: 'protobuf', apiVersion, kind, object, unknownFields: [] });
  });

  test('a Pod has the fields that Kubernetes 1.38 added, and those that it removed', () => {
    // Field 45 of the spec is podNetwork, and field 22 of the status was volumeHealth. Their tags take two bytes.
    const [spec, status] = [`\xea\x02\x04Host`, `\xb2\x01\x06${fieldOf(1, 'data')}`];
    const pod = fieldOf(1, fieldOf(1, 'web')) + fieldOf(2, spec) + fieldOf(3, status);
    const value = Buffer.from(`k8s\0${fieldOf(1, fieldOf(1, 'v1') + fieldOf(2, 'Pod'))}${fieldOf(2, pod)}`, 'latin1');
    expect(readStoredObject(value)).toMatchObject({
      object: { spec: { podNetwork: 'Host' }, status: { volumeHealth: [{ name: 'data' }] } },
      unknownFields: [],
    });
  });

  test('a list that API servers never leave out is null without entries', () => {
    const type = fieldOf(1, fieldOf(1, 'discovery.k8s.io/v1') + fieldOf(2, 'EndpointSlice'));
    const message = fieldOf(2, fieldOf(1, fieldOf(1, 'web')) + fieldOf(4, 'IPv4'));
    expect(objectOf(readStoredObject(Buffer.from(`k8s\0${type}${message}`)))).toEqual({
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { name: 'web' },
      addressType: 'IPv4',
      endpoints: null,
      ports: null,
    });
  });

  test('damaged, unknown and too deeply nested values are reported quickly', () => {
    const problemOf = (value: Buffer): unknown => (readStoredObject(value) as { problem?: string }).problem;
    expect(problemOf(Buffer.from('plain text'))).toMatch(/neither protobuf nor JSON/);
    expect(problemOf(Buffer.from('{"a":1}'))).toMatch(/without apiVersion/);
    expect(problemOf(Buffer.from('{"a":'))).toMatch(/JSON/);
    expect(problemOf(Buffer.from('['.repeat(1_000_000)))).toMatch(/neither/);
    expect(problemOf(Buffer.from(`{"a":${'['.repeat(1_000_000)}`))).toMatch(/nested more than 1000/);
    expect(problemOf(Buffer.concat([Buffer.from('{'), Buffer.alloc(17 * 1024 * 1024)]))).toMatch(/more than 16777216/);
    expect(problemOf(sampleOf('Service').value.subarray(0, 60))).toMatch(/ends/);
    // Two bytes a field: what a hostile value could fill the memory with.
    expect(problemOf(withField(sampleOf('Secret').value, Buffer.alloc(4_000_000, Buffer.of(0x2a, 0))))).toMatch(
      /1000000 fields/,
    );
    expect(problemOf(Buffer.from('k8s\0\n\x0b\n\x04a/v9\x12\x03Pie'))).toMatch(/a\/v9 Pie/);
  });

  test('damaged bytes never throw, and no value is lost silently', () => {
    const damaged = fc.tuple(fc.constantFrom(...SAMPLES), fc.nat(), fc.uint8Array({ maxLength: 9 }), fc.nat(9));
    fc.assert(
      fc.property(damaged, ([{ value }, at, noise, lost]) => {
        const offset = at % value.length;
        const bytes = Buffer.concat([value.subarray(0, offset), noise, value.subarray(offset + lost)]);
        const stored = readStoredObject(bytes);
        if (stored.form === 'protobuf') expect(formatJson(stored.object).length).toBeGreaterThan(2);
        else expect(['encrypted', 'json', 'unreadable']).toContain(stored.form);
      }),
      { numRuns: 3000 },
    );
  });

  test('any JSON survives parse and format', () => {
    fc.assert(
      fc.property(fc.json(), (text) => {
        expect(JSON.parse(formatJson(parseJson(Buffer.from(text))))).toEqual(JSON.parse(text));
      }),
    );
  });
});

/** A field of text or of a message, in protobuf; short ones only. */
function fieldOf(number: number, content: string): string {
  return String.fromCharCode(number * 8 + 2, content.length) + content;
}

/** Adds bytes to the end of the object's own message: envelope field 2 of the stored value. */
function withField(value: Buffer, field: Buffer): Buffer {
  const typeEnd = 4 + 2 + value[5]!;
  let length = 0;
  let at = typeEnd + 1;
  for (let scale = 1; ; scale *= 128) {
    const byte = value[at++]!;
    length += (byte & 0x7f) * scale;
    if (byte < 0x80) break;
  }
  const message = Buffer.concat([value.subarray(at, at + length), field]);
  const lengths: number[] = [];
  for (let rest = message.length; ; rest = Math.floor(rest / 128)) {
    lengths.push(rest >= 128 ? (rest % 128) | 0x80 : rest);
    if (rest < 128) break;
  }
  return Buffer.concat([value.subarray(0, typeEnd + 1), Buffer.from(lengths), message, value.subarray(at + length)]);
}

describe('keys', () => {
  test.each([
    ['/registry/pods/shop/web-1', 'pods/web-1', 'Pod', 'shop'],
    ['/registry/services/specs/shop/web', 'services/web', 'Service', 'shop'],
    ['/registry/services/endpoints/shop/web', 'endpoints/web', 'Endpoints', 'shop'],
    ['/registry/minions/node-1', 'nodes/node-1', 'Node', undefined],
    ['/registry/controllers/shop/old', 'replicationcontrollers/old', 'ReplicationController', 'shop'],
    ['/registry/ingress/shop/web', 'ingresses/web', 'Ingress', 'shop'],
    ['/registry/clusterroles/system:node', 'clusterroles/system:node', 'ClusterRole', undefined],
    ['/registry/cert-manager.io/certificates/shop/web', 'certificates.cert-manager.io/web', undefined, 'shop'],
    [
      '/registry/apiextensions.k8s.io/customresourcedefinitions/a.b.io',
      'customresourcedefinitions/a.b.io',
      'CustomResourceDefinition',
      undefined,
    ],
  ])('%s', (key, described, kind, namespace) => {
    const location = locateObject(key)!;
    expect([describeLocation(location), location.kind, location.namespace]).toEqual([described, kind, namespace]);
    expect(key.startsWith(location.kindPrefix)).toBe(true);
  });

  test('other roots, and keys that hold no object', () => {
    expect(locateIn('/openshift.io/routes/shop/web', ['kubernetes.io', '/openshift.io/'])).toMatchObject({
      plural: 'routes',
    });
    for (const key of [
      '/registry',
      '/registry/',
      '/registry/pods',
      '/registry/pods//a',
      '/registryx/pods/a',
      '/a/b/c/d/e',
      'x',
    ]) {
      expect(locateObject(key)).toBeUndefined();
    }
  });
});

describe('selection', () => {
  const keys = [
    '/registry/apps.example.io/services/shop/green',
    '/registry/configmaps/shop/web',
    '/registry/deployments/shop/web',
    '/registry/deployments/till/web',
    '/registry/namespaces/shop',
    '/registry/namespaces/till',
    '/registry/services/specs/shop/web',
  ];
  const chosen = (selection: Parameters<typeof selectObjects>[0]): string[] => {
    const selector = selectObjects(selection);
    const scanned = keys.filter((key) => selector.prefixes.some((prefix) => key.startsWith(prefix)));
    // The prefixes leave nothing out that is selected.
    expect(keys.filter((key) => selector.select(key) !== undefined)).toEqual(
      scanned.filter((key) => selector.select(key)),
    );
    return scanned.filter((key) => selector.select(key)).map((key) => key.slice('/registry/'.length));
  };

  test.each([
    [{ kinds: ['Deployment'] }, ['deployments/shop/web', 'deployments/till/web']],
    [{ kinds: ['deploy', 'cm'], namespaces: ['shop'] }, ['configmaps/shop/web', 'deployments/shop/web']],
    [{ kinds: ['svc'] }, ['services/specs/shop/web']],
    [{ kinds: ['service.apps.example.io'] }, ['apps.example.io/services/shop/green']],
    [{ kinds: ['deployments.extensions'], names: ['web'], namespaces: ['till'] }, ['deployments/till/web']],
    [{ kinds: ['svc', 'unheardof'] }, ['services/specs/shop/web']],
    [{ namespaces: ['till'] }, ['deployments/till/web']],
    [{ namespaces: ['till'], withNamespaceObjects: true }, ['deployments/till/web', 'namespaces/till']],
    [{ namespaces: ['shop'], kinds: ['cm'], withNamespaceObjects: true }, ['configmaps/shop/web', 'namespaces/shop']],
    [{ namespaces: ['nowhere'] }, []],
  ])('%j', (selection, expected) => {
    expect(chosen(selection)).toEqual(expected);
  });
});

describe('owners and manifests', () => {
  test('ownerReferences are removed, and all other bytes stay the same', () => {
    const { value, object } = sampleOf('ConfigMap');
    expect(factsOf(object).owners).toEqual([
      expect.objectContaining({ kind: 'Deployment', name: 'oven', isController: true }),
    ]);
    const freed = removeOwnerReferences(value)!;
    const { ownerReferences: _, ...metadata } = object['metadata'] as JsonObject;
    expect(objectOf(readStoredObject(freed))).toEqual({ ...object, metadata });
    // Twice is once, and what has no owner is not touched.
    expect(removeOwnerReferences(freed)).toEqual(freed);
    expect(removeOwnerReferences(sampleOf('Service').value)).toEqual(sampleOf('Service').value);
    expect(removeOwnerReferences(Buffer.from('k8s:enc:aescbc:v1:k:x'))).toBeUndefined();
    const json = removeOwnerReferences(
      Buffer.from('{"apiVersion":"v1","kind":"A","metadata":{"name":"a","ownerReferences":[{}]},"n":9007199254740993}'),
    );
    expect(json?.toString()).toBe('{"apiVersion":"v1","kind":"A","metadata":{"name":"a"},"n":9007199254740993}\n');
  });

  test('finds the addresses that a service occupies', () => {
    expect(addressesOf(sampleOf('Service').object)).toEqual({ clusterIps: ['10.96.0.77'], nodePorts: [30777] });
    expect(addressesOf({ spec: { clusterIP: 'None', healthCheckNodePort: 31000 } })).toEqual({
      clusterIps: [],
      nodePorts: [31000],
    });
  });

  test('a manifest has only the fields that a user would write', () => {
    expect(cleanManifest(sampleOf('Service').object)).toEqual({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'counter', namespace: 'bakery', labels: { app: 'counter', ['__proto__']: 'a label' } },
      spec: { type: 'NodePort', ports: [{ name: 'shop', protocol: 'TCP', port: 80, targetPort: 'http' }] },
    });
    const chosen = structuredClone(sampleOf('Service').object);
    (chosen['metadata'] as JsonObject)['managedFields'] = [{ fieldsV1: { 'f:spec': { 'f:clusterIP': {} } } }];
    expect(cleanManifest(chosen)).toMatchObject({ spec: { clusterIP: '10.96.0.77' } });
    const namespace = {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'shop', uid: 'u', labels: { 'kubernetes.io/metadata.name': 'shop' } },
      spec: { finalizers: ['kubernetes'] },
      status: { phase: 'Active' },
    };
    expect(cleanManifest(namespace)).toEqual({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  });
});

test('the problem of damaged JSON quotes none of its text', () => {
  const stored = readStoredObject(Buffer.from('{"kind":"Secret","data":{"password":SESAME}}'));
  expect(stored).toMatchObject({ form: 'unreadable', problem: 'it is not valid JSON' });
});
