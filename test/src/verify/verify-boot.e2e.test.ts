import { readdir, readFile, writeFile } from 'node:fs/promises';
import { LocalStore, readProofs, type ProofOutcome } from '@etcd-ops/core';
import { shellWord } from '@etcd-ops/core/remedy';
import {
  distinctEtcdVersions,
  eventually,
  findBinary,
  isRunning,
  missingServers,
  missingTerminal,
  openTerminal,
  programMain,
  skipFor,
  startEtcd,
  tempDir,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';

const QUOTA = '--quota-backend-bytes=40000000';
const versions = distinctEtcdVersions();

interface Report {
  verdict: string;
  proofs: { outcome?: ProofOutcome }[];
}

describe('etcd-ops verify --boot', skipFor(missingServers()), () => {
  test.each([versions[0]!, versions.at(-1)!])('serves a protected etcd %s to the check alone', async (version) => {
    await using scratch = tempDir();
    await using etcd = await startEtcd({ version, extraFlags: [QUOTA] });
    await etcd.etcdctl('put', 'answer', '42');
    await etcd.etcdctl('user', 'add', 'root:secret');
    await etcd.etcdctl('auth', 'enable');
    await writeFile(scratch.file('password'), 'secret');
    const repository = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
    const login = ['--endpoints', etcd.endpoint, '--user', 'root', '--etcd-password-file', scratch.file('password')];
    const taken = await runCli(['snapshot', '--once', ...repository, ...login]);
    expect(taken.exitCode, taken.stderr).toBe(0);

    const etcdctl = shellWord(findBinary('etcdctl', version)!);
    const check = [
      `test "$(${etcdctl} get '' --prefix --print-value-only)" = 42`,
      `! env -u ETCDCTL_CERT -u ETCDCTL_KEY ${etcdctl} get answer --command-timeout 300ms 2>/dev/null`,
      'echo "checked $RESTORED_REVISION"',
    ].join(' && ');
    const flags = [...repository, '--temp-dir', scratch.file('tmp'), '-o', 'json'];
    // The environment variables for the host's own cluster must affect neither the test etcd nor the check.
    const env = { ETCDCTL_USER: 'nobody:wrong', ETCD_CONFIG_FILE: scratch.file('missing.yml') };
    const { exitCode, stdout, stderr } = await runCli(['verify', '--then', check, ...flags], { env });
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stderr).toContain('checked 2');
    const { outcome } = (JSON.parse(stdout) as Report).proofs[0]!;
    expect(outcome).toMatchObject({ quotaBytes: 40_000_000, recovery: { etcdVersion: version, isChecked: true } });
    expect(await readdir(scratch.file('tmp'))).toEqual([]);
  });

  test('under nohup, a closed terminal stops no child, and Ctrl-C stops all', skipFor(missingTerminal()), async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const repository = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
    expect((await runCli(['snapshot', '--once', ...repository, '--endpoints', etcd.endpoint])).exitCode).toBe(0);
    const check = `cat /proc/$PPID/task/*/children >pids; until [ -e go ]; do sleep 0.05; done; ${shellWord(findBinary('etcdctl')!)} get a`;
    const verify = [
      process.execPath,
      programMain(),
      'verify',
      ...repository,
      '--then',
      check,
      '--etcd-binary',
      findBinary('etcd')!,
    ];
    await writeFile(scratch.file('verify'), `trap : INT; ${verify.map(shellWord).join(' ')}; echo $? >code`);
    const numbersIn = (name: string): Promise<number[]> =>
      eventually(async () => (await readFile(scratch.file(name), 'utf8')).match(/\d+/g)?.map(Number) ?? false);
    for (const exitCode of [130, 0]) {
      await Promise.all(['pids', 'code'].map((name) => writeFile(scratch.file(name), '')));
      await using terminal = await openTerminal(scratch.path, { PATH: '/usr/bin:/bin', HOME: scratch.path });
      terminal.type('nohup sh verify\n');
      const children = await numbersIn('pids');
      if (exitCode === 130) terminal.type('\u0003');
      else await terminal.close().then(() => writeFile(scratch.file('go'), ''));
      expect(await numbersIn('code'), await readFile(scratch.file('nohup.out'), 'utf8')).toEqual([exitCode]);
      await eventually(() => !children.some(isRunning));
    }
  });

  test('a failed check and a quota that is too small fail the proof, until a later one passes', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd({ extraFlags: [QUOTA] });
    await etcd.etcdctl('put', 'answer', '42');
    const repository = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
    const backUp = async () => await runCli(['snapshot', '--once', ...repository, '--endpoints', etcd.endpoint]);
    const verify = async (...args: string[]) => await runCli(['verify', '--record', ...repository, ...args]);
    expect((await backUp()).exitCode).toBe(0);

    const tooSmall = await verify('--prove', '--quota-backend-bytes', '10000');
    expect([tooSmall.exitCode, tooSmall.stdout]).toEqual([
      11,
      expect.stringContaining("Increase the cluster's --quota-backend-bytes"),
    ]);
    const unchecked = await verify('--then', 'echo "$ETCDCTL_ENDPOINTS"; exit 3');
    expect([unchecked.exitCode, unchecked.stderr]).toEqual([11, expect.stringMatching(/^http:\/\/127\.0\.0\.1:/m)]);
    expect((await runCli(['status', ...repository])).stdout).toMatch(
      /did not produce a working copy.*exited with code 3/s,
    );

    await etcd.etcdctl('put', 'answer', '43');
    expect((await backUp()).exitCode).toBe(0);
    const booted = await verify('--boot');
    expect([booted.exitCode, booted.stdout]).toEqual([0, expect.stringContaining('until the first write')]);
    const { chains } = await readProofs(new LocalStore(scratch.file('store')), 'prod');
    expect(chains.filter(({ record }) => record.verdict === 'failed')).toEqual([]);
    expect((await runCli(['status', ...repository])).stdout).toContain('to the first write');
  });
});
