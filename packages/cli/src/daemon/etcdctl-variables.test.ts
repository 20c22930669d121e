import { clusterRecordKey, encodeClusterRecord, LocalStore } from '@etcd-ops/core';
import { tempDir, type TempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import { readCommandLine } from '../command-line/command-line.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { withEtcdctlVariables } from './etcdctl-variables.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';

const TLS = { ETCDCTL_CACERT: '/pki/ca.crt', ETCDCTL_CERT: '/pki/a.crt', ETCDCTL_KEY: '/pki/a.key' };

async function reached(
  dir: TempDir,
  environment: Record<string, string>,
  flags: string[] = [],
): Promise<{ options: Partial<EtcdOptions>; told: string[] }> {
  const line = await readCommandLine(snapshotCommand, ['--bucket', dir.path, '--cluster-name', 'prod', ...flags], {});
  if (line.kind === 'help') throw new Error('help was asked for');
  const told: string[] = [];
  const given = line.options as unknown as EtcdOptions & RepositoryOptions;
  const options = await withEtcdctlVariables(given, { environment, tell: (text) => told.push(text) });
  return { options, told };
}

/** Writes the record that a backup stores next to the full snapshots. */
async function recorded(dir: TempDir, endpoints: string[], more: object = {}): Promise<void> {
  const createdAt = '2026-12-01T00:00:00.000Z';
  const spec = { version: 1, name: 'prod', endpoints, store: { provider: 'Local', bucket: dir.path }, ...more };
  const record = {
    version: 1,
    kind: 'cluster',
    cluster: 'prod',
    clusterId: 'ab',
    createdAt,
    spec,
    specAt: createdAt,
  } as const;
  await new LocalStore(dir.path).put(clusterRecordKey('prod'), encodeClusterRecord(record));
}

test('the variables apply only without other connection settings, and are reported', async () => {
  await using dir = tempDir();
  const environment = { ...TLS, ETCDCTL_ENDPOINTS: 'https://a:2379/;https://b:2379', ETCDCTL_USER: 'root:pw' };
  const { options, told } = await reached(dir, environment);
  expect(options).toMatchObject({
    endpoints: ['https://a:2379', 'https://b:2379'],
    cacert: '/pki/ca.crt',
    key: '/pki/a.key',
    etcdUsername: 'root:pw',
  });
  expect(told).toEqual([
    'Connecting to etcd with the environment variables ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY, ETCDCTL_USER',
  ]);
  const own = await reached(dir, environment, ['--endpoints', 'c:1', '--cacert', 'own.crt', '--etcd-username', 'x:y']);
  expect(own.options).toMatchObject({ endpoints: ['c:1'], cacert: 'own.crt', etcdUsername: 'x:y' });
  expect(await reached(dir, {})).toMatchObject({ told: [] });
});

test('a repository keeps its cluster', async () => {
  await using dir = tempDir();
  await recorded(dir, ['127.0.0.1:2379']);
  const other = await reached(dir, { ...TLS, ETCDCTL_ENDPOINTS: 'https://other:2379' });
  expect(other.options).not.toHaveProperty('endpoints');
  expect(other.options).not.toHaveProperty('cacert');
  expect(other.told.join()).toMatch(
    /^Not used: ETCDCTL_ENDPOINTS, .*contains backups of the cluster at 127\.0\.0\.1:2379/,
  );
  // The same cluster, which was reached without TLS until now: certificates would switch its endpoint to TLS.
  const same = await reached(dir, { ...TLS, ETCDCTL_ENDPOINTS: 'http://127.0.0.1:2379/' });
  expect(same.options).toMatchObject({ endpoints: ['http://127.0.0.1:2379'] });
  expect(same.options).not.toHaveProperty('cacert');
  await recorded(dir, ['https://third:2379']);
  await expect(reached(dir, { ETCDCTL_ENDPOINTS: 'https://other:2379' })).rejects.toThrow(
    /names another cluster, but .* backups of the cluster at third:2379/,
  );
  await recorded(dir, ['https://other:2379'], { tls: { caFile: '/pki/ca.crt' } });
  expect((await reached(dir, { ...TLS, ETCDCTL_ENDPOINTS: 'other:2379' })).options).toMatchObject({
    endpoints: ['other:2379'],
    cacert: '/pki/ca.crt',
  });
});

test('variables that name the default endpoint need no store: a daemon starts while it is unreachable', async () => {
  await using dir = tempDir();
  const away = [
    '--bucket',
    'backups',
    '--storage-provider',
    'S3',
    '--store-credentials-file',
    dir.file('missing.json'),
  ];
  const { options, told } = await reached(dir, { ETCDCTL_ENDPOINTS: 'http://127.0.0.1:2379' }, away);
  expect(options).toMatchObject({ endpoints: ['http://127.0.0.1:2379'] });
  expect(told).toEqual([]);
  await expect(reached(dir, { ETCDCTL_ENDPOINTS: 'http://other:2379' }, away)).rejects.toThrow(/missing\.json/);
});

test('an invalid variable is named', async () => {
  await using dir = tempDir();
  await expect(reached(dir, { ETCDCTL_ENDPOINTS: 'unix:///run/etcd' })).rejects.toThrow(/ETCDCTL_ENDPOINTS is /);
});
