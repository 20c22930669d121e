import { describe, expect, test } from 'vitest';
import { beginDeletion } from './begin-deletion.ts';
import {
  jsonValue,
  replaceContent,
  withAnnotation,
  withoutDeletion,
  withSpecText,
  type OldPart,
} from './edit-stored.ts';
import { objectIn } from './object-facts.ts';
import { hasDeletionTimestamp, readLifecycle } from './object-lifecycle.ts';
import { readStoredObject } from './read-stored-object.ts';
import { erasingPolicyOf, formerPolicyOf, keeping, returning, wasKeptLate } from './reclaim-policy.ts';
import { withPolicies } from './stored-policies.ts';
import type { JsonObject } from './stored-object.ts';

const field = (number: number, ...parts: string[]): string => {
  const [tag, content] = [number * 8 + 2, parts.join('')];
  const varint = (value: number): number[] => (value < 128 ? [value] : [(value % 128) + 128, value >> 7]);
  return String.fromCodePoint(...varint(tag), ...varint(content.length)) + content;
};

/** Returns a volume in which each field has the word. The numbers are those of k8s.io/api, core/v1/generated.proto. */
function volumeOf(word: string, { policy = word, finalizers = [word] } = {}): Buffer {
  const entry = [field(1, word), field(2, word)];
  const metadata = [
    field(5, word),
    // The generation is 1.
    '\u0038\u0001',
    field(11, ...entry),
    field(12, ...entry),
    // The owner is the controller.
    field(13, field(4, word), '\u0030\u0001'),
    ...finalizers.map((name) => field(14, name)),
    field(17, field(1, word)),
  ];
  const object = field(2, field(1, ...metadata), field(2, field(5, policy), field(6, word)), field(3, field(1, word)));
  return Buffer.from(`k8s\0${field(1, field(1, 'v1'), field(2, 'PersistentVolume'))}${object}`, 'latin1');
}

function read(value: Uint8Array | undefined): JsonObject {
  const stored = readStoredObject(value!);
  if (!('object' in stored)) throw new Error(`the value is ${stored.form}`);
  return stored.object;
}

describe.for([
  ['protobuf', volumeOf],
  ['JSON', (...words: Parameters<typeof volumeOf>) => jsonValue(read(volumeOf(...words)))],
] as const)('an edit of %s changes only what it names', ([, stored]) => {
  const [live, old] = [read(stored('live')), read(stored('old'))];
  const withMetadata = (object: JsonObject, changes: JsonObject): JsonObject => ({
    ...object,
    metadata: { ...objectIn(object['metadata']), ...changes },
  });

  test.for<[OldPart[]]>([[[]], [['ownerReferences']], [['managedFields']]])('a revert with %j', ([parts]) => {
    const taken = ['labels', 'annotations', ...parts].map((name) => [name, objectIn(old['metadata'])[name]!] as const);
    expect(read(replaceContent(stored('live'), stored('old'), parts))).toEqual(
      withMetadata({ ...live, spec: old['spec']! }, { ...Object.fromEntries(taken), generation: 2 }),
    );
  });

  test('a deletion that begins, and is cancelled', () => {
    const marked = beginDeletion(stored('live', { finalizers: ['live', 'foregroundDeletion'] }), undefined, 86_400_000);
    expect(read(marked)).toMatchObject({ metadata: { deletionTimestamp: '1970-01-02T00:00:00Z', generation: 2 } });
    expect(readLifecycle(marked!)).toEqual({
      uid: 'live',
      ownerUids: ['live'],
      hasController: true,
      isBeingDeleted: true,
    });
    expect([marked!, withoutDeletion(marked!)].map(hasDeletionTimestamp)).toEqual([true, false]);
    expect(read(withoutDeletion(marked!))).toEqual(withMetadata(live, { generation: 2 }));
    expect(beginDeletion(stored('live', { finalizers: [] }), undefined, 0)).toBeUndefined();
  });

  test('an annotation, and a field of the spec', () => {
    const annotated = withAnnotation(withAnnotation(stored('live'), 'live2', 'first'), 'live2', 'second');
    expect(read(annotated)).toEqual(withMetadata(live, { annotations: { live: 'live', live2: 'second' } }));
    expect(read(withAnnotation(annotated, 'live2', undefined))).toEqual(live);
    expect(read(withSpecText(stored('live'), 'storageClassName', 'new'))['spec']).toEqual({
      persistentVolumeReclaimPolicy: 'live',
      storageClassName: 'new',
    });
  });

  test.for(['Delete', 'Recycle'])('the keeping of a volume with the policy %s, and its end', (policy) => {
    const own = stored('live', { policy });
    const kept = withPolicies(own, keeping(policy, true));
    const factsOf = (value: Buffer) => [erasingPolicyOf, formerPolicyOf, wasKeptLate].map((tell) => tell(read(value)));
    expect([factsOf(own), factsOf(kept)]).toEqual([
      [policy, undefined, false],
      [undefined, policy, true],
    ]);
    // Manually setting an erasing policy on a retained volume puts it at risk again.
    expect(factsOf(withSpecText(kept, 'persistentVolumeReclaimPolicy', policy))).toEqual(factsOf(own));
    expect(read(withPolicies(kept, returning(policy)))).toEqual(read(own));
  });
});

test('a definition is marked so that Kubernetes removes its resources before it', () => {
  const definition = jsonValue({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {},
  });
  expect(JSON.parse(String(beginDeletion(definition, 'CustomResourceDefinition', 0)))).toMatchObject({
    metadata: { finalizers: ['customresourcecleanup.apiextensions.k8s.io'] },
  });
});
