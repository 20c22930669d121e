import { renameSync, writeFileSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  encodeClusterRecord,
  EtcdOpsError,
  fingerprintOf,
  Identities,
  readClusterRecord,
  readRecipients,
  type ClusterRecord,
} from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { recordSpec, settleRetention } from './kept-spec.ts';
import { createLogger } from './logger.ts';
import { findEncryption } from './repository-encryption.ts';

const KEY = clusterRecordKey('test');
const newKey = async (): Promise<string> => (await Identities.generate()).recipients[0]!;
const [OURS, OTHER] = [await newKey(), await newKey()];
const to = (...recipients: string[]) => ({ encryption: { recipients } });
const SAVING = { atMs: 0, signal: new AbortController().signal };
const UNKNOWN = { code: 'RECIPIENTS_UNKNOWN', retriable: true };

function specOf(fields: object = {}) {
  const store = { provider: 'Local', bucket: '/backups' };
  return clusterSpecSchema.parse({ version: 1, name: 'test', endpoints: ['a:2379'], store, ...fields });
}

/** Creates a repository with one full snapshot for each entry of `fulls`, which is `plain` or public keys, separated by commas. */
async function createRepository(...fulls: string[]) {
  const dir = tempDir();
  const repository = new TestRepository(dir.file('store'));
  for (const [index, key] of fulls.entries()) {
    const path = dir.file(`full-${index}`);
    writeModelStore(path, rowsOfHistory([[{ key: 'k', value: Buffer.from('v') }]]), {});
    const manifest =
      key === 'plain' ? {} : { encryption: { format: 'age' as const, recipients: key.split(',').map(fingerprintOf) } };
    const full = dir.file(`store/${await repository.addFull(path, { createdAtMs: 1000 + index, manifest })}`);
    // Only the name and the manifest of a snapshot are read, so its content need not be encrypted.
    if (key !== 'plain') for (const end of ['', '.json']) renameSync(`${full}${end}`, `${full}.age${end}`);
  }
  const { store } = repository;
  const record = (fields: Partial<ClusterRecord>) => {
    const began = { cluster: 'test', clusterId: '1', createdAt: new Date(0).toISOString() };
    return store.put(KEY, encodeClusterRecord({ version: 1, kind: 'cluster', ...began, ...fields }));
  };
  const addDelta = async (): Promise<string> => {
    const rows = rowsOfHistory([0, 1].map(() => [{ key: 'k', value: Buffer.from('v') }])).slice(1);
    return dir.file(`store/${await repository.addDelta(rows, { lastObservedMs: 5000 })}`);
  };
  return { dir, store, record, addDelta, [Symbol.asyncDispose]: () => dir.remove() };
}

test.for<[string, object, object, string[] | undefined]>([
  ['no keys inherit the recorded ones', to(OURS, OTHER), {}, [OURS, OTHER]],
  ['given keys win', to(OURS), to(OTHER), [OTHER]],
  ['given keys win over encrypt: false', to(OURS), { ...to(OTHER), encrypt: false }, [OTHER]],
  ['encrypt: false turns encryption off', to(OURS), { encrypt: false }, undefined],
  ['encrypt: true inherits', to(OURS), { encrypt: true }, [OURS]],
  ['an unencrypted repository stays so', {}, {}, undefined],
  ['an unencrypted repository needs no choice', {}, { requireEncryptionChoice: true }, undefined],
])('%s', async ([, recorded, own, expected]) => {
  await using repository = await createRepository();
  await repository.record({ spec: specOf(recorded) });
  expect((await findEncryption(repository.store, specOf(own)))?.recipients).toEqual(expected);
});

test('keys that were turned off or replaced are not inherited', async () => {
  await using repository = await createRepository(OURS);
  const { store } = repository;
  await repository.record({ spec: specOf(to(OURS)) });
  const follower = specOf();
  expect(await findEncryption(store, follower)).toEqual({ recipients: [OURS] });
  await recordSpec(store, specOf(to(OTHER)), SAVING);
  expect(await findEncryption(store, follower)).toEqual({ recipients: [OTHER] });
  await recordSpec(store, specOf({ encrypt: false }), SAVING);
  expect((await readClusterRecord(store, 'test'))?.weakened).toContainEqual(
    expect.objectContaining({ what: 'encryption' }),
  );
  expect(await findEncryption(store, follower)).toBeUndefined();
});

