import { describe, expect, test } from 'vitest';
import { EncryptionConfig, encryptValue, type EncryptionKey, type Transformer } from '@etcd-ops/kubernetes/encryption';
import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { compressed } from '@etcd-ops/kubernetes/testing';
import { keyNameOf } from './cluster-evidence.ts';
import { ownedBy } from './testing/saved-objects.ts';
import { bytesOf, planAgainst, type Objects } from './testing/plan-against.ts';

const keyOf = (name: string, byte: number): EncryptionKey => ({
  provider: 'aesgcm',
  name,
  secret: Buffer.alloc(32, byte),
});
const [OLD, NEW, NAMESAKE] = [keyOf('key1', 1), keyOf('key2', 2), keyOf('key1', 3)];
const [PASSWORD, KEEP] = ['secrets/shop/password', 'secrets/default/keep'];
const SHOP = { 'namespaces/shop': { kind: 'Namespace' } };
const SECRET = { kind: 'Secret' };
const selected = /shop/;

function sealed(key: EncryptionKey, path: string, object: JsonObject | Buffer = SECRET): Objects {
  return { [path]: encryptValue(key, Buffer.from(`/registry/${path}`), bytesOf(path, object)) };
}

const configOf = (...files: Transformer[][]): EncryptionConfig =>
  new EncryptionConfig(files.map((transformers) => [{ resources: ['secrets'], transformers }]));
const saved = { ...sealed(OLD, PASSWORD), ...sealed(OLD, KEEP) };

describe('without the keys', () => {
  test('plain objects pass where only Secrets are encrypted, but not under a wildcard', async () => {
    const last = { 'deployments/shop/web': { kind: 'Deployment' } };
    const live = { ...SHOP, ...sealed(OLD, KEEP) };
    expect((await planAgainst(last, live)).outcome).toEqual({ 'deployments/shop/web': 'create 0' });
    const wildcard = { ...live, ...sealed(OLD, 'clusterroles/view') };
    expect((await planAgainst(last, wildcard)).outcome).toEqual({ 'deployments/shop/web': 'encryption-key plain' });
  });

  test('a ciphertext passes only beside one that existed then', async () => {
    const outcomeWith = async (key: EncryptionKey) =>
      (await planAgainst(saved, { ...SHOP, ...sealed(key, KEEP) }, { selected })).outcome[PASSWORD];
    expect(await outcomeWith(OLD)).toBe('create 0');
    expect(await outcomeWith(NEW)).toBe('encryption-key aesgcm:v1:key1');
    expect(await outcomeWith(NAMESAKE)).toBe('encryption-key aesgcm:v1:key1');
  });

  test('a key that seems retired is accepted only by its name', async () => {
    const rotated = { ...SHOP, ...sealed(NEW, KEEP) };
    const stepsOf = async (live: Objects, risk: 'encryption-key' | `encryption-key=${string}`) =>
      (await planAgainst(saved, live, { selected, accept: [risk] })).steps.length;
    expect(await stepsOf(rotated, 'encryption-key')).toBe(0);
    expect(await stepsOf(rotated, 'encryption-key=key2')).toBe(0);
    expect(await stepsOf(rotated, 'encryption-key=key1')).toBe(1);
    expect(await stepsOf(SHOP, 'encryption-key')).toBe(1);
  });

  test.for(['key-2026-12-10T22:54:38Z', 'team:a'])('%s is accepted whole, and up to its first colon', async (name) => {
    const stepsOf = async (given: string) =>
      (await planAgainst(sealed(keyOf(name, 1), PASSWORD), SHOP, { accept: [`encryption-key=${given}`] })).steps.length;
    const given = [name, name.split(':')[0]!, name.slice(0, -1), `${name}:b`];
    expect(await Promise.all(given.map(stepsOf))).toEqual([1, 1, 0, 0]);
  });

  test('a key of the same hour proves nothing, and the whole name is advised', async () => {
    const [first, second] = [keyOf('key-2026-12-10T22:54:38Z', 1), keyOf('key-2026-12-10T22:58:00Z', 2)];
    const kept = { ...SHOP, ...sealed(second, KEEP) };
    const { leftOut } = await planAgainst({ ...kept, ...sealed(first, PASSWORD) }, kept, { selected });
    expect(leftOut.map(({ detail }) => keyNameOf(detail!))).toEqual([first.name]);
  });

  test('KMS v2 is judged by its key id', async () => {
    const kms = (id: string, data: string): Buffer =>
      Buffer.from(`k8s:enc:kms:v2:vault:\n\u0001${data}\u0012\u0002${id}`);
    const plan = async (id: string, accept: `encryption-key=${string}`[] = []) =>
      (await planAgainst({ [PASSWORD]: kms('k1', 'a') }, { ...SHOP, [KEEP]: kms(id, 'b') }, { accept })).outcome[
        PASSWORD
      ];
    expect([await plan('k1'), await plan('k2')]).toEqual(['create 0', 'encryption-key kms:v2:vault:k1']);
    expect(await plan('k2', ['encryption-key=k1'])).toBe('create 0');
  });

  test('encrypted objects follow all that could own them, and precede what they own', async () => {
    const objects = {
      ...saved,
      ...sealed(OLD, 'secrets/shop/parent'),
      'deployments/shop/web': { kind: 'Deployment' },
      'configmaps/shop/first': { kind: 'ConfigMap', metadata: ownedBy('Deployment', 'deployments/shop/web') },
      'configmaps/shop/last': { kind: 'ConfigMap', metadata: ownedBy('Secret', 'secrets/shop/parent') },
    };
    expect((await planAgainst(objects, { ...SHOP, ...sealed(OLD, KEEP) }, { selected })).outcome).toEqual({
      'deployments/shop/web': 'create 0',
      'configmaps/shop/first': 'create 1',
      'secrets/shop/parent': 'create 2',
      [PASSWORD]: 'create 2',
      'configmaps/shop/last': 'create 3',
    });
  });
});

