import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';

const scratch = tempDir();
const MEMBERS = [1, 2, 3].map((id) => ({
  id: String(id),
  name: `m${id}`,
  peerUrls: [`http://m${id}.invalid:2380`],
  clientUrls: [`http://127.0.0.${id}:1`],
}));

beforeAll(async () => {
  const repository = new TestRepository(scratch.file('backups'));
  writeModelStore(scratch.file('full'), rowsOfHistory([[{ key: 'k' }], [{ key: 'later' }]]));
  await repository.addFull(scratch.file('full'), { createdAtMs: Date.now() - 3_600_000 });
  await repository.addWriter({ host: 'cp1', endpoints: [], state: 'ended', members: MEMBERS });
  const heading = '# See `etcd-ops snapshot --help-all`.';
  const common = `${heading}\nbucket: ${scratch.file('backups')}\ncluster-name: test\n`;
  const host = (endpoint: string): string => `${common}endpoints: ${endpoint}\nsnapshot:\n  standby: true\n`;
  const machines = { member: host('http://127.0.0.2:1'), remote: host('http://m2.invalid:1'), workstation: common };
  for (const [name, text] of Object.entries(machines)) {
    mkdirSync(scratch.file(`${name}/etcd-ops`), { recursive: true });
    writeFileSync(scratch.file(`${name}/etcd-ops/config.yaml`), text);
  }
});
afterAll(() => scratch.remove());

const on = (machine: string, line: string) =>
  runCli(line.split(' '), {
    cwd: scratch.path,
    env: { XDG_CONFIG_HOME: scratch.file(machine), ETCD_OPS_SYSTEM_ROOT: scratch.file('root') },
  });

test('on a member, a restore without member flags is refused with three commands that keep the other flags', async () => {
  const { exitCode, stderr } = await on('member', 'restore --data-dir etcd --time 10m --leases drop --cert member.crt');
  expect([exitCode, existsSync(scratch.file('etcd'))]).toEqual([2, false]);
  const [whole, member, copy, ...more] = [...stderr.matchAll(/`etcd-ops (.+?)`/g)].map(([, line]) => line!);
  expect(more).toEqual([]);
  expect(whole).toMatch(new RegExp(`^recover cluster --ssh ${hostname()} --time \\S+Z --leases drop$`));
  const peers = MEMBERS.map(({ name, peerUrls }) => `${name}=${peerUrls[0]}`).join(',');
  expect(member).toMatch(
    /^restore --revision 3 --timeline 1 --bump-revision 9999999997 .* --leases drop --cert member.crt$/,
  );
  expect(member).toContain(`--name m2 --data-dir ${scratch.file('etcd')} `);
  expect(member).toContain(`--initial-cluster ${peers} `);
  expect(await on('member', copy!)).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('standalone etcd') });
  expect([existsSync(scratch.file('etcd-copy/member')), existsSync(scratch.file('etcd'))]).toEqual([true, false]);
  expect(await on('member', member!)).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('member m2') });
});

test("a snapshot file of several members is refused in a member's own directory, and nowhere else", async () => {
  const peers = MEMBERS.map(({ name, peerUrls }) => `${name}=${peerUrls[0]}`).join(',');
  await on('workstation', `restore --name m3 --initial-cluster ${peers} --data-dir own.old`);
  const restore = (dataDir: string) =>
    on('workstation', `restore --from-file own.old/member/snap/db --skip-hash-check --data-dir ${dataDir}`);
  const refused = await restore('own');
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('recover cluster') });
  const member = /`etcd-ops (restore .*?--name m3 .*?)`/.exec(refused.stderr)![1]!;
  expect(await on('workstation', member)).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('member m3') });
  expect(await restore('elsewhere')).toMatchObject({ exitCode: 0 });
});

test.each([
  ['member', '--data-dir a --plan'],
  ['member', '--data-dir b --all-members'],
  ['member', '--to-file c.db'],
  ['member', '--data-dir d --for-mirror test'],
  ['remote', '--data-dir e'],
  ['workstation', '--data-dir f'],
])('on a %s machine, restore %s is not ambiguous', async (machine, flags) => {
  expect(await on(machine, `restore ${flags}`)).toMatchObject({ exitCode: 0 });
});