test.for<[string, object, string, number, string[] | 'refused' | undefined]>([
  ['keys that were replaced later', to(OURS), OTHER, 0, 'refused'],
  ['a key that was removed later', to(OURS, OTHER), OTHER, 0, 'refused'],
  ['no keys, although encryption began later', {}, OTHER, 0, 'refused'],
  ['the keys in use', to(OURS, OTHER), `${OTHER},${OURS}`, 0, [OURS, OTHER]],
  ['some of the keys in use', to(OURS), `${OURS},${OTHER}`, 0, [OURS]],
  ['keys that are newer than the backups', to(OURS), OTHER, 2000, [OURS]],
  ['that encryption was turned off after the backups', {}, OTHER, 2000, undefined],
  ['keys, beside unencrypted backups', to(OURS), 'plain', 0, [OURS]],
  ['no keys, beside unencrypted backups', {}, 'plain', 0, undefined],
])('a copy records %s', async ([, recorded, full, savedMs, expected]) => {
  await using repository = await createRepository(full);
  await repository.record({ spec: specOf(recorded), specAt: new Date(savedMs).toISOString() });
  const find = (fields: object) =>
    findEncryption(repository.store, specOf({ store: { provider: 'Local', bucket: '/copy' }, ...fields }));
  if (expected === 'refused') await expect(find({})).rejects.toMatchObject(UNKNOWN);
  else expect((await find({}))?.recipients).toEqual(expected);
  expect(await find(to(OTHER))).toEqual({ recipients: [OTHER] });
  // In the store for which the record was written, a one-off backup with other keys must not stop the daemon.
  expect((await findEncryption(repository.store, specOf()))?.recipients).toEqual(
    specOf(recorded).encryption?.recipients,
  );
});

test('a copy whose record has no keys refuses a writer without keys from the first encrypted delta on', async () => {
  await using repository = await createRepository('plain');
  await repository.record({ spec: specOf() });
  const find = () => findEncryption(repository.store, specOf({ store: { provider: 'Local', bucket: '/copy' } }));
  const delta = await repository.addDelta();
  expect(await find()).toBeUndefined();
  renameSync(delta, `${delta}.age`);
  await expect(find()).rejects.toMatchObject(UNKNOWN);
});

test('inherited keys are logged once, and again when they change', async () => {
  await using repository = await createRepository();
  const [spec, logger] = [specOf(), createLogger({ level: 'silent', name: 'test' })];
  const warn = vi.spyOn(logger, 'warn');
  for (const recorded of [{}, to(OURS), to(OURS), to(OTHER), {}]) {
    await repository.record({ spec: specOf(recorded) });
    await findEncryption(repository.store, spec, { logger });
  }
  expect(warn.mock.calls).toEqual(
    [OURS, OTHER].map((key) => ['recipients-inherited', { cluster: 'test', recipients: [key] }]),
  );
});

const LOSSES: Record<string, (repository: Awaited<ReturnType<typeof createRepository>>) => Promise<unknown>> = {
  missing: ({ store }) => store.delete([KEY]),
  'without settings': ({ record }) => record({}),
  damaged: ({ store }) => store.put(KEY, Buffer.from('{"version":1')),
  'of a later format': ({ store }) => store.put(KEY, Buffer.from('{"version":2}')),
  'with settings of a later version': ({ record }) => record({ spec: { version: 99 } }),
};

test.for(Object.keys(LOSSES))('with a record that is %s, only unencrypted backups go on without keys', async (loss) => {
  await using encrypted = await createRepository('plain', OURS);
  await LOSSES[loss]!(encrypted);
  await expect(findEncryption(encrypted.store, specOf())).rejects.toMatchObject(UNKNOWN);
  expect(await findEncryption(encrypted.store, specOf(to(OURS)))).toEqual({ recipients: [OURS] });
  expect(await findEncryption(encrypted.store, specOf({ encrypt: false }))).toBeUndefined();

  await using plain = await createRepository(OURS, 'plain');
  await LOSSES[loss]!(plain);
  expect(await findEncryption(plain.store, specOf({ requireEncryptionChoice: true }))).toBeUndefined();
});

