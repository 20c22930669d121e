import { cpSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { clusterRecordKey, encodeClusterRecord, readClusterRecord, standingRetentions } from '@etcd-ops/core';
import { recordSpec } from '@etcd-ops/service-kit';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { forkedBackups, type ForkedBackups } from '../command-line/testing/forked-backups.ts';
import { tryCommand, typeCommand } from '../command-line/testing/type-command.ts';
import { gcCommand } from './gc-command.ts';
import { listCommand } from '../list/list-command.ts';
import { listSchema } from '../list/list-document.ts';

let backups: ForkedBackups;
beforeEach(async ({ signal }) => {
  backups = await forkedBackups();
  const { store } = backups.repository;
  const facts = { cluster: 'test', clusterId: '1', createdAt: new Date(0).toISOString() };
  await store.put(clusterRecordKey('test'), encodeClusterRecord({ version: 1, kind: 'cluster', ...facts }));
  const location = {
    endpoints: ['etcd.invalid:2379'],
    store: { provider: 'Local', bucket: backups.scratch.file('backups') },
  };
  for (const [fleet, keepLast] of [
    ['lost', 9],
    ['rebuilt', 1],
  ] as const) {
    const spec = clusterSpecSchema.parse({ version: 1, name: 'test', ...location, retention: { keepLast } });
    await recordSpec(store, spec, { atMs: Date.now(), source: { fleet, sequence: 1 }, signal });
  }
});
afterEach(() => backups[Symbol.asyncDispose]());

test.for([
  ['confirm', 9],
  ['confirm --yes', 1],
  ['confirm --yes --destination far', 9],
  ['plan --keep-last 1', 9],
  ['apply --yes', 9],
  ['apply --yes --keep-last 2', 9],
  ['apply --yes --keep-last 1', 1],
] as const)('after gc %s, list shows that %i fulls are kept', async ([line, keepLast]) => {
  const { error } = await tryCommand(gcCommand, ...line.split(' '), ...backups.flags);
  expect(error !== undefined).toBe(line === 'confirm');
  const { store, retention } = listSchema.parse(JSON.parse(await typeCommand(listCommand, '--all', ...backups.flags)));
  expect(store).toContain(backups.scratch.file('backups'));
  expect(retention).toMatchObject({ keepLast });
  expect('pendingSince' in retention!).toBe(keepLast === 9);
});

test.for([
  ['confirm --yes', []],
  ['confirm --yes --destination far', ['first', 'near']],
  ['apply --yes --keep-last 1', ['near', 'far']],
  ['apply --yes --keep-last 1 --destination far', ['first', 'near']],
] as const)('after gc %s, the stores %j still hold their retention', async ([line, expected], { signal }) => {
  const {
    repository: { store },
    scratch,
  } = backups;
  const spec = clusterSpecSchema.parse((await readClusterRecord(store, 'test'))!.spec);
  for (const keepLast of [9, 1]) {
    const destinations = ['near', 'far'].map((name) => ({
      name,
      store: { provider: 'Local', bucket: scratch.file(name) },
      retention: { keepLast },
    }));
    await recordSpec(store, clusterSpecSchema.parse({ ...spec, destinations }), { atMs: Date.now(), signal });
  }
  cpSync(scratch.file('backups'), scratch.file('far'), { recursive: true });
  await typeCommand(gcCommand, ...line.split(' '), ...backups.flags);
  const pending = standingRetentions((await readClusterRecord(store, 'test'))!);
  expect(pending.map(({ destination = 'first' }) => destination)).toEqual(expected);
});
