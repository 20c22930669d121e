import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  encodeClusterRecord,
  EtcdOpsError,
  openStore,
  readClusterRecord,
  standingRetentions,
} from '@etcd-ops/core';
import { recordSpec } from '@etcd-ops/service-kit';
import { addActiveWriter } from '@etcd-ops/service-kit/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { readCall } from '../call/read-call.ts';
import { bareHost } from '../command-line/testing/bare-host.ts';
import { forkedBackups, keysIn, restorableIn, type ForkedBackups } from '../command-line/testing/forked-backups.ts';
import { tryCommand, typeCommand, withOptions } from '../command-line/testing/type-command.ts';
import { chooseRetention } from './choose-retention.ts';
import { gcCommand } from './gc-command.ts';
import { gcPlanSchema } from './retention-documents.ts';

const { signal } = new AbortController();
const NOW = ['--garbage-collection-grace', '0', '--yes'];
let backups: ForkedBackups;
beforeEach(async () => void (backups = await forkedBackups()));
afterEach(() => backups[Symbol.asyncDispose]());

const folder = (name: string) => ({ provider: 'Local', bucket: backups.scratch.file(name) });
const specOf = (fields: object) =>
  clusterSpecSchema.parse({
    version: 1,
    name: 'test',
    endpoints: ['etcd.invalid:1'],
    store: folder('backups'),
    ...fields,
  });

async function optionsOf() {
  const call = await readCall(gcCommand, ['plan', ...backups.flags], bareHost(backups.scratch.path));
  if (call.kind === 'help') throw new Error('help was asked for');
  return call.options as Parameters<typeof chooseRetention>[1];
}

/** Records the first settings, and then the others as those of another host. */
async function record(first: object, ...later: object[]): Promise<void> {
  const { store } = backups.repository;
  const facts = { cluster: 'test', clusterId: '1', createdAt: new Date(0).toISOString(), spec: specOf(first) };
  await store.put(clusterRecordKey('test'), encodeClusterRecord({ version: 1, kind: 'cluster', ...facts }));
  for (const fields of later) await recordSpec(store, specOf(fields), { atMs: Date.now(), signal });
}

/** Runs `gc plan` with the options that the program derives from the origin of its settings. */
async function plan(line: string[], environment: Record<string, string> = {}) {
  const args = ['plan', ...backups.flags, ...line];
  const call = await readCall(gcCommand, args, bareHost(backups.scratch.path, environment));
  if (call.kind === 'help') throw new Error('help was asked for');
  return gcPlanSchema.parse(JSON.parse(await typeCommand(withOptions(gcCommand, call.options), ...args)));
}

test.for([
  [{ policy: 'KeepAlways' }, '2-32@1 22-26@2'],
  [{ maxBackups: 2 }, '22-32@1 22-26@2'],
] as const)('gc apply without rules follows the recorded %j, and says so', async ([retention, left]) => {
  await record({ retention: { ...retention, graceMs: 0 } });
  const printed = await typeCommand(gcCommand, 'apply', ...backups.flags, '-o', 'table', ...NOW);
  expect(printed).toContain('Using the retention policy that is recorded in the repository.');
  expect(await restorableIn(backups.repository)).toBe(left);
});

test.for(['missing', 'torn'])('gc apply without rules deletes nothing if the record is %s', async (state) => {
  if (state === 'torn') await backups.repository.store.put(clusterRecordKey('test'), Buffer.from('torn'));
  const before = await keysIn(backups.repository);
  const { error } = await tryCommand(gcCommand, 'apply', '--preset', 'none', ...backups.flags, ...NOW);
  expect(error).toMatchObject({ code: 'CONFIG_INVALID' });
  expect(await keysIn(backups.repository)).toEqual(before);
});

test('the recorded grace period applies unless one is given', async () => {
  await record({ retention: { keepLast: 2, graceMs: 5_000 } });
  expect((await plan([])).policy.graceMs).toBe(5_000);
  expect((await plan(['--garbage-collection-grace', '15m'])).policy.graceMs).toBe(900_000);
});

