import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import {
  distinctEtcdVersions,
  missingBinary,
  programMain,
  startEtcd,
  tempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';

const MAIN = programMain();
const execute = promisify(execFile);
/** A key pair for this test only. */
const IDENTITY = 'AGE-SECRET-KEY-1SW7C7HYVELFGJEAFVT4MY24KY9A3XW8H335CACSF4W5WK3K6502QZ0KWRN';
const RECIPIENT = 'age1dkz87g2keu3rt4lnx2aga9yjsh7dj7vzqyzczvu074a790d49d5se3pvla';

async function run(...args: string[]): Promise<string> {
  return (await execute(process.execPath, [MAIN, ...args], { maxBuffer: 2 ** 27 })).stdout;
}

async function json(...args: string[]): Promise<Record<string, unknown>> {
  return JSON.parse(await run(...args, '-o', 'json')) as Record<string, unknown>;
}

async function etcdOrSkip(skip: (reason: string) => void): Promise<TestEtcd | undefined> {
  const version = distinctEtcdVersions().at(-1);
  if (version !== undefined) return await startEtcd({ version });
  skip(missingBinary('etcd'));
  return undefined;
}

test('encrypted repositories, those of other tools and data directories give the same answers', async (ctx) => {
  await using dir = tempDir();
  await using etcd = await etcdOrSkip(ctx.skip);
  if (etcd === undefined) return;
  const identity = dir.file('identity.txt');
  await writeFile(identity, `${IDENTITY}\n`, { mode: 0o600 });
  await etcd.etcdctl('put', '/app/a', 'one');
  await etcd.etcdctl('put', '/app/b', 'two');
  const own = ['--bucket', dir.file('own'), '--cluster-name', 'prod'];
  const backup = ['snapshot', '--once', '--endpoints', etcd.endpoint, ...own, '--encryption-recipients', RECIPIENT];
  await run(...backup);
  await etcd.etcdctl('put', '/app/a', 'three');
  await etcd.etcdctl('del', '/app/b');
  await run(...backup);
  for (const layout of ['seed', 'gardener']) {
    await run('export', '--layout', layout, '--to-dir', dir.file(layout), ...own, '--identity-file', identity);
  }
  // Nothing has captured this revision yet.
  await etcd.etcdctl('put', '/other', 'late');
  const live = ['--live', '--endpoints', etcd.endpoint, ...own, '--identity-file', identity];
  expect(await json('history', '--prefix', '/', ...live)).toMatchObject({
    history: [{ revision: 2 }, { revision: 3 }, { revision: 4 }, { revision: 5 }, { revision: 6, key: '/other' }],
  });
  const dataDir = etcd.dataDir;
  await etcd.stop();
  const sources = {
    encrypted: [...own, '--identity-file', identity],
    seed: ['--bucket', dir.file('seed'), '--cluster-name', 'prod'],
    gardener: ['--bucket', dir.file('gardener'), '--cluster-name', 'prod'],
    dataDir: ['--data-dir', dataDir],
  };
  const cache = ['--cache-dir', dir.file('cache')];
  for (const [name, source] of Object.entries(sources)) {
    const { kvs } = await json('get', '--prefix', '/app/', ...source, ...cache);
    expect(kvs, name).toMatchObject([{ mod_revision: 4, value: Buffer.from('three').toString('base64') }]);
    const { history } = await json('history', '/app/b', ...source);
    expect(history, name).toMatchObject([
      { revision: 3, change: 'put' },
      { revision: 5, change: 'delete' },
    ]);
  }
  expect(await json('usage', '--revision', '4@1', '--since', '2@1', ...sources.encrypted, ...cache)).toMatchObject({
    revision: 4,
    timeline: 1,
    since: 2,
    total: { keys: 2, keysBefore: 1 },
  });
  const { changes } = await json('diff', '3', 'latest', ...sources.gardener, ...cache);
  expect(changes).toMatchObject([{ change: 'changed' }, { change: 'deleted' }]);
  await expect(run('get', '/app/a', ...own, '--cache-dir', dir.file('other'))).rejects.toThrow('IDENTITY_MISSING');
});
