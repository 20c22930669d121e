import { writeFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { FileUsers } from '@etcd-ops/gateway';
import { tempDir } from '@etcd-ops/test-kit';
import { afterEach, expect, test, vi } from 'vitest';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { uiUserCommand } from './ui-user-command.ts';
import { clusterAccess } from './cluster-access.ts';
import { openKubeTarget } from './open-kube-target.ts';

const LONG_AGO = '2020-01-01T00:00:00Z';

afterEach(() => vi.restoreAllMocks());

test('ui-user gives exactly the named rights, and changes only the named user', async () => {
  await using scratch = tempDir();
  const users = new FileUsers(scratch.file('users.json'));
  const admin = { password: 'old', passwordChangedAt: LONG_AGO, grants: [{ role: 'admin' as const }] };
  for (const name of ['ada', 'bob']) await users.save(name, admin);
  const run = async (line: string) => {
    await typeCommand(uiUserCommand, ...line.split(' '), '--users-file', scratch.file('users.json'));
    return await users.find('ada');
  };

  await expect(run('add ada')).rejects.toThrow('already exists');
  expect(await run('role ada --role reader --secrets')).toEqual({
    ...admin,
    grants: [{ role: 'reader', secrets: true }],
  });
  const grantAfter = async (flags: string) => (await run(`role ada ${flags}`))?.grants;
  const limited = { role: 'reader', secrets: true, clusters: { env: 'test', team: 'shop' } };
  expect(await grantAfter('--label env=test --label team=shop')).toEqual([limited]);
  expect(await grantAfter('--role operator')).toEqual([{ ...limited, role: 'operator' }]);
  const moved = { role: 'operator', clusters: { env: 'prod', team: 'shop' } };
  expect(await grantAfter('--label env=prod --no-secrets')).toEqual([moved]);
  expect(await grantAfter('--remove-label team')).toEqual([{ ...moved, clusters: { env: 'prod' } }]);
  await expect(grantAfter('--remove-label team')).rejects.toThrow('has no label with the key team');
  await expect(grantAfter('--remove-label env')).rejects.toThrow('would have access to all clusters');
  await expect(run('add new --role reader')).rejects.toThrow('would have access to all clusters');
  await expect(grantAfter('--all-clusters --label env=test')).rejects.toThrow('--all-clusters');
  const grants = [{ role: 'operator' }];
  expect(await grantAfter('--all-clusters')).toEqual(grants);

  const typed = Object.assign(Readable.from(['four random words\n']), { fd: 0 });
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(typed as typeof process.stdin);
  // A new time of change ends the sessions.
  const changed = {
    password: expect.stringContaining('$scrypt$'),
    passwordChangedAt: expect.not.stringContaining('2020-'),
  };
  expect(await run('password ada')).toEqual({ ...changed, grants });
  expect([await run('remove ada'), await users.find('bob')]).toEqual([undefined, admin]);
});

test.for<[{ allowWrites?: boolean; writeUsername?: string; writeClusters?: string[] }, string[]]>([
  [{}, []],
  [{ allowWrites: true }, ['prod', 'prod-2']],
  [{ writeUsername: 'writer' }, ['prod', 'prod-2']],
  [{ allowWrites: true, writeUsername: 'writer', writeClusters: ['prod-2'] }, ['prod-2']],
])('with %j, a console writes to the clusters %j, by etcd and by an API server', async ([flags, writable]) => {
  await using opened = new AsyncDisposableStack();
  const kubeconfig = opened.use(tempDir()).file('kubeconfig');
  const config = {
    'current-context': 'own',
    contexts: [{ name: 'own', context: { cluster: 'own', user: 'own' } }],
    clusters: [{ name: 'own', cluster: { server: 'https://127.0.0.1:1' } }],
    users: [{ name: 'own', user: { token: 'token' } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  const options = { allowWrites: false, ...flags };
  for (const way of [clusterAccess(options, {}), await openKubeTarget({ ...options, kubeconfig }, opened)]) {
    expect(['prod', 'prod-2'].filter((cluster) => way?.mayWrite(cluster))).toEqual(writable);
  }
});
