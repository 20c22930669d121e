import { chownSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { MemberStart } from '../start-files/member-start.ts';
import { rejoinCommands } from '../start-files/rejoin-commands.ts';
import { folderHost } from '../hosts/testing/index.ts';
import { hostScript, pathForMember } from './host-commands.ts';
import { LOST, makeData, member, run, TOKEN } from './testing/run-script.ts';

test('a member that rejoins keeps its old data beside an empty place, in its own directory', async () => {
  await using scratch = tempDir();
  const dataDir = scratch.file("host's etcd");
  mkdirSync(join(dataDir, 'member', 'old'), { recursive: true });
  const { en } = rejoinCommands(
    { name: 'm1', dataDir, advertisePeerUrls: ['https://10.0.0.1:2380'] } as MemberStart,
    'start/m1',
  );
  run(en.replace('On the host of m1 (10.0.0.1:2380):', ''), scratch.file('bin'), scratch.path);
  expect(readdirSync(dataDir)).toEqual([expect.stringMatching(/^member\.lost-\d{8}T\d{6}$/)]);
});

test('after an interruption between the two moves, the new data still gets into place', async () => {
  await using scratch = tempDir();
  const [made, startDataDir] = [scratch.file('made'), scratch.file('etcd')];
  makeData(made);
  makeData(join(startDataDir, TOKEN));
  mkdirSync(join(startDataDir, LOST, 'old'), { recursive: true });
  const commands = hostScript({ member, made, startDataDir }, { isOnHosts: false, token: TOKEN, root: scratch.path });
  run(commands, scratch.file('bin'), scratch.path);
  expect(readdirSync(startDataDir)).toEqual(['member', LOST]);
  expect(readdirSync(join(startDataDir, LOST))).toEqual(['old']);
});

test(
  'on a new disk, the directory gets the owner of the data',
  skipFor(process.geteuid?.() === 0 ? undefined : 'only root may change owners'),
  async () => {
    await using scratch = tempDir();
    const [made, startDataDir] = [scratch.file('made'), scratch.file('etcd')];
    makeData(made);
    for (const path of [made, join(made, 'member')]) chownSync(path, 998, 996);
    const commands = hostScript({ member, made, startDataDir }, { isOnHosts: false, token: TOKEN, root: scratch.path });
    run(commands, scratch.file('bin'), scratch.path);
    for (const path of [startDataDir, join(startDataDir, 'member')]) {
      expect(statSync(path)).toMatchObject({ uid: 998, gid: 996 });
    }
  },
);

test.each(['variables', 'flags', 'file', 'pod'] as const)(
  'the data and the log go where the %s of the host say',
  async (form) => {
    await using scratch = tempDir();
    const { root, write } = folderHost(scratch.path);
    const [data, log] = [`${root}/data/default`, `${root}/data/log`];
    const flags = [`--data-dir=${data}`, `--wal-dir=${log}`, `--initial-advertise-peer-urls=${member.peerUrls[0]}`];
    const variables = write(
      'default',
      `ETCD_DATA_DIR="${data}"\n# ETCD_DATA_DIR=${root}/no\nDAEMON_ARGS="--wal-dir ${log}"`,
    );
    const shown = {
      variables: `Environment=A= ETCD_DATA_DIR=${root}/no\nEnvironmentFiles=${variables} (ignore_errors=yes)`,
      flags: `ExecStart={ path=/bin/etcd ; argv[]=/bin/etcd ${flags.toReversed().join(' ')} ; ignore_errors=no }`,
      file: `Environment=ETCD_CONFIG_FILE=${write('etcd.yml', `data-dir: '${data}' # a disk\nwal-dir: ${log}/`)}`,
      pod: '',
    };
    write('shown', shown[form]);
    write('var/lib/kubelet/config.yaml', `staticPodPath: ${root}/pods`);
    write(
      'pods/etcd.yaml',
      form === 'pod' ? `  - ${flags.join('\n  - ')}\n    path: ${root}/data\n` : 'of another member',
    );
    for (const path of ['data/default/member/snap/db', 'data/log/old.wal', 'made/member/wal/new.wal']) write(path, '');
    makeData(scratch.file('made'));
    const script = hostScript(
      { member, made: 'made', startDataDir: undefined },
      { isOnHosts: false, token: TOKEN, root },
    );
    run(script, scratch.file('bin'), root);
    expect([data, log, `${root}/pods`].map((folder) => readdirSync(folder))).toEqual([
      ['member', LOST],
      ['new.wal'],
      ['etcd.yaml'],
    ]);
    expect(readdirSync(root).includes('started')).toBe(form !== 'pod');
  },
);

test('nothing is swapped under an etcd that systemctl did not stop', async () => {
  await using scratch = tempDir();
  const [made, startDataDir] = [scratch.file('made'), scratch.file('etcd')];
  makeData(made);
  mkdirSync(join(startDataDir, 'member', 'snap'), { recursive: true });
  const script = `exec 5>etcd/member/snap/db; flock 5\n${hostScript({ member, made, startDataDir }, { isOnHosts: true, token: TOKEN, root: scratch.path })}`;
  expect(() => run(script, scratch.file('bin'), scratch.path)).toThrow(`etcd still runs on ${startDataDir}`);
  expect(readdirSync(startDataDir)).toEqual(['member']);
});

test('an IPv6 address has brackets only for rsync', () => {
  const one = {
    member: { name: 'm1', peerUrls: ['https://[fd00::1]:2380'] },
    made: 'new',
    startDataDir: '/var/lib/etcd',
  };
  const commands = hostScript(one, { isOnHosts: false, token: 't' });
  expect(commands).toContain("rsync -aSs new/ 'root@[fd00::1]:'");
  expect(commands).toContain('ssh root@fd00::1 ');
});

test('each member gets its own directory', () => {
  expect(pathForMember('/data/{name}/etcd', 'm 1')).toBe('/data/m_1/etcd');
});
