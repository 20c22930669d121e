import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeClusterRecord, readClusterRecord } from '@etcd-ops/core';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, Repository, startS3Bucket, UserShell } from '../fixture/index.ts';
import { configOf } from './init-machines.ts';

async function succeed(shell: UserShell, ...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await shell.run(words);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

test('the off-site store and the recovery key alone bring a pin back', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  await using s3 = await startS3Bucket();
  const [first, keys] = [new Repository(scratch.file('first')), new Keys(etcd)];
  const [host, other] = [new UserShell(scratch.file('host')), new UserShell(scratch.file('other'))];
  const credentials = ['--offsite-credentials-file', scratch.file('far.json')];
  writeFileSync(
    credentials[1]!,
    JSON.stringify({ accessKeyID: s3.variables.AWS_ACCESS_KEY_ID, secretAccessKey: s3.secret }),
  );
  const init = (shell: UserShell) => [
    'init',
    '--yes',
    '--role',
    'host',
    '--endpoints',
    etcd.endpoint,
    '--config',
    configOf(shell),
  ];
  const offsite = ['--offsite-bucket', 's3://backups', '--offsite-endpoint', s3.spec.endpoint, ...credentials];
  const key = ['--identity-file', join(host.home, 'prod-recovery-key.txt')];
  const copy = [...s3.flags, '--cluster-name', 'prod', ...key];

  await keys.put('version', 'old');
  expect(await succeed(host, ...init(host), ...first.flags, ...offsite)).toContain(
    'from the off-site copy was also restored',
  );
  await succeed(host, 'backup', '--name', 'before-upgrade');
  await keys.put('version', 'new');
  await succeed(host, 'snapshot', '--once');
  expect((await host.run(['status'])).stdout).toMatch(/copy to offsite-copy +done/);

  const checkCopy = async () => {
    const { stdout } = await host.run(['check', '-o', 'json']);
    const { findings } = JSON.parse(stdout) as { findings: { id: string; level: string }[] };
    return findings.filter(({ id }) => id === 'offsite.copy').map(({ level }) => level);
  };
  expect(await checkCopy()).toEqual(['ok']);
  expect((await other.run(['check', '--no-etcd', ...first.flags])).stdout).toMatch(/^SKIP +off-site copy/m);
  const saved = readFileSync(configOf(host), 'utf8');
  writeFileSync(configOf(host), saved.replace('s3://backups', 's3://backups/empty'));
  expect(await checkCopy()).toEqual(['warn']);
  await succeed(host, 'check');
  const strict = await host.run(['check', '--strict']);
  expect(strict.stderr).toContain('contains no backups');
  expect(strict.stderr).not.toContain('also copied');
  expect(strict.exitCode).toBe(6);
  writeFileSync(configOf(host), saved);
  expect(await succeed(host, 'restore', '--plan', '--destination', 'offsite-copy')).toContain(
    'this copy of the backups was made at',
  );
  expect(await succeed(host, 'restore', '--plan')).toMatch(/etcd was last seen at .*, at revision 3$/m);

  // A changed record redirects neither a further host nor a reader.
  const record = (await readClusterRecord(first.store, 'prod'))!;
  const destinations = [
    { name: 'offsite-copy', replica: true, store: { provider: 'Local', bucket: scratch.file('forged') } },
  ];
  await first.store.put(
    'prod/cluster.json',
    encodeClusterRecord({ ...record, spec: { ...record.spec, destinations } }),
  );
  const joined = await succeed(other, ...init(other), ...first.flags, ...key, ...credentials, '--plan');
  expect(joined).toMatch(/off-site copy +s3:\/\/backups/);
  expect((await other.run(['list', ...first.flags, '--destination', 'offsite-copy'])).stderr).toContain(
    'cannot be trusted',
  );

  // A rehearsal does not write to the copy.
  expect((await other.run([...init(other), ...copy, '--overwrite'])).stderr).toContain(
    'off-site copy of another store',
  );
  expect(await succeed(host, ...init(host), '--cluster-name', 'drill', '--plan')).not.toContain('s3://backups');

  rmSync(first.bucket, { recursive: true });
  expect((await host.run(['get', 'version'])).stderr).toContain('--destination offsite-copy');
  expect(await succeed(host, 'get', 'version', '--destination', 'offsite-copy')).toContain('new');
  const dataDir = scratch.file('restored');
  await succeed(other, 'init', '--role', 'workstation', '--config', configOf(other), ...copy);
  await succeed(other, 'restore', '--snapshot', 'before-upgrade', '--data-dir', dataDir);
  await using restored = await startEtcd({ dataDir });
  expect(await new Keys(restored).get('version')).toBe('old');
  expect((await other.run(['backup', '--cluster-name', 'prod', '--endpoints', restored.endpoint])).stderr).toContain(
    'backups cannot be written to it directly',
  );
});
