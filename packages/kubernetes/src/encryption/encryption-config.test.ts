import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { EncryptionConfig, type EncryptionRule } from './encryption-config.ts';
import { readEncryptionRules } from './encryption-rules.ts';
import samples from './fixtures/sealed.json' with { type: 'json' };
import { locateObject } from '../objects/object-key.ts';
import { readEncryption, readStoredObject } from '../objects/read-stored-object.ts';

const secretOf = (byte: number, length = 32): string => Buffer.alloc(length, byte).toString('base64');
const providerOf = (provider: string, name: string, secret: string) => ({ [provider]: { keys: [{ name, secret }] } });
const fileOf = (...resources: unknown[]) => ({ kind: 'EncryptionConfiguration', resources });
const configOf = (...files: unknown[]): EncryptionConfig =>
  new EncryptionConfig(files.map((file) => readEncryptionRules(file) as EncryptionRule[]));
const secrets = (...providers: unknown[]) => fileOf({ resources: ['secrets'], providers });

describe.for(samples.encrypted)('a Secret that kube-apiserver 1.34 encrypted with $provider', (sample) => {
  const [key, value] = [Buffer.from(sample.key), Buffer.from(sample.value, 'base64')];
  const config = configOf(secrets(providerOf(sample.provider, 'key1', secretOf(1))));

  test('is decrypted, and encrypted again', () => {
    const { plain, key: used } = config.decrypt(key, value)!;
    expect(readStoredObject(plain)).toMatchObject({ kind: 'Secret', object: { data: { a: 'Yg==' } } });
    const again = config.encrypt(used, key, plain);
    expect([again.length, config.open(key, again)]).toEqual([value.length, plain]);
    const nonceOf = (sealed: Buffer): Buffer => sealed.subarray(0, `k8s:enc:${sample.provider}:v1:key1:`.length + 12);
    expect(nonceOf(config.encrypt(used, key, Buffer.concat([plain, plain])))).not.toEqual(nonceOf(again));
  });

  test('stays closed to every other secret of the same name, but opens with a second file', () => {
    const others = Array.from({ length: 254 }, (_, index) => providerOf(sample.provider, 'key1', secretOf(index + 2)));
    expect(configOf(secrets(...others)).open(key, value)).toBeUndefined();
    const old = secrets(providerOf(sample.provider, 'key1', secretOf(1)));
    expect(configOf(secrets(...others), old).open(key, value)).toBeDefined();
  });

  test('never throws when it is cut short', () => {
    for (let length = 0; length < value.length; length++) config.open(key, value.subarray(0, length));
    expect(config.open(key, value.subarray(0, -1))).toBeUndefined();
  });
});

test('the first provider of the most specific rule writes', () => {
  const rule = (resource: string, provider: unknown) => ({ resources: [resource], providers: [provider] });
  const config = configOf(
    fileOf(
      rule('events', { identity: {} }),
      rule('widgets.a.io', { kms: { name: 'vault' } }),
      rule('*.apps', providerOf('aesgcm', 'apps', secretOf(1, 16))),
      rule('*.', providerOf('aescbc', 'core', secretOf(1))),
    ),
    fileOf(rule('*.*', providerOf('aescbc', 'retired', secretOf(2)))),
  );
  const writers = ['events', 'a.io/widgets', 'deployments', 'secrets', 'roles'].map((path) => {
    const writer = config.writerOf(locateObject(`/registry/${path}/shop/a`)!);
    return typeof writer === 'string' ? writer : writer.name;
  });
  expect(writers).toEqual(['plain', 'kms', 'apps', 'core', 'plain']);
});

test('a fault names its field', () => {
  const secret = ['resources', 0, 'providers', 0, 'secretbox', 'keys', 0, 'secret'];
  expect(readEncryptionRules(secrets(providerOf('secretbox', 'a', secretOf(1, 16))))).toEqual({
    fault: 'secret',
    path: secret,
  });
  expect(readEncryptionRules(secrets({ aescbd: {} }))).toEqual({ fault: 'field', path: secret.slice(0, 4) });
  expect(readEncryptionRules({ kind: 'Pod' })).toMatchObject({ fault: 'kind' });
});

test('a value of KMS v2 tells the id of its key', () => {
  const value = Buffer.from('k8s:enc:kms:v2:vault:\n\u0003abc\u0012\u0005key-7', 'latin1');
  expect(readEncryption(value)).toEqual({ provider: 'kms', version: 'v2', keyName: 'vault', keyId: 'key-7' });
  expect(readEncryption(value.subarray(0, -2))).toEqual({ provider: 'kms', version: 'v2', keyName: 'vault' });
});

describe('CBOR', () => {
  const value = Buffer.from(samples.cbor, 'base64');

  test('of kube-apiserver 1.34 is decoded', () => {
    const spec = { big: 9_007_199_254_740_993n, list: [true, -1], ratio: 0.5, text: '小麦粉' };
    expect(readStoredObject(value)).toMatchObject({ form: 'cbor', kind: 'Widget', object: { spec } });
  });

  test('that is damaged or too deep is reported', () => {
    const deep = Buffer.concat([value.subarray(0, 3), Buffer.alloc(100_000, 0x81), Buffer.of(0)]);
    expect(readStoredObject(deep).form).toBe('unreadable');
    const damages = fc.array(fc.tuple(fc.integer({ min: 3, max: value.length - 1 }), fc.nat(255)), { minLength: 1 });
    const property = fc.property(damages, (changes) => {
      const damaged = Buffer.from(value);
      for (const [at, byte] of changes) damaged[at] = byte;
      expect(['cbor', 'unreadable']).toContain(readStoredObject(damaged).form);
    });
    fc.assert(property, { seed: 1, numRuns: 500 });
  });
});

test.for([
  ['aescbc', 'aescbckey-2026-12-10T22:54:38Z'],
  ['aescbc', 'team:a:fifteen-letters:'],
  ['aescbc', 'key1'],
  ['secretbox', 'secretboxkey-2026-12-10T22:54:38+08:00'],
  ['aesgcm', 'key1'],
] as const)('a value of %s names the key %s, also where its nonce looks like more of the name', ([provider, name]) => {
  const values = ['', ':', 'a:', '12:34:'].map((nonce) => `k8s:enc:${provider}:v1:${name}:${nonce.padEnd(48, '\0')}`);
  expect(new Set(values.map((value) => readEncryption(Buffer.from(value))?.keyName))).toEqual(new Set([name]));
});

test('the name of a KMS v1 plugin may hold colons', () => {
  expect(readEncryption(Buffer.from('k8s:enc:kms:v1:vault:eu:\0:a:'))?.keyName).toBe('vault:eu');
});
