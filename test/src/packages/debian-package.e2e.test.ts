import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findBinary, missingServers, NIGHTLY_ONLY, skipFor, tempDir } from '@etcd-ops/test-kit';
import { beforeAll, expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const LIFE = join(import.meta.dirname, 'package-life.sh');
const UNSHARE = ['--mount', '--net', '--pid', '--fork', '--kill-child'];

const missingDpkg = spawnSync('dpkg-deb', ['--version']).status === 0 ? undefined : 'no dpkg-deb here';
let path = '';

/** Packs the program that the checkout has; without compression, which takes most of the time. */
function build(env: Readonly<Record<string, string>> = {}): string {
  const architecture = process.arch === 'x64' ? 'amd64' : 'arm64';
  const options = { encoding: 'utf8', env: { ...process.env, ...env } } as const;
  return execFileSync(join(ROOT, 'bin', 'build-deb'), [architecture, 'none'], options).trim();
}

beforeAll(() => {
  if (missingDpkg === undefined) path = build();
});

test(
  'the same commit gives the same bytes, whatever the time zone, language and umask',
  skipFor(NIGHTLY_ONLY),
  (context) => {
    if (missingDpkg !== undefined) return context.skip(missingDpkg);
    const digest = (): string => createHash('sha256').update(readFileSync(path)).digest('hex');
    const first = digest();
    rmSync(path);
    const before = process.umask(0o077);
    try {
      expect(build({ TZ: 'Asia/Shanghai', LC_ALL: 'C.UTF-8' })).toBe(path);
    } finally {
      process.umask(before);
    }
    expect(digest()).toBe(first);
  },
);

test('it is installed, backs up the etcd of the host, is upgraded and purged, and backups stay', async (context) => {
  const missing = missingDpkg ?? missingServers() ?? missingSystem();
  if (missing !== undefined) return context.skip(missing);
  await using scratch = tempDir();
  const servers = [dirname(findBinary('etcd')!), findBinary('nats-server')!];
  const life = spawnSync('unshare', [...UNSHARE, 'sh', LIFE, scratch.path, path, ...servers], { encoding: 'utf8' });
  expect(life.status, life.stderr).toBe(0);
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
  expect(life.stdout.split('\n')).toEqual([
    `version: etcd-ops ${version}`,
    'new: ETCD_OPS_PRESET=recommended',
    'user: etcd-ops',
    'manual: /usr/share/man/man1/etcd-ops-snapshot.1.gz',
    'units: ',
    'upgrade: stop etcd-ops-snapshot.service;--no-block start etcd-ops-snapshot.service;',
    'settings: ETCD_OPS_DELTA_SNAPSHOT_PERIOD=1s',
    'listed without flags: yes',
    'undeleted without flags: value',
    'restored: first second ',
    'purged: backups are as before',
    'left: /etc/etcd-ops/identity.txt ',
    '',
  ]);
});

/** The test changes a copy of this system, which only root can mount. */
function missingSystem(): string | undefined {
  const mounts = spawnSync('unshare', [
    ...UNSHARE,
    'sh',
    '-c',
    'mount -t tmpfs tmpfs /mnt && ip link set lo up && man -V',
  ]);
  return mounts.status === 0 ? undefined : 'no copy of this system can be mounted here (root, unshare, ip, man)';
}
