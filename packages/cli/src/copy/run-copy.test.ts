import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createPin, Identities } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { mergeCommand } from '../merge/merge-command.ts';
import { verifyCommand } from '../verify/verify-command.ts';
import { forkedBackups, keysIn, restorableIn, type ForkedBackups } from '../command-line/testing/forked-backups.ts';
import { tryCommand, typeCommand } from '../command-line/testing/type-command.ts';
import { copyCommand } from './copy-command.ts';
import { restoreCommand } from './restore-command.ts';

let backups: ForkedBackups;
beforeAll(async () => {
  backups = await forkedBackups();
  const pinning = { cluster: 'test', reason: 'test', nowMs: Date.now() };
  await createPin(backups.repository.store, { ...pinning, target: { kind: 'latest' } });
});
afterAll(() => backups[Symbol.asyncDispose]());

async function copy({ scratch, flags }: ForkedBackups, ...line: string[]) {
  const bucket = scratch.file(randomUUID());
  mkdirSync(bucket);
  const { error } = await tryCommand(copyCommand, ...line, '--to-bucket', bucket, ...flags);
  const target = new TestRepository(bucket);
  return {
    error,
    restorable: await restorableIn(target),
    pins: (await target.inventory()).retention?.pins.length ?? 0,
  };
}

test.for([
  ['--parallel 2', '2-32@1 22-26@2', 1],
  ['--dry-run', '', 0],
  ['--newest', '22-26@2', 0],
  ['--since 2026-01-01T21:00:00Z', '12-32@1 22-26@2', 0],
  ['--kept-only --keep-daily 3 --timezone Asia/Shanghai', '12-32@1 22-26@2', 1],
  ['--kept-only --max-backups 1 --pins=false', '22-26@2', 0],
] as const)('copy %s gives the target "%s" and %i pins', async ([line, restorable, pins]) => {
  expect(await copy(backups, ...line.split(' '))).toEqual({ restorable, pins });
});

test('copy --snapshot takes the chain of that full', async () => {
  const { key } = (await backups.repository.inventory()).timelines[0]!.fulls[2]!;
  expect(await copy(backups, '--snapshot', key)).toEqual({ restorable: '22-32@1', pins: 0 });
});

test('a copy that leaves a damaged object behind fails', async () => {
  await using damaged = await forkedBackups();
  const { key, bytes } = (await damaged.repository.inventory()).timelines[1]!.deltas[1]!;
  await damaged.repository.store.put(key, Buffer.alloc(bytes));
  expect(await copy(damaged, '--newest')).toMatchObject({ error: { code: 'OBJECT_DAMAGED' }, restorable: '22-24@2' });
});

test('an object that differs in the target stays there, and fails the command after the rest is copied', async () => {
  const target = new TestRepository(backups.scratch.file('differing'));
  const { key } = (await backups.repository.inventory()).timelines[1]!.deltas.at(-1)!;
  await target.store.put(key, Buffer.from('cut'));
  const { error } = await tryCommand(copyCommand, '--to-bucket', backups.scratch.file('differing'), ...backups.flags);
  expect(error).toMatchObject({ code: 'STORE_EXISTS', facts: { key } });
  expect(String(await target.store.get(key))).toBe('cut');
  expect(await restorableIn(target)).toContain('2-32@1');
});

test.for(['sound', 'cut short', 'found damaged'])(
  'an encrypted delta is copied without its key only if it is sound: %s',
  async (state) => {
    await using own = await forkedBackups();
    const { repository, scratch } = own;
    const identities = await Identities.generate();
    writeFileSync(scratch.file('key'), identities.keyFileText(), { mode: 0o600 });
    const flags = [...own.flags, '--temp-dir', scratch.path, '--identity-file', scratch.file('key')];
    await typeCommand(mergeCommand, '--encryption-recipients', identities.recipients.join(), ...flags);
    const key = (await keysIn(repository)).findLast((one) => /\/delta\/.*\.age$/.test(one))!;
    const body = await repository.store.get(key);
    if (state === 'cut short') await repository.store.put(key, body.subarray(0, -5));
    if (state === 'found damaged') {
      await repository.store.put(key, body.fill(0, body.length - 16));
      await tryCommand(verifyCommand, '--prove', '--newest', '--record', ...flags);
    }
    mkdirSync(scratch.file('copy'));
    await tryCommand(copyCommand, '--to-bucket', scratch.file('copy'), ...own.flags);
    const target = new TestRepository(scratch.file('copy'));
    expect((await keysIn(target)).includes(key)).toBe(state === 'sound');
    expect(await restorableIn(target)).toBe('2-32@1 22-26@2');
  },
);

test('the report ends with the command that restores from the copy, unless nothing is there', async () => {
  const bucket = backups.scratch.file('way-back');
  mkdirSync(bucket);
  const line = ['--to-bucket', bucket, ...backups.flags];
  expect(await typeCommand(copyCommand, '--dry-run', ...line)).not.toContain('restore');
  expect(await typeCommand(copyCommand, ...line)).toContain(
    `etcd-ops restore --config /dev/null --bucket ${bucket} --cluster-name test`,
  );
});

test("that command has the target's connection, and shuts out the variables of the source", () => {
  const target = {
    provider: 'S3',
    bucket: 'second',
    prefix: 'etcd',
    endpoint: 'https://far',
    credentials: { file: '/far key' },
  } as const;
  expect(
    restoreCommand(target, { clusterName: 'prod', identityFile: ['/key'] }, { ETCD_OPS_STORE_PROFILE: 'near' }),
  ).toBe(
    'env -u ETCD_OPS_STORE_PROFILE etcd-ops restore --config /dev/null --bucket s3://second/etcd --cluster-name prod ' +
      "--store-endpoint https://far --store-credentials-file '/far key' --identity-file /key --to-file restored.db",
  );
});
