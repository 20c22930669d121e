import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  missingServers,
  OssServer,
  skipFor,
  startEtcd,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, expectFailure, runCli, type CliResult } from '../fixture/index.ts';
import { readOnlyActions } from './read-only-actions.ts';

const BUCKET = 'etcd-backups';
const POLICY = join(import.meta.dirname, '..', '..', '..', 'deploy', 'buckets', 'oss-daemon-policy.json');
/** Operations whose action in a RAM policy has another name. Source: OSS User Guide, "Authorization syntax and elements". */
const ACTIONS: Readonly<Record<string, string>> = {
  ListObjectsV2: 'ListObjects',
  HeadObject: 'GetObject',
  DeleteMultipleObjects: 'DeleteObject',
  InitiateMultipartUpload: 'PutObject',
  UploadPart: 'PutObject',
  CompleteMultipartUpload: 'PutObject',
};

type Policy = { Effect: string; Action: string[] }[];
const DAEMON = (JSON.parse(readFileSync(POLICY, 'utf8')) as { Statement: Policy }).Statement;

function isAllowed(
  { operation, query }: { operation: string; query: ReadonlyMap<string, unknown> },
  policy = DAEMON,
): boolean {
  const plain = ACTIONS[operation] ?? operation;
  const action = `oss:${plain}${query.has('versionId') && plain.endsWith('Object') ? 'Version' : ''}`;
  const effects = policy
    .filter(({ Action }) =>
      Action.some((name) => (name.endsWith('*') ? action.startsWith(name.slice(0, -1)) : action === name)),
    )
    .map(({ Effect }) => Effect);
  return effects.includes('Allow') && !effects.includes('Deny');
}

/** Follows docs/operations/locked-buckets.md. The mock server rejects every request that the policy does not allow. */
describe('a versioned bucket in the imitation of OSS', skipFor(missingServers()), () => {
  let scratch: TempDir;
  let server: OssServer;
  let etcd: TestEtcd;
  let policy = DAEMON;
  const refused: string[] = [];

  const run = async (...args: string[]): Promise<CliResult> => {
    const storeFlags = ['--storage-provider', 'OSS', '--bucket', BUCKET, '--cluster-name', 'prod'];
    return await runCli([...args, ...storeFlags, '--store-credentials-dir', 'key'], { cwd: scratch.path });
  };
  const succeeds = async (...args: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await run(...args);
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout;
  };

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    const account = { accessKeyId: 'LTAI0123456789', accessKeySecret: 'the-secret-of-the-daemon' };
    server = owned.use(await OssServer.start({ accounts: [account], buckets: [BUCKET] }));
    etcd = owned.use(await startEtcd());
    Object.assign(server.bucket(BUCKET), { versioning: 'Enabled', objectWorm: { days: 30 }, pageVersionsMax: 5 });
    server.faults.add({
      matches: (request) => !isAllowed(request, policy) && refused.push(request.operation) > 0,
      times: Infinity,
      effect: { kind: 'refuse', status: 403, code: 'AccessDenied' },
    });
    mkdirSync(scratch.file('key'));
    const files = {
      accessKeyID: account.accessKeyId,
      accessKeySecret: account.accessKeySecret,
      storageEndpoint: server.endpoint,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(scratch.file('key', name), text);
  });

  test('the policies allow all that backups and their rescue need, and no removal of a version', async () => {
    await etcd.etcdctl('put', 'precious', 'value');
    await succeeds('snapshot', '--once', '--endpoints', etcd.endpoint, '--state-dir', 'state');
    expect(await succeeds('protect', '--until', '40d', '--yes')).toMatch(/^Locks extended for revision 2/);

    // OSS reports times in whole seconds, so no point in time can select a backup that is deleted in the second of its upload.
    const storedMs = Date.now();
    await eventually(() => Date.now() > storedMs + 1000);
    const bucket = server.bucket(BUCKET);
    for (const key of bucket.keys()) bucket.remove(key, Date.now());
    expect(refused).toEqual([]);
    policy = [{ Effect: 'Allow', Action: readOnlyActions('oss') }];
    const lost = await run('ensure', '--allow-new', '--data-dir', 'data');
    expectFailure(lost, { code: 'NO_BACKUP', exitCode: 6, says: /last intact at/ });
    const asOf = ['--store-as-of', /--store-as-of (\S+Z)/.exec(lost.stderr)![1]!];
    expect(await succeeds('get', 'precious', '--cache-dir', 'cache', ...asOf)).toBe('precious\nvalue\n');
    await succeeds('restore', '--data-dir', 'rescued', ...asOf);
    // The commands also ask for the bucket's settings, but do not need them.
    expect(refused.splice(0).filter((operation) => !operation.startsWith('GetBucket'))).toEqual([]);
    policy = DAEMON;

    const itself = ['--to-storage-provider', 'OSS', '--to-bucket', BUCKET, '--to-store-credentials-dir', 'key'];
    await succeeds('copy', ...asOf, ...itself);
    expect(await succeeds('check', '--no-etcd')).toMatch(/OK +outside changes/);

    expect(refused).toEqual([]);
    expect(isAllowed({ operation: 'DeleteObject', query: new Map([['versionId', '1']]) })).toBe(false);
    expect(isAllowed({ operation: 'PutBucketVersioning', query: new Map() })).toBe(false);
  });

  test('where the versions may not be listed, a restore warns, and a hidden repository is not taken for a new one', async () => {
    server.faults.add({
      operation: 'ListObjectVersions',
      times: Infinity,
      effect: { kind: 'refuse', status: 403, code: 'AccessDenied' },
    });
    const { warnings } = JSON.parse(await succeeds('restore', '--data-dir', 'unsure', '-o', 'json')) as {
      warnings: string[];
    };
    expect(warnings).toContainEqual(expect.stringContaining('could not be listed (STORE_DENIED)'));
    const bucket = server.bucket(BUCKET);
    for (const key of bucket.keys()) bucket.remove(key, Date.now());
    const expected = { code: 'STORE_DENIED', exitCode: 9, says: /may be hidden in the bucket's old object versions/ };
    expectFailure(await run('ensure', '--allow-new', '--data-dir', 'data'), expected);
  });
});