describe('with the keys', () => {
  const plain = { [PASSWORD]: bytesOf(PASSWORD, SECRET) };

  test.for([
    { when: 'after a rotation', files: [[NEW], [OLD]], live: sealed(NEW, KEEP), wanted: sealed(NEW, PASSWORD) },
    {
      when: 'from files in the wrong order',
      files: [[OLD], [NEW]],
      live: sealed(NEW, KEEP),
      wanted: sealed(NEW, PASSWORD),
    },
    {
      when: 'under a reused name',
      files: [[NAMESAKE], [OLD]],
      live: sealed(NAMESAKE, KEEP),
      wanted: sealed(NAMESAKE, PASSWORD),
    },
    { when: 'for the only Secret', files: [[NEW, OLD]], live: {}, wanted: sealed(NEW, PASSWORD) },
    { when: 'after encryption was turned off', files: [[OLD]], live: { [KEEP]: SECRET }, wanted: plain },
  ])('a Secret gets the form that the cluster reads $when', async ({ files, live, wanted }) => {
    const plan = await planAgainst(saved, { ...SHOP, ...live }, { selected, encryption: configOf(...files) });
    expect(plan.written(PASSWORD)).toEqual(wanted[PASSWORD]);
  });

  test('an outdated file alone writes nothing', async () => {
    for (const key of [NEW, NAMESAKE]) {
      const plan = await planAgainst(
        saved,
        { ...SHOP, ...sealed(key, KEEP) },
        { selected, encryption: configOf([OLD]) },
      );
      expect(plan.outcome).toEqual({ [PASSWORD]: 'encryption-key aesgcm:v1:key1' });
    }
  });

  test('a Secret that was only encrypted anew is present', async () => {
    const live = { ...SHOP, ...sealed(NEW, PASSWORD) };
    const plan = await planAgainst(saved, live, { selected, encryption: configOf([NEW, OLD]), overwrite: true });
    expect([plan.outcome, plan.present.length]).toEqual([{}, 1]);
  });
});

