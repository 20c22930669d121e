// The versions of etcd and nats-server that a run tests: the newest that is installed, or all of them in the nightly tier and in the drills.
import { findBinaries } from '@etcd-ops/local-servers';

const IS_NIGHTLY = Boolean(process.env['ETCD_OPS_TEST_NIGHTLY']);

/** The reason to skip a test that takes long or needs several versions of a server. It is undefined in the nightly tier. */
export const NIGHTLY_ONLY = IS_NIGHTLY ? undefined : 'left to bin/nightly; bin/test --nightly adds them';

/** Returns the versions of etcd to test, oldest first. In the nightly tier, `withBuilt` adds those that are built with Go. */
export function etcdVersions(options?: { withBuilt?: boolean }): string[] {
  const binaries = IS_NIGHTLY ? findBinaries('etcd', options) : findBinaries('etcd').slice(-1);
  return binaries.map(({ version }) => version);
}

/**
 * Returns the etcd versions that behave differently. 3.6 is omitted if a newer version is tested: it differs from 3.7 only as a restore
 * target.
 */
export function distinctEtcdVersions(): string[] {
  return etcdVersions({ withBuilt: true }).filter(
    (version, index, all) => minorVersion(version) !== '3.6' || index === all.length - 1,
  );
}

/** Returns those of the given minor versions of etcd that this run tests. The caller skips one that is not installed. */
export function etcdReleases<const T extends string>(...releases: T[]): T[] {
  if (IS_NIGHTLY) return releases;
  return [releases.find((release) => release === installedRelease('etcd')) ?? releases.at(-1)!];
}

/** Returns the minor versions of nats-server to test. The nightly tier has those of Debian 12 and 13, and the newest. */
export function natsReleases(): [string, ...string[]] {
  return IS_NIGHTLY ? ['2.9', '2.10', '2.15'] : [installedRelease('nats-server') ?? '2.10'];
}

function installedRelease(name: 'etcd' | 'nats-server'): string | undefined {
  const newest = findBinaries(name).at(-1);
  return newest && minorVersion(newest.version);
}

function minorVersion(version: string): string {
  return version.split('.', 2).join('.');
}
