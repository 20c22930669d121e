import { existsSync } from 'node:fs';
import { initialClusterOf, missingServers, planMembers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';

test('a member that starts for the first time after the first backup is told the right flag, and gets its data from the others', async (context) => {
  const reason = missingServers();
  if (reason !== undefined) context.skip(reason);
  await using scratch = tempDir();
  const members = await planMembers(3, scratch.file('members'));
  const [last] = members.slice(-1);
  const initialCluster = initialClusterOf(members);
  // If a flag is repeated, the last one counts.
  const start = { token: 'one', extraFlags: [`--initial-cluster=${initialCluster}`] };
  await using others = await startEtcd({ ...start, members: members.slice(0, 2) });
  await others.etcdctl('put', 'before', 'x');
  const repository = ['--bucket', scratch.file('backups'), '--cluster-name', 'prod'];
  const once = await runCli(['snapshot', '--once', '--endpoints', others.endpoint, ...repository]);
  expect(once.exitCode, once.stderr).toBe(0);

  const own = ['--name', last!.name, '--data-dir', last!.dataDir, '--initial-cluster', initialCluster];
  const ensure = ['ensure', ...repository, ...own, '--initial-cluster-token', 'one', '--allow-new', '-o', 'json'];
  const refused = await runCli(ensure);
  expect(refused.exitCode, refused.stderr).toBe(7);
  const [, told] = /starts for the first time, give (\S+) to the ensure command/.exec(refused.stderr) ?? [];
  expect(told, refused.stderr).toBe('--initial-cluster-state=existing');
  const joins = await runCli([...ensure, told!]);
  expect(JSON.parse(joins.stdout)).toMatchObject({ action: 'joins' });
  expect(existsSync(last!.dataDir)).toBe(false);
  // Its own --initial-cluster-state is still `new`, like that of the others.
  await using joined = await startEtcd({ ...start, members: [last!] });
  expect((await joined.etcdctl('get', 'before', '--print-value-only')).trim()).toBe('x');
});
