import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalStore, readInventory } from '@etcd-ops/core';
import { etcdVersions, missingServers, skipFor, startEtcd, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runCli, startCli } from '../fixture/index.ts';
import { untilStored } from '../restore/busy-load.ts';
import { judgeRestored, type LostCluster } from '../restore/judge-restored.ts';
import type { RecordedRelease } from './record-release.ts';

const FIXTURES = join(import.meta.dirname, 'fixtures');
/** Less than the 16 MB that changed. */
const QUOTA_BYTES = 8_000_000;
const version = etcdVersions().at(0);

describe.for(readdirSync(FIXTURES))('what the release of %s left', skipFor(missingServers()), (archive) => {
  let scratch: TempDir;
  let recorded: RecordedRelease;
  let repository: string[];
  let lost: LostCluster;

  beforeAll(() => {
    scratch = tempDir();
    execFileSync('tar', ['--no-same-owner', '-xzf', join(FIXTURES, archive), '-C', scratch.path]);
    recorded = JSON.parse(readFileSync(scratch.file('recorded.json'), 'utf8')) as RecordedRelease;
    repository = ['--bucket', scratch.file('backups'), '--cluster-name', recorded.cluster];
    lost = { bucket: scratch.file('backups'), cluster: recorded.cluster, version: version!, quotaBytes: QUOTA_BYTES };
  });
  afterAll(() => scratch?.remove());

  async function succeed(...args: string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await runCli(args);
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout;
  }

  test('is restored small, equal and writable, and the dropped history is named', async () => {
    const at = recorded.stored.at(-1)!;
    const judged = await judgeRestored(lost, at);
    expect(judged.databaseBytes).toBeLessThan(4_100_000);
    expect(judged.warnings).toEqual([expect.stringContaining(`before revision ${judged.compactRevision} is left out`)]);
  });

  test('is continued by the daemon in the same timeline, from the same state directory', async () => {
    const { cluster, initialCluster, token, last } = recorded;
    const dataDir = scratch.file('data');
    const identity = ['--name=m1', `--initial-cluster=${initialCluster}`, `--initial-cluster-token=${token}`];
    await succeed('restore', '--from-file', scratch.file('last.db'), '--data-dir', dataDir, ...identity);
    await using etcd = await startEtcd({ version: version!, dataDir });
    await using daemon = startCli([
      'snapshot',
      ...repository,
      `--state-dir=${scratch.file('state')}`,
      `--endpoints=${etcd.endpoint}`,
      '--delta-snapshot-period=200ms',
    ]);
    await etcd.etcdctl('put', 'after', 'the upgrade');
    await untilStored(scratch.file('backups'), cluster, last.revision + 1).catch((cause: unknown) => {
      throw new Error(daemon.errors(), { cause });
    });
    daemon.child.kill('SIGTERM');
    expect((await daemon.result).exitCode).toBe(0);
    expect((await readInventory(new LocalStore(scratch.file('backups')), cluster)).timelines).toHaveLength(1);
    await judgeRestored(lost, last);
    await succeed('verify', ...repository);
  });
});
