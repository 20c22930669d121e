import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ForeignRepository } from '@etcd-ops/core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { importCommand } from './import-command.ts';
import { listCommand } from '../list/list-command.ts';
import { restoreCommand } from '../restore/restore-command.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { describeOther, type OtherLayout } from './other-layout.ts';

const GOLDEN = fileURLToPath(new URL('../../../core/src/formats/bolt/golden/etcd-3.4.23-snapshot.db', import.meta.url));
let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-ops-layouts-'));
});
afterAll(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

test('backups of an older version beside ours are listed, and named with the command that restores them', async () => {
  const storeFlags = ['--bucket', join(directory, 'beside'), '--cluster-name', 'etcd.bak'];
  await typeCommand(importCommand, '--from-files', GOLDEN, ...storeFlags);
  const own = JSON.parse(await typeCommand(listCommand, ...storeFlags, '-o', 'json')) as {
    restorable: { to: number }[];
  };
  const revision = String(own.restorable[0]!.to).padStart(8, '0');
  const old = join(directory, 'beside', 'etcd.bak', 'Backup-20240202');
  mkdirSync(old, { recursive: true });
  copyFileSync(GOLDEN, join(old, `Full-00000000-${revision}-1706877127`));

  const listed = JSON.parse(await typeCommand(listCommand, ...storeFlags, '-o', 'json')) as {
    otherLayout: OtherLayout;
  };
  expect(listed).toMatchObject({ layout: 'native', otherLayout: { layout: 'seed', fulls: 1, deltas: 0 } });
  const { command } = listed.otherLayout;
  expect(await typeCommand(listCommand, ...storeFlags)).toContain(command);
  await expect(
    typeCommand(restoreCommand, ...storeFlags, '--time', '2024-02-02T13:00:00Z', '--plan'),
  ).rejects.toMatchObject({
    code: 'TIME_NOT_RESTORABLE',
    remedy: expect.stringContaining(command),
  });
  const dataDir = join(directory, 'restored');
  const [, , ...flags] = command.replace('<directory>', dataDir).split(' ');
  await typeCommand(restoreCommand, ...flags);
  expect(existsSync(join(dataDir, 'member', 'snap', 'db'))).toBe(true);
});

test('a copied folder is restored, and called what it is: backups of another name', async () => {
  const store = join(directory, 'store');
  await typeCommand(importCommand, '--from-files', GOLDEN, '--bucket', store, '--cluster-name', 'prod');
  cpSync(join(store, 'prod'), join(directory, 'elsewhere', 'rescued'), { recursive: true });
  const storeFlags = ['--bucket', join(directory, 'elsewhere'), '--cluster-name', 'rescued'];
  const said = /^These are backups of prod: /;
  expect(await typeCommand(listCommand, ...storeFlags)).toMatch(said);
  const report = await typeCommand(
    restoreCommand,
    ...storeFlags,
    '--data-dir',
    join(directory, 'rescued'),
    '-o',
    'json',
  );
  expect(JSON.parse(report)).toMatchObject({ warnings: expect.arrayContaining([expect.stringMatching(said)]) });
});

test('the command for backups of another tool names the endpoint of their store', () => {
  const options = { storageProvider: 'S3', bucket: 'b', clusterName: 'prod', storeEndpoint: 'https://minio:9000' };
  const foreign = { layout: 'gardener', objects: [{ kind: 'full', createdSeconds: 1 }] };
  expect(describeOther(options as RepositoryOptions, foreign as unknown as ForeignRepository).command).toBe(
    'etcd-ops restore --layout gardener --storage-provider S3 --bucket b --cluster-name prod --store-endpoint https://minio:9000 --data-dir <directory>',
  );
});
