import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { findBinary, NIGHTLY_ONLY, skipFor, tempDir } from '@etcd-ops/test-kit';
import { beforeAll, expect, test } from 'vitest';
import { NEVER } from '../fixture/index.ts';
import { buildDebianPackage, debianPackage, missingForPackage } from './debian-package.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const LIFE = join(import.meta.dirname, 'package-life.sh');
const UNSHARE = ['--mount', '--net', '--pid', '--fork', '--kill-child'];

const CONTEXTS = process.env['FILE_CONTEXTS'] ?? '/etc/selinux/targeted/contexts/files/file_contexts';

const missingTools = missingForPackage();
let path = '';

beforeAll(async () => {
  if (missingTools === undefined) path = await debianPackage();
});

test(
  'the same commit gives the same bytes, whatever the time zone, language and umask',
  skipFor(NIGHTLY_ONLY),
  async (context) => {
    if (missingTools !== undefined) return context.skip(missingTools);
    const digest = (file: string): string => createHash('sha256').update(readFileSync(file)).digest('hex');
    const before = process.umask(0o077);
    try {
      const again = await buildDebianPackage({ TZ: 'Asia/Shanghai', LC_ALL: 'C.UTF-8' });
      expect([basename(again), digest(again)]).toEqual([basename(path), digest(path)]);
    } finally {
      process.umask(before);
    }
  },
);

test('it is installed, backs up the etcd of the host, is upgraded and purged, and backups stay', async (context) => {
  const missing = missingTools ?? missingSystem();
  if (missing !== undefined) return context.skip(missing);
  await using scratch = tempDir();
  const servers = [dirname(findBinary('etcd')!), findBinary('nats-server', '2.9') ?? findBinary('nats-server')!];
  const life = spawnSync('unshare', [...UNSHARE, 'sh', LIFE, scratch.path, path, ...servers, NEVER], {
    encoding: 'utf8',
  });
  expect(life.status, life.stderr).toBe(0);
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
  expect(life.stdout.split('\n')).toEqual([
    `version: etcd-ops ${version}`,
    'new: ETCD_OPS_PRESET=recommended',
    'user: etcd-ops',
    'manual: /usr/share/man/man1/etcd-ops-snapshot.1.gz',
    'units: ',
    'deltas before the upgrade: 0',
    'upgrade: stop etcd-ops-snapshot.service;--no-block start etcd-ops-snapshot.service;',
    'settings: ETCD_OPS_DELTA_SNAPSHOT_PERIOD=1s',
    'nats-server: /usr/libexec/etcd-ops/libexec/nats-server',
    '/usr/bin/etcd-ops: /usr/libexec/etcd-ops/bin/etcd-ops',
    'listed without flags: yes',
    'undeleted without flags: value',
    'waited: only-in-nats',
    'restored: first second ',
    'booted the running etcd: until the first write',
    'purge names: /var/lib/etcd-ops stay /etc/etcd-ops stays ',
    'purged: backups are as before',
    'left: /etc/etcd-ops/identity.txt ',
    '',
  ]);
});

test("Red Hat's SELinux policy labels the packed programs as programs", (context) => {
  if (missingTools !== undefined) return context.skip(missingTools);
  context.skip(
    !existsSync(CONTEXTS) || spawnSync('matchpathcon').error !== undefined,
    "it needs matchpathcon, and the file_contexts of Red Hat's policy, which FILE_CONTEXTS may name",
  );
  const listing = execFileSync('dpkg-deb', ['--contents', path], { encoding: 'utf8' });
  const programs = [...listing.matchAll(/^-rwx.* \.(\S+\/(?:etcd-ops|node|nats-server))$/gm)].map(([, file]) => file!);
  const labels = execFileSync('matchpathcon', ['-Nn', '-m', 'file', '-f', CONTEXTS, ...programs], { encoding: 'utf8' });
  expect(labels.match(/\w+_t\b/g)).toEqual(['bin_t', 'bin_t', 'bin_t']);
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
