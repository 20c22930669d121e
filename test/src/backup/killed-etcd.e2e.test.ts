import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { distinctEtcdVersions, missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';

const reason = missingServers();

test.for(reason === undefined ? [] : [reason])('the tests of each version of etcd', (why, context) =>
  context.skip(why),
);

/** etcd acknowledges a write when it is in the log, and writes its database later: with these flags only at a regular shutdown. */
const LATE_DATABASE = ['--backend-batch-interval=1h', '--backend-batch-limit=100000000'];

test.each(reason === undefined ? distinctEtcdVersions() : [])(
  'writes that exist only in the log of a killed etcd %s are restored, shown, or reported as missing',
  async (version) => {
    await using scratch = tempDir();
    await using etcd = await startEtcd({ version, extraFlags: LATE_DATABASE });
    for (const value of ['one', 'two', 'last']) await etcd.etcdctl('put', 'key', value);
    await etcd.kill();
    const database = join(etcd.dataDir, 'member', 'snap', 'db');
    const restored = scratch.file('restored');
    const fromFile = [
      'restore',
      '--from-file',
      database,
      '--skip-hash-check',
      '--data-dir',
      restored,
      '-o',
      'json',
      '--from-version',
      version,
    ];
    const report = await runCli([...fromFile, '--name', 'm1', '--initial-cluster', 'm1=http://127.0.0.1:2380']);
    expect(report.exitCode, report.stderr).toBe(0);
    expect(JSON.parse(report.stdout)).toMatchObject({ revision: 4, rowsAppended: 3 });
    await using again = await startEtcd({ version, dataDir: restored });
    expect(await again.etcdctl('get', 'key', '--print-value-only')).toBe('last\n');

    const ensured = await runCli([
      'ensure',
      '--check',
      '--data-dir',
      etcd.dataDir,
      '--bucket',
      scratch.path,
      '-o',
      'json',
    ]);
    expect(JSON.parse(ensured.stdout)).toMatchObject({ action: 'left', found: { revision: 4, databaseRevision: 1 } });

    const copied = scratch.file('db');
    copyFileSync(database, copied);
    const alone = await runCli(['restore', '--from-file', copied, '--skip-hash-check', '--plan', '-o', 'json']);
    expect(JSON.parse(alone.stdout)).toMatchObject({
      revision: 1,
      warnings: expect.arrayContaining([
        expect.stringMatching(/^No write-ahead log was found beside the database file\. .* are missing here/),
      ]),
    });
  },
);
