import { existsSync } from 'node:fs';
import { EtcdOpsError } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { afterAll, describe, expect, test } from 'vitest';
import { runScript, type HostShell } from '../host-shell.ts';
import { HostSite } from '../host-site.ts';
import type { HostsContext } from '../hosts-request.ts';
import { folderHost, missingHostPrograms } from '../testing/folder-host.ts';
import { Sudo } from './sudo.ts';

const SUDO = `#!/bin/sh
[ "$1" != -n ] || { echo 'sudo: a password is required' >&2; exit 1; }
IFS= read -r typed
[ "$typed" = "$(cat "$0.password")" ] || { echo 'sudo: 1 incorrect password attempt' >&2; exit 1; }
while [ "$1" != sh ]; do shift; done
exec "$@"
`;
const { signal } = new AbortController();

describe('a login', skipFor(missingHostPrograms()), () => {
  const scratch = tempDir();
  afterAll(() => scratch.remove());

  function hostWithPassword(name: string, password: string): HostShell {
    const host = folderHost(scratch.file(name), name);
    host.write('bin/id', '#!/bin/sh\necho 1000\n');
    host.write('bin/sudo', SUDO);
    host.write('bin/sudo.password', password);
    return host;
  }

  function siteOf(ssh: string[], connect: HostsContext['connect']): HostSite {
    const openBackups = () => Promise.reject(new Error('no backups are needed'));
    return new HostSite({ ssh, timeoutMs: 1 }, { connect, signal, credentials: {}, openBackups, onProgress() {} });
  }

  test('is asked for its sudo password once, and again only where it differs', async () => {
    const answers = [String.raw` it's $a \n 密码`, 'other'];
    const hosts = [0, 0, 1].map((answer, index) => hostWithPassword(`h${index}`, answers[answer]!));
    const asked: boolean[] = [];
    const sudo = new Sudo(async (_, wasRejected) => answers[asked.push(wasRejected) - 1]);
    const shells = await Promise.all(hosts.slice(0, 2).map((host) => sudo.elevate(host, signal)));
    shells.push(await sudo.elevate(hosts[2]!, signal));
    expect(asked).toEqual([false, true]);
    for (const shell of shells) expect(await runScript(shell, 'cat; echo ran')).toBe('ran\n');
    await expect(new Sudo().elevate(hosts[0]!, signal)).rejects.toThrow('sudo needs a password');
    await expect(new Sudo(async () => 'wrong').elevate(hosts[0]!, signal)).rejects.toThrow('has rejected');
  });

  test('does not run a password that sudo has left unread', async () => {
    const shell = { ...folderHost(scratch.file('open')), sudo: ['env'], sudoPassword: `touch ${scratch.file('ran')}` };
    expect([await runScript(shell, 'echo ok'), existsSync(scratch.file('ran'))]).toEqual(['ok\n', false]);
  });

  test('may print text of its own', async () => {
    const sudo = ['sh', '-c', 'seq 30000; printf Welcome; echo Notice >&2; exec "$@"', 'sh'];
    const shell = { ...folderHost(scratch.file('noisy')), sudo };
    expect(await runScript(shell, 'printf data')).toBe('data');
    await expect(runScript(shell, 'echo cause >&2; false')).rejects.toThrow(/^host: cause$/);
  });

  test('under a second name finds the same host, and does not wait for its own lock', async () => {
    const host = folderHost(scratch.file('machine'));
    const program = host.write('bin/etcd', ':');
    host.install(`ExecStart=${program} --name etcd2 --data-dir ${host.root} --listen-peer-urls http://127.0.0.1:0`);
    await using site = siteOf(['first', 'second'], async (label) => ({
      ...host,
      label,
      async [Symbol.asyncDispose]() {},
    }));
    await site.enter([]);
    expect(await site.locate({ name: 'cp2', peerUrls: [] })).toMatchObject({ host: { name: 'etcd2' } });
    expect(site.hosts).toHaveLength(1);
  });

  test('that fails is reported together with all others', async () => {
    await using site = siteOf(['a', 'b', 'c'], async (label) => {
      throw new EtcdOpsError(label === 'b' ? 'HOST_UNREACHABLE' : 'HOST_FAILED', { message: `${label} fails` });
    });
    await expect(site.enter([])).rejects.toThrow('a fails; c fails; b fails');
  });
});