test('only flags apply a pending change, and not the settings that caused it', async () => {
  await record({ retention: { keepLast: 9 } }, { retention: { keepLast: 1 } });
  const file = backups.scratch.file('old.yaml');
  writeFileSync(file, 'keep-last: 1');
  const kept = { policySource: 'recorded', policy: { keepLast: 9 } };
  expect([await plan([]), await plan(['--config', file]), await plan([], { ETCD_OPS_KEEP_LAST: '1' })]).toMatchObject([
    kept,
    kept,
    kept,
  ]);
  expect(await plan(['--keep-last', '1'])).toMatchObject({ policySource: 'given', policy: { keepLast: 1 } });
  expect(await plan(['--preset', 'recommended'])).toMatchObject({ policySource: 'given', policy: { maxBackups: 7 } });
  expect(standingRetentions((await readClusterRecord(backups.repository.store, 'test'))!)).toHaveLength(1);
});

test('named settings replace the recorded policy, and found settings only add to it', async () => {
  await record({ retention: { keepLast: 9 } });
  expect(await plan([], { ETCD_OPS_KEEP_LAST: '1' })).toMatchObject({ policySource: 'given', policy: { keepLast: 1 } });
  const found = withOptions(gcCommand, { rulesFrom: 'found-settings', keepDaily: 2 });
  expect(JSON.parse(await typeCommand(found, 'plan', ...backups.flags))).toMatchObject({
    policySource: 'both',
    policy: { keepLast: 9, keepDaily: 2 },
  });
});

test('each store has its own recorded policy, and a copy that is not recorded has none', async () => {
  const keeping = (keepLast: number) => ({
    retention: { keepLast: 1 },
    destinations: [{ name: 'far', store: folder('far'), retention: { keepLast } }],
  });
  const copyTo = (name: string) => cpSync(folder('backups').bucket, folder(name).bucket, { recursive: true });
  const keptIn = async (name: string) => (await plan(['--bucket', folder(name).bucket])).policy.keepLast;
  await record(keeping(20));
  for (const name of ['far', 'archive']) copyTo(name);
  await record(keeping(30));
  await addActiveWriter(backups.repository.store, specOf({}), { writer: 'a'.repeat(16), clusterId: '1' });
  copyTo('mounted');
  expect([await keptIn('backups'), await keptIn('far'), await keptIn('mounted')]).toEqual([1, 20, 1]);
  expect((await plan(['--destination', 'far'])).policy.keepLast).toBe(30);
  await expect(keptIn('archive')).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
});

test('a destination follows its own record if the primary store has lost its record', async () => {
  await record({
    retention: { keepLast: 1 },
    destinations: [{ name: 'far', store: folder('far'), retention: { keepLast: 20 } }],
  });
  cpSync(folder('backups').bucket, folder('far').bucket, { recursive: true });
  rmSync(backups.scratch.file(`backups/${clusterRecordKey('test')}`));
  await using store = await openStore(specOf({ store: folder('far') }).store);
  const options = { ...(await optionsOf()), destination: 'far' };
  const chosen = await chooseRetention({ store, location: specOf({ store: folder('moved') }).store }, options);
  expect(chosen?.retention.keepLast).toBe(20);
});

test("the target of a copy never gets the policy of the source's own store", async () => {
  await record({
    retention: { keepLast: 1 },
    destinations: [{ name: 'far', store: folder('far'), retention: { keepLast: 20 } }],
  });
  const { store } = backups.repository;
  await addActiveWriter(store, specOf({}), { writer: 'a'.repeat(16), clusterId: '1' });
  const keptIn = async (name: string) => {
    const target = { store, location: specOf({ store: folder(name) }).store, isTarget: true };
    return (await chooseRetention(target, { ...(await optionsOf()), destination: 'far' }))?.retention.keepLast;
  };
  expect([await keptIn('far'), await keptIn('new')]).toEqual([20, undefined]);
});

test('settings do not apply while the store refuses to show the recorded policy', async () => {
  await record({ retention: { keepLast: 9 } });
  const { store } = backups.repository;
  vi.spyOn(store, 'get').mockRejectedValue(new EtcdOpsError('STORE_DENIED', { message: 'Denied' }));
  const options = { ...(await optionsOf()), keepLast: 1, rulesFrom: 'found-settings' } as const;
  await expect(chooseRetention({ store, location: specOf({}).store }, options)).rejects.toThrow('Denied');
});
