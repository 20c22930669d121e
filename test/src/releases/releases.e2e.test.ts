import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalStore, readInventory, restorableRanges } from '@etcd-ops/core';
import { etcdVersions, missingServers, skipFor, startEtcd, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys, Repository, runCliOk, startDaemon } from '../fixture/index.ts';
import { judgeRestored, type LostCluster } from '../restore/judge-restored.ts';
import type { RecordedRelease } from './record-release.ts';

const FIXTURES = join(import.meta.dirname, 'fixtures');
/** Less than the 16 MB that changed. */
const QUOTA_BYTES = 8_000_000;
const version = etcdVersions().at(0);
const archives = readdirSync(FIXTURES).filter((name) => name.endsWith('.tar.gz'));

describe.for(archives)('what the release of %s left', skipFor(missingServers()), (archive) => {
  let scratch: TempDir;
  let recorded: RecordedRelease;
  let repository: string[];
  let lost: LostCluster;

  beforeSuite((owned) => {
    scratch = owned.use(tempDir());
    execFileSync('tar', ['--no-same-owner', '-xzf', join(FIXTURES, archive), '-C', scratch.path]);
    recorded = JSON.parse(readFileSync(scratch.file('recorded.json'), 'utf8')) as RecordedRelease;
    repository = ['--bucket', scratch.file('backups'), '--cluster-name', recorded.cluster];
    lost = { bucket: scratch.file('backups'), cluster: recorded.cluster, version: version!, quotaBytes: QUOTA_BYTES };
  });

  test('is restored small, equal and writable, and the dropped history is named', async () => {
    const at = recorded.stored.at(-1)!;
    const judged = await judgeRestored(lost, at);
    // Since 0.3, backups record where the cluster had compacted, so a restore drops only what the cluster had dropped.
    const hasFacts = existsSync(scratch.file('backups', recorded.cluster, 't00000001', 'facts'));
    const leftOut = expect.stringContaining(`before revision ${judged.compactRevision} is left out`) as string;
    expect(judged.databaseBytes).toBeLessThan(hasFacts ? at.databaseBytes : 4_100_000);
    expect(judged.warnings).toEqual(hasFacts ? [] : [leftOut]);
  });

  test('is continued by the daemon in the same timeline, from the same state directory', async () => {
    const { cluster, initialCluster, token, last } = recorded;
    const dataDir = scratch.file('data');
    const identity = ['--name=m1', `--initial-cluster=${initialCluster}`, `--initial-cluster-token=${token}`];
    await runCliOk([
      'restore',
      '--no-bump',
      '--from-file',
      scratch.file('last.db'),
      '--data-dir',
      dataDir,
      ...identity,
    ]);
    await using etcd = await startEtcd({ version: version!, dataDir });
    // After this compaction, only the release's NATS data has the revisions that are in no delta.
    await new Keys(etcd).compact(last.revision);
    const stateDir = scratch.file('state');
    const flags = [...repository, `--state-dir=${stateDir}`, `--endpoints=${etcd.endpoint}`];
    await using daemon = await startDaemon(flags, { stateDir, cluster });
    await daemon.tasks.store(await new Keys(etcd).put('after', 'the upgrade'));
    expect(await new Repository(scratch.file('backups'), cluster).head()).toBe(last.revision + 1);
    expect((await daemon.stop()).exitCode).toBe(0);
    const inventory = await readInventory(new LocalStore(scratch.file('backups')), cluster);
    expect(inventory.timelines).toHaveLength(1);
    expect(restorableRanges(inventory)).toMatchObject([{ from: 1, to: last.revision + 1 }]);
    await judgeRestored(lost, last);
    await runCliOk(['verify', ...repository]);
  });
});
