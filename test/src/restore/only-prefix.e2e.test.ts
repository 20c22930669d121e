import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BoltFile, passwordHashOf } from '@etcd-ops/core';
import { etcdVersions, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCliOk } from '../fixture/index.ts';

/** A name this long gives the buckets pages of their own, which would survive as free pages if they were copied and then replaced. */
const STRANGER = 'stranger'.repeat(150);
/** Each user has the role of the same name, with these permissions. */
const GRANTS: Record<string, string[]> = {
  root: [],
  tenant: ['readwrite /t/a/ --prefix', 'read /t/c/one'],
  auditor: ['read /t/ --prefix'],
  reader: ['read /t/a/m --from-key', 'write /private/ /t/a/b'],
  [STRANGER]: ['readwrite /t/a0 /t/c/', 'read /private/key', 'read /t/a'],
};

test.for(etcdVersions())(
  'a restore of prefixes from etcd %s has only their users, and no password that opens other keys',
  skipFor(missingServers()),
  async (version) => {
    await using scratch = tempDir();
    await using etcd = await startEtcd({ version });
    const member = etcd.members[0]!;
    const run = (line: string) => etcd.etcdctl(...line.split(' '));
    for (const key of ['/t/a/key', '/private/key']) await run(`put ${key} 42`);
    for (const [name, grants] of Object.entries(GRANTS)) {
      await run(`user add ${name}:old`);
      if (name !== 'root') await run(`role add ${name}`);
      for (const grant of grants) await run(`role grant-permission ${name} ${grant}`);
      await run(`user grant-role ${name} ${name}`);
    }
    await run(`user grant-role auditor ${STRANGER}`);
    await run('auth enable');
    const [whole, part, password] = [scratch.file('whole.db'), scratch.file('part.db'), scratch.file('password')];
    await run(`--user=root:old snapshot save ${whole}`);
    await member.kill();
    await rm(member.dataDir, { recursive: true });

    const prefixes = ['--only-prefix=/t/a/', '--only-prefix=/t/c/'];
    const { stdout, stderr } = await runCliOk(['restore', '--from-file', whole, ...prefixes, '--to-file', part]);
    expect(stdout + stderr).toMatch(/: auditor, reader, root\. .*--keep-password root=FILE/);
    const bytes = await readFile(part);
    using source = BoltFile.open(whole);
    const hashOf = (name: string) => passwordHashOf(source.bucket('authUsers')!.get(Buffer.from(name)))!;
    expect(Object.keys(GRANTS).filter((name) => bytes.includes(hashOf(name)))).toEqual(['tenant']);
    expect(['stranger', '/private'].filter((text) => bytes.includes(text))).toEqual([]);

    await writeFile(password, 'new');
    const kept = await runCliOk([
      ...['restore', '--from-file', whole, ...prefixes, '--keep-password', password, '--data-dir', member.dataDir],
      ...['--name', member.name, '--initial-cluster', `${member.name}=${member.peerUrl}`],
    ]);
    expect(kept.stdout + kept.stderr).toMatch(/: auditor, reader\. /);
    expect((await readFile(join(member.dataDir, 'member/snap/db'))).includes(hashOf('root'))).toBe(false);
    await member.restart();
    expect(await run('--user=tenant:old get /t/a/key')).toContain('42');
    await expect(run('get /t/a/key')).rejects.toThrow(/user name is empty/);
    for (const login of ['root:old', 'auditor:old', 'auditor:*']) {
      await expect(run(`--user=${login} get /t/a/key`)).rejects.toThrow('authentication failed');
    }
    const permissions = async (role: string) =>
      (await run(`--user=root:new role get ${role}`))
        .replaceAll(/ \(prefix .*/g, '')
        .split(/\s+/)
        .join(' ')
        .trim();
    expect(await permissions('tenant')).toBe('Role tenant KV Read: [/t/a/, /t/a0) /t/c/one KV Write: [/t/a/, /t/a0)');
    expect(await permissions('reader')).toBe(
      'Role reader KV Read: [/t/a/m, /t/a0) [/t/c/, /t/c0) KV Write: [/t/a/, /t/a/b)',
    );
    expect(await run('--user=root:new user list')).toMatch(/^auditor\nreader\nroot\ntenant\s*$/);
  },
);
