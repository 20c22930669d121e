import { undescribedPaths } from '@etcd-ops/docs';
import { skipFor, missingServers, startEtcd, tempDir, type TempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, expectFailure, Repository, runCli, startDaemon, type CliResult } from '../fixture/index.ts';
import { CommandProcess } from './command-process.ts';
import { positionOf, readState } from './mirrored-state.ts';

const CHINESE = { env: { LANG: 'zh_CN.UTF-8' } };
const reason = missingServers();

describe('requests to a mirror', skipFor(reason), () => {
  let scratch: TempDir;
  let source: TestEtcd;
  let target: TestEtcd;
  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    source = owned.use(await startEtcd());
    target = owned.use(await startEtcd());
  });

  /** Each test has a cluster name of its own, and mirrors the keys that begin with it. */
  const repository = (name: string): string[] => ['--bucket', scratch.file('bak'), '--cluster-name', name];
  const mirrorOf = (name: string, ...args: string[]): string[] => [
    ...['mirror', ...args, ...repository(name)],
    ...['--to-endpoints', target.endpoint, '--cache-dir', scratch.file('cache')],
  ];

  async function succeed(args: readonly string[]): Promise<CliResult> {
    const result = await runCli(args);
    expect(result.exitCode, result.stderr).toBe(0);
    return result;
  }

  async function statusAfter(name: string, ...args: string[]): Promise<unknown> {
    const status = JSON.parse((await succeed(mirrorOf(name, ...args, '-o', 'json'))).stdout) as unknown;
    expect(undescribedPaths('mirror', status)).toEqual([]);
    return status;
  }

  async function write(...words: string[]): Promise<number> {
    const answer = JSON.parse(await source.etcdctl(...words, '-w', 'json')) as { header: { revision: number } };
    return answer.header.revision;
  }

  const keysAt = async (name: string): Promise<string[]> => Object.keys(await readState(target, `${name}/`));
  const backUp = (name: string): Promise<CliResult> =>
    succeed(['snapshot', '--once', '--endpoints', source.endpoint, ...repository(name)]);
  const runOnce = (name: string): Promise<CliResult> =>
    succeed(mirrorOf(name, '--from-repository', '--prefix', `${name}/`));

  test.concurrent('with a delay, mistakes are stopped on their way, and the rest arrives at the promotion', async () => {
    const before = ['config/a', 'config/b', 'jobs/a', 'users/a'];
    for (const key of before) await write('put', `late/${key}`, '1');
    const backups = ['--endpoints', source.endpoint, '--delta-snapshot-period', '1s', ...repository('late')];
    const { stateDir } = new Repository(scratch.file('bak'), 'late');
    await using daemon = await startDaemon(backups, { stateDir, cluster: 'late' });
    await runOnce('late');
    await using mirror = new CommandProcess(mirrorOf('late', '--delay', '1h', '--prefix', 'late/', '--leases', 'none'));
    await mirror.start();
    const reportedBehind = async (): Promise<number> => {
      const { stdout } = await succeed(['status', '-o', 'json', ...repository('late')]);
      const { clusters } = JSON.parse(stdout) as { clusters: { mirrors: { behindRevisions: number }[] }[] };
      return clusters[0]!.mirrors[0]!.behindRevisions;
    };
    await daemon.tasks.untilStatus(({ mirrors = [] }) => mirrors.length > 0);
    await write('del', '--prefix', 'late/config/');
    const mistake = await write('del', 'late/users/a');
    await write('del', 'late/jobs/a');
    const head = await write('put', 'late/new', '1');
    // Reports come every five seconds; the other tests write, too.
    const behind = head - (await positionOf(target, 'late'));
    await daemon.tasks.untilStatus(({ mirrors }) => (mirrors?.[0]?.behindRevisions ?? 0) >= behind);
    expect(await reportedBehind()).toBeGreaterThanOrEqual(behind);
    expect(await statusAfter('late', 'pause')).toMatchObject({ state: 'paused' });
    await statusAfter('late', 'skip', String(mistake));
    await statusAfter('late', 'skip', '--deletions-below', 'late/config/');
    expect(await statusAfter('late', 'resume')).toMatchObject({ state: 'following' });
    expect(await keysAt('late')).toEqual(before);
    expect(await statusAfter('late', 'promote', String(head))).toMatchObject({ state: 'promoted', revision: head });
    expect(await keysAt('late')).toEqual(['config/a', 'config/b', 'new', 'users/a']);
    expect((await mirror.ended()).exitCode).toBe(0);
  });

  test.concurrent('a periodic mirror is promoted from its backups, and a request that cannot arrive is withdrawn', async () => {
    await write('put', 'cron/a', '1');
    await backUp('cron');
    await runOnce('cron');
    const tooFar = await runCli(mirrorOf('cron', 'promote', '99999', '--from-repository'), CHINESE);
    expect(tooFar.stderr).toContain('`etcd-ops mirror resume` 可撤回该请求');
    expect(tooFar.stderr).toContain('set to be promoted (to stop mirroring) at revision 99999');
    expect(await statusAfter('cron', 'status')).toMatchObject({ promoteAt: 99_999 });
    expect(await statusAfter('cron', 'resume')).not.toHaveProperty('promoteAt');
    await write('put', 'cron/b', '1');
    await backUp('cron');
    expect(await statusAfter('cron', 'promote', '--from-repository')).toMatchObject({ state: 'promoted' });
    expect(await keysAt('cron')).toEqual(['a', 'b']);
    const refused = { code: 'MIRROR_PROMOTED', exitCode: 7 };
    expectFailure(await runCli(mirrorOf('cron', '--from-repository', '--prefix', 'cron/')), refused);
    expectFailure(await runCli(mirrorOf('cron', 'compare', '--repair')), refused);
  });

  test.concurrent('a target is promoted where it is when its mirror and the backups are lost', async () => {
    await write('put', 'lost/a', '1');
    await backUp('lost');
    await runOnce('lost');
    const revision = String(await positionOf(target, 'lost'));
    const where = ['--to-endpoints', target.endpoint, '--bucket', scratch.file('gone'), '--cluster-name', 'lost'];
    const { stdout, stderr } = await succeed(['mirror', 'promote', revision, '--wait', '30s', ...where]);
    expect((await runCli(['mirror', 'status', ...where], CHINESE)).stdout).toMatch(/状态 +已提升/);
    expect(stdout).toMatch(/state +promoted/);
    expect(stderr).toContain('no mirror process responded');
  });
});