test('a running writer keeps its keys in an emptied store, but waits while the record is unreadable', async () => {
  await using repository = await createRepository();
  const [{ store }, spec] = [repository, specOf()];
  await repository.record({ spec: specOf(to(OURS)) });
  await findEncryption(store, spec);
  await LOSSES['damaged']!(repository);
  await expect(findEncryption(store, spec)).rejects.toMatchObject(UNKNOWN);
  await LOSSES['with settings of a later version']!(repository);
  await expect(findEncryption(store, spec)).rejects.toMatchObject(UNKNOWN);
  await LOSSES['missing']!(repository);
  expect(await findEncryption(store, spec)).toEqual({ recipients: [OURS] });
  vi.spyOn(store, 'get').mockRejectedValue(new EtcdOpsError('STORE_DENIED', { message: 'Denied' }));
  await expect(findEncryption(store, spec)).rejects.toMatchObject({ code: 'STORE_DENIED' });
  expect(await findEncryption(store, specOf(to(OTHER)))).toEqual({ recipients: [OTHER] });
});

test('a new repository is unencrypted, unless a choice or encryption is required', async () => {
  await using repository = await createRepository();
  const { store } = repository;
  await store.delete([KEY]);
  expect(await findEncryption(store, specOf())).toBeUndefined();
  await expect(findEncryption(store, specOf({ requireEncryptionChoice: true }))).rejects.toThrow('No repository was');
  expect(await findEncryption(store, specOf({ requireEncryptionChoice: true, encrypt: false }))).toBeUndefined();
  await expect(findEncryption(store, specOf({ encrypt: true }))).rejects.toThrow('must be encrypted');
});

test('the keys of a recipients file are recorded for hosts that do not have the file', async () => {
  await using repository = await createRepository(OURS);
  const { store } = repository;
  await repository.record({});
  const owner = specOf({ encryption: { recipientsFile: '/on/another/host' } });
  await recordSpec(store, owner, { ...SAVING, recipients: await readRecipients({ recipients: [OURS, OTHER] }) });
  // A task that uploads nothing does not know the keys, and leaves them alone.
  await recordSpec(store, { ...owner, timezone: 'Asia/Tokyo' }, SAVING);
  expect(await findEncryption(store, specOf())).toEqual({ recipients: [OURS, OTHER] });
  await recordSpec(store, specOf({ encryption: { recipientsFile: '/other/keys' } }), SAVING);
  await expect(findEncryption(store, specOf())).rejects.toThrow('does not have their recipients file /other/keys');
});

test.for<[string, string[], string[], boolean]>([
  ['all keys of the newest backup', [OURS], [OURS, OTHER], true],
  ['other keys', [OURS], [OTHER], false],
  ['only some of its keys', [`${OURS},${OTHER}`], [OURS], false],
  ['keys that no backup uses', ['plain'], [OURS], false],
  ['keys before the first backup', [], [OURS], false],
])('a recipients file that 0.11 recorded has %s', async ([, fulls, recipients, isUsed]) => {
  await using repository = await createRepository(...fulls);
  const recipientsFile = repository.dir.file('recipients.txt');
  await repository.record({ spec: specOf({ encryption: { recipientsFile } }) });
  writeFileSync(recipientsFile, recipients.join('\n'));
  const found = await findEncryption(repository.store, specOf()).catch((error: unknown) => error);
  expect(found).toMatchObject(isUsed ? { recipients } : UNKNOWN);
});

test.for([recordSpec, settleRetention])(
  'saving settings without keys never declares backups unencrypted',
  async (save) => {
    await using repository = await createRepository(OURS);
    const { store } = repository;
    await repository.record({ spec: specOf(to(OURS)) });
    await save(store, specOf({ timezone: 'Asia/Tokyo' }), SAVING);
    const record = await readClusterRecord(store, 'test');
    expect(record?.spec).toMatchObject({ timezone: 'Asia/Tokyo', ...to(OURS) });
    expect(record?.weakened).toBeUndefined();

    await repository.record({});
    await save(store, specOf(), SAVING).catch(() => undefined);
    expect((await readClusterRecord(store, 'test'))?.spec).toBeUndefined();
  },
);
