import { mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import type { Command } from './define-command.ts';
import { copyCommand } from '../copy/copy-command.ts';
import { readCommandLine } from '../command-line/command-line.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import { parseLocation } from '@etcd-ops/texts/parse';
import { localize, UsageError, ValueError } from '@etcd-ops/texts';
import { exportCommand } from '../layouts/export-command.ts';

test.each([
  ['backups', undefined, { provider: 'Local', bucket: 'backups' }],
  ['s3://backups/prod/eu/', undefined, { provider: 'S3', bucket: 'backups', folder: 'prod/eu' }],
  ['S3://backups', 'S3', { provider: 'S3', bucket: 'backups' }],
  ['oss://backups/prod', undefined, { provider: 'OSS', bucket: 'backups', folder: 'prod' }],
  ['backups/prod', 'OSS', { provider: 'OSS', bucket: 'backups', folder: 'prod' }],
  ['file:///var/b', undefined, { provider: 'Local', bucket: '/var/b' }],
  ['~/b', undefined, { provider: 'Local', bucket: join(homedir(), 'b') }],
  ['./s3:/backups', undefined, { provider: 'Local', bucket: './s3:/backups' }],
  ['s3：//etcd-backups', undefined, { provider: 'S3', bucket: 'etcd-backups' }],
  ['ｇｓ：／／ｅｔｃｄ', undefined, { provider: 'GCS', bucket: 'etcd' }],
  ['oss：、、etcd、prod', undefined, { provider: 'OSS', bucket: 'etcd', folder: 'prod' }],
  ['s3//etcd', undefined, { provider: 'S3', bucket: 'etcd' }],
  ['s3;//etcd', undefined, { provider: 'S3', bucket: 'etcd' }],
  [
    'az://acme.blob.core.windows.net/etcd/a',
    undefined,
    { provider: 'ABS', account: 'acme', bucket: 'etcd', folder: 'a' },
  ],
  [
    'acme.blob.core.chinacloudapi.cn/etcd',
    'ABS',
    { provider: 'ABS', account: 'acme', endpoint: 'https://acme.blob.core.chinacloudapi.cn', bucket: 'etcd' },
  ],
  ['s3.example.com/etcd', 'S3', { provider: 'S3', bucket: 's3.example.com', folder: 'etcd' }],
  ['etcd.example.com/daily', undefined, { provider: 'Local', bucket: 'etcd.example.com/daily' }],
  ['备份：ｅｔｃｄ', undefined, { provider: 'Local', bucket: '备份：ｅｔｃｄ' }],
  ['./storage.googleapis.com/b', undefined, { provider: 'Local', bucket: './storage.googleapis.com/b' }],
  ['storage.googleapis.com/b', 'Local', { provider: 'Local', bucket: 'storage.googleapis.com/b' }],
  ['a:b', undefined, { provider: 'Local', bucket: 'a:b' }],
] as const)('%s with the provider %s', (text, provider, location) => {
  expect(parseLocation(text, provider)).toEqual(location);
});

test.each([
  ['s3://b', 'Local', /is a location of the provider S3, but the provider is set to Local/],
  ['s3:///b?x', undefined, /must not contain a query/],
  ['s3：//etcd', 'Local', /is a location of the provider S3/],
  ['az://acme.blob.core.windows.net', undefined, /write az:\/\/acme.blob.core.windows.net\/bucket/],
  ['acme.blob.core.windows.net/etcd', undefined, 'write az://acme.blob.core.windows.net/etcd.'],
  ['arn:aws:s3:::etcd-backups', undefined, 'write s3://etcd-backups.'],
  ['arn:aws:s3:::etcd-backups', 'S3', 'write s3://etcd-backups.'],
  ['etcd.s3.eu-west-1.amazonaws.com/prod', undefined, 'write s3://etcd/prod.'],
  ['s3:s3.amazonaws.com/etcd', undefined, 'write s3://etcd.'],
  ['https://storage.googleapis.com/etcd', undefined, 'write gs://etcd.'],
  ['etcd.oss-cn-hangzhou.aliyuncs.com', undefined, 'write oss://etcd.'],
  ['10.0.0.5:9000/etcd', undefined, /the address as the endpoint/],
  ['s3://minio:9000/etcd', undefined, /the address as the endpoint/],
  ['minio.example.com/etcd', undefined, /the address as the endpoint/],
  ['backup@nas:/srv/etcd', undefined, /a folder on another host/],
  ['s3://', undefined, /has no bucket name/],
  ['az://', undefined, /write az:\/\/bucket/],
  ['swift://b', undefined, /swift:\/\/ is not a supported store/],
  ['minio:b', undefined, /is S3-compatible: write s3:/],
  ['https://b.oss-cn-hangzhou.aliyuncs.com', undefined, /the address of a storage server/],
] as const)('%s with the provider %s is refused', (text, provider, reason) => {
  expect(() => parseLocation(text, provider)).toThrow(ValueError);
  expect(() => parseLocation(text, provider)).toThrow(reason);
});

async function optionsOf(command: Command, line: string[], environment = {}): Promise<Record<string, unknown>> {
  const read = await readCommandLine(command, line, environment);
  if (read.kind === 'help') throw new Error('help was asked for');
  return read.options;
}

async function remedyOf(command: Command, line: string[], environment = {}): Promise<string> {
  const error: unknown = await optionsOf(command, line, environment).catch((thrown: unknown) => thrown);
  if (!(error instanceof UsageError)) throw new Error('nothing was wrong');
  return error.problems
    .map(({ message, remedy }) => `${localize(message, 'en')} | ${localize(remedy!, 'en')}`)
    .join('\n');
}

describe('on the command line', () => {
  test('a URL sets provider and folder, separately for each store', async () => {
    const line = ['--bucket', 's3://here/a', '--to-bucket', 'oss://there/b'];
    expect(await optionsOf(copyCommand, line)).toMatchObject({
      storageProvider: 'S3',
      bucket: 'here',
      storeFolder: 'a',
      toStorageProvider: 'OSS',
      toBucket: 'there',
      toStoreFolder: 'b',
    });
  });

  test.each([
    [['etcd-backups', '--store-endpoint', 'http://10.0.0.9:9000'], 's3://etcd-backups'],
    [['etcd/prod', '--store-region', 'eu-west-1'], 's3://etcd/prod'],
    [['etcd', '--store-endpoint', 'oss-cn-hangzhou.aliyuncs.com'], 'oss://etcd'],
    [['nas:/export/etcd'], 'nas:/export/etcd'],
    [['backup@nas:etcd'], 'backup@nas:etcd'],
    [['etcd-backups'], undefined],
    [['./etcd', '--store-region', 'eu-west-1'], undefined],
    [['etcd', '--store-region', 'eu-west-1', '--storage-provider', 'Local'], undefined],
    [['./nas:/export'], undefined],
  ])('--bucket %j is a local folder that seems to mean %s', async (words, meant) => {
    const options: Record<string, unknown> = await optionsOf(snapshotCommand, ['--bucket', ...words]);
    expect([options['storageProvider'], options['storeMistakenFor']]).toEqual(['Local', meant]);
  });

  test('the host of an Azure account sets the account, and must not contradict it', async () => {
    const line = ['--bucket', 'az://acme.blob.core.windows.net/etcd'];
    expect(await optionsOf(snapshotCommand, line)).toMatchObject({ storeAccount: 'acme', bucket: 'etcd' });
    expect(await remedyOf(snapshotCommand, [...line, '--store-account', 'other'])).toContain('is set to other');
    const second = ['--bucket', 'az://etcd', '--to-bucket', 'az://acme.blob.core.windows.net/old'];
    expect(await remedyOf(exportCommand, second)).toContain('add --store-account acme');
  });

  test.each([
    'az://c/main?sv=1&sig=SECRET',
    'az：//c/main？sv=1&sig=SECRET',
    'https://acme.blob.core.windows.net/c?sv=1&sig=SECRET',
    'acme.blob.core.windows.net/c?sv=1&sig=SECRET',
    's3://id:SECRET/x@etcd',
    'DefaultEndpointsProtocol=https;AccountName=acme;AccountKey=SECRET',
  ])('%s is refused without repeating its secret', async (bucket) => {
    const said = await remedyOf(snapshotCommand, ['--bucket', bucket]);
    expect(said).toContain('must not contain a query');
    expect(said).not.toContain('SECRET');
  });

  test('a URL that contradicts the given provider is refused', async () => {
    expect(await remedyOf(snapshotCommand, ['--bucket', 's3://b', '--storage-provider', 'Local'])).toMatch(
      /--bucket is "s3:\/\/b", which is not valid \| .*the provider is set to Local/,
    );
  });
});

describe('a folder with backups whose name is a mistyped bucket', () => {
  const repository = (folder: string): void => void mkdirSync(join(folder, 'prod', 't00000001'), { recursive: true });

  test.each(['s3：//etcd', 'arn:aws:s3:::etcd', 'acme.blob.core.windows.net/etcd'])(
    'stays in use with a warning if it is named %s',
    async (written) => {
      await using dir = tempDir();
      repository(join(dir.path, written));
      expect(parseLocation(written, undefined, dir.path)).toMatchObject({
        provider: 'Local',
        bucket: written,
        mistakenFor: written,
      });
    },
  );
});