test('a Secret that returns without its owner is encrypted anew, although the key is the same', async () => {
  const encryption = configOf([OLD]);
  const owned = sealed(OLD, PASSWORD, { ...SECRET, metadata: ownedBy('ConfigMap', 'configmaps/shop/gone') });
  const { written } = await planAgainst(owned, SHOP, { encryption, orphans: true });
  const plain = encryption.open(Buffer.from(`/registry/${PASSWORD}`), written(PASSWORD));
  expect(JSON.parse(String(plain)).metadata).toEqual({ name: 'password', uid: `uid of ${PASSWORD}` });
});

describe('a compressed Secret', () => {
  const plain = bytesOf(PASSWORD, SECRET);
  const frame = compressed(plain);

  test('returns without compression, which every API server reads, and is then present', async () => {
    expect((await planAgainst({ [PASSWORD]: frame }, SHOP)).written(PASSWORD)).toEqual(plain);
    expect((await planAgainst({ [PASSWORD]: frame }, { ...SHOP, [PASSWORD]: plain })).present).toHaveLength(1);
  });

  test('is read beneath its encryption', async () => {
    const { written } = await planAgainst(sealed(OLD, PASSWORD, frame), SHOP, { encryption: configOf([OLD]) });
    expect(written(PASSWORD)).toEqual(saved[PASSWORD]);
  });

  test('is left out with the cause if it is damaged', async () => {
    const damaged = sealed(OLD, PASSWORD, frame.subarray(0, -1));
    const { outcome } = await planAgainst(damaged, SHOP, { encryption: configOf([OLD]) });
    expect(outcome[PASSWORD]).toMatch(/^no-object .*checksum does not match/);
  });
});

describe('with a file that was only found', () => {
  const plain = { [PASSWORD]: bytesOf(PASSWORD, SECRET) };

  test.for([
    {
      when: 'a rotation is complete',
      keys: [NEW, OLD],
      old: saved,
      live: sealed(NEW, KEEP),
      wanted: sealed(NEW, PASSWORD),
    },
    { when: 'no object has the new key', keys: [NEW, OLD], old: saved, live: {}, wanted: saved },
    { when: 'the file lacks the key in use', keys: [NAMESAKE], old: saved, live: sealed(OLD, KEEP), wanted: saved },
    { when: 'the cluster has never used the file', keys: [NEW], old: plain, live: {}, wanted: plain },
    { when: 'encryption was turned off', keys: ['plain' as const, OLD], old: saved, live: {}, wanted: plain },
  ])('a Secret gets only a form that the cluster reads, if $when', async ({ keys, old, live, wanted }) => {
    const encryption = new EncryptionConfig([[{ resources: ['secrets'], transformers: keys }]], '/keys.yaml');
    const plan = await planAgainst(old, { ...SHOP, ...live }, { selected, encryption });
    expect(plan.written(PASSWORD)).toEqual(wanted[PASSWORD]);
  });
});

test('the last Secret is left out where a KMS has taken over, because no object shows what is still read', async () => {
  const plan = await planAgainst(saved, SHOP, { selected, encryption: configOf(['kms', OLD]) });
  expect(plan.outcome).toEqual({ [PASSWORD]: 'encryption-key aesgcm:v1:key1' });
});

test('a found file that no longer encrypts a kind does not lend it the key of another', async () => {
  const encryption = new EncryptionConfig([[{ resources: ['namespaces'], transformers: [OLD] }]], '/keys.yaml');
  const { written } = await planAgainst(saved, SHOP, { selected, encryption });
  expect(written(PASSWORD)).toEqual(bytesOf(PASSWORD, SECRET));
});
