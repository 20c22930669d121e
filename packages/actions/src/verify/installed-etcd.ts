import { EtcdOpsError } from '@etcd-ops/core';
import { askVersion, findBinaries, type Binary } from '@etcd-ops/local-servers';

/**
 * Returns the etcd binaries that a test restore may start: the one at the path `namedPath`, or else all installed ones, which may be none.
 * @throws EtcdOpsError BINARY_MISSING when the named one does not run.
 */
export function findEtcds(namedPath: string | undefined): Binary[] {
  const paths =
    namedPath === undefined ? findBinaries('etcd', { withBuilt: true }).map(({ path }) => path) : [namedPath];
  // The version is not cached, because etcd may be upgraded while the service runs.
  const found = paths.flatMap((path) => {
    const version = askVersion('etcd', path);
    return version === undefined ? [] : [{ path, version }];
  });
  if (namedPath === undefined || found.length > 0) return found;
  throw new EtcdOpsError('BINARY_MISSING', {
    message: {
      en: `${namedPath} is not a working etcd binary: it prints no version`,
      zh: `${namedPath} 不能作为 etcd 运行：它没有输出版本`,
    },
    remedy: {
      en: 'Give the path of the etcd binary itself, not of its directory.',
      zh: '请指定 etcd 程序本身，而不是其目录。',
    },
    facts: { path: namedPath },
  });
}

/** Chooses the etcd whose minor version is nearest to the backup's. If two are equally near, the newer one is chosen. */
export function nearestEtcd(etcds: readonly Binary[], backupVersion: string): Binary {
  const minorVersion = (version: string): number => Number(version.split('.')[1] ?? Number.NaN);
  // An unknown version gives NaN, which counts as distance 0.
  const distance = ({ version }: Binary): number => Math.abs(minorVersion(version) - minorVersion(backupVersion)) || 0;
  // `etcds` is sorted oldest first, so `<=` lets the newer one win a tie.
  return etcds.reduce((best, etcd) => (distance(etcd) <= distance(best) ? etcd : best));
}
