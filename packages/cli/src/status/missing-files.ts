import { existsSync } from 'node:fs';
import { processEnvironment } from '@etcd-ops/service-kit';
import type { LocalizedText } from '@etcd-ops/texts';
import { hasBackups, type RepositoryReading } from './repository-status.ts';

const CONTROL_PLANE_PATHS = [
  '/etc/kubernetes/manifests/kube-apiserver.yaml',
  '/etc/systemd/system/kube-apiserver.service',
  '/var/lib/rancher/k3s/server',
  '/var/lib/rancher/rke2/server',
];

/**
 * Returns a note for each Kubernetes cluster whose backups do not include the control plane's certificates and keys. This is not an alert,
 * because the user may keep those files elsewhere. `status` reads no etcd keys, so it has to guess whether a cluster belongs to Kubernetes.
 * It assumes so in two cases:
 * - This host backs up the cluster, and has a control plane installed.
 * - The cluster is named `kubernetes`, which is the default name in `init`.
 */
export function missingFilesNotes(
  readings: readonly RepositoryReading[],
  ofThisHost: readonly { name: string }[],
): LocalizedText[] {
  const root = processEnvironment()['ETCD_OPS_SYSTEM_ROOT'] ?? '';
  const own = CONTROL_PLANE_PATHS.some((path) => existsSync(root + path)) ? ofThisHost.map(({ name }) => name) : [];
  return readings
    .filter(
      (reading) =>
        hasBackups(reading) && reading.hasHostFiles === false && ['kubernetes', ...own].includes(reading.cluster),
    )
    .map(({ cluster }) => ({
      en: `The backups of ${cluster} do not include the certificates and encryption keys of Kubernetes. If the backups were set up with init, run \`sudo etcd-ops init --control-plane-files\` on each host to add these files.`,
      zh: `${cluster} 的备份缺少 Kubernetes 的证书与加密密钥。若备份由 init 设置，可在每台主机上用 \`sudo etcd-ops init --control-plane-files\` 添加。`,
    }));
}
