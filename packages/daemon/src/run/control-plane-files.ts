import { hostname } from 'node:os';
import { EtcdOpsError, isExcludedHostFile, readHostFiles, type Recipients } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import { sealFiles, type SealedFiles } from './sealed-files.ts';

/**
 * Reads and seals the Kubernetes control-plane files of this host. The list of files is rebuilt each time, because a static pod manifest
 * may refer to a new file. While a recovery is in progress on this host, the `previous` result is kept.
 * @throws EtcdOpsError HOST_FILES_REFUSED, for example if the host has lost its static pod manifests. Otherwise an incomplete set of files
 * would become the newest backup.
 */
export async function sealControlPlaneFiles(
  { withFiles = [], filesExclude }: { withFiles?: string[]; filesExclude?: string[] },
  recipients: Recipients,
  previous: SealedFiles | undefined,
): Promise<SealedFiles> {
  const { findControlPlaneFiles } = await import('@etcd-ops/actions/hosts');
  const found = await findControlPlaneFiles(processEnvironment()['ETCD_OPS_SYSTEM_ROOT']);
  if (found?.isRecovering === true && previous !== undefined) {
    return previous;
  }
  if (found === undefined || found.isRecovering) {
    throw new EtcdOpsError('HOST_FILES_REFUSED', {
      message: {
        en: `No static pod manifest or systemd unit starts an API server on ${hostname()}`,
        zh: `${hostname()} 上没有启动 API server 的清单或 unit`,
      },
      remedy: {
        en: 'Run this command as root on a control-plane host, or turn --control-plane-files off.',
        zh: '请在控制平面主机上以 root 运行，或关闭 --control-plane-files。',
      },
    });
  }
  const paths = found.paths.filter((path) => !isExcludedHostFile(path, filesExclude ?? []));
  return await sealFiles(await readHostFiles([...paths, ...withFiles], filesExclude), recipients, previous);
}
