import { EtcdOpsError, type LocalizedText } from '@etcd-ops/core';
import { askVersion, findBinaries, type Binary } from '@etcd-ops/local-servers';
import { openRunningEtcds, type RunningEtcdSearch } from './running-etcd.ts';

/** The advice for a host on which `findEtcds` finds nothing. k3s, for example, has no separate etcd binary. */
export const WAYS_TO_ETCD: LocalizedText = {
  en: 'If etcd runs in a container on this host, run this command as root. Otherwise, `etcd-ops setup` downloads an etcd binary. Without network access, copy a binary to this host, and give its path with --etcd-binary.',
  zh: '如果 etcd 运行在本机的容器中，请以 root 执行该命令。否则，`etcd-ops setup` 可以获取 etcd。没有网络时，请复制一个到本机，并用 --etcd-binary 指定。',
};

/**
 * Returns the binaries from which a temporary etcd may be started: the one at the path `namedPath`, or else all installed ones, or else
 * those of the etcds that run on this host. There may be none.
 * @throws EtcdOpsError BINARY_MISSING when the named one does not run.
 */
export async function findEtcds(namedPath: string | undefined, running: RunningEtcdSearch): Promise<Binary[]> {
  if (namedPath === undefined) {
    const installed = withVersions(findBinaries('etcd', { withBuilt: true }).map(({ path }) => path));
    return installed.length > 0 ? installed : withVersions(await openRunningEtcds(running));
  }
  const named = withVersions([namedPath]);
  if (named.length > 0) return named;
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

/** Drops the binaries that do not run here. The version is not cached, because etcd may be upgraded while the service runs. */
function withVersions(paths: readonly string[]): Binary[] {
  return paths.flatMap((path) => {
    const version = askVersion('etcd', path);
    return version === undefined ? [] : [{ path, version }];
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
