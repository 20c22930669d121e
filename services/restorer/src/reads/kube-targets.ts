import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { kubeTargetSchema } from '@etcd-ops/bus';
import { EtcdOpsError, isMissing } from '@etcd-ops/core';
import { credentialsFolder, unreadableCredentials } from './writer-access.ts';

const SUFFIX = '.kubeconfig';

/**
 * Lists the Kubernetes API servers through which an undelete may recreate objects, as a map from name to kubeconfig path. An administrator
 * configures an API server by putting the file `<name>.kubeconfig` into the cluster's credentials folder. A request can select one of these
 * files by name, but cannot send its own kubeconfig. That would be unsafe, because a kubeconfig can make the restorer run programs and read
 * files.
 */
export async function listKubeTargets(cluster: string, directory: string | undefined): Promise<Map<string, string>> {
  if (directory === undefined) return new Map();
  const folder = credentialsFolder(cluster, directory);
  const files = await readdir(folder).catch((error: unknown) => {
    if (isMissing(folder)) return [];
    throw unreadableCredentials(folder, error);
  });
  const names = files.filter((file) => file.endsWith(SUFFIX)).map((file) => file.slice(0, -SUFFIX.length));
  const valid = names.filter((name) => kubeTargetSchema.safeParse(name).success);
  return new Map(valid.toSorted().map((name) => [name, join(folder, name + SUFFIX)]));
}

/** Returns the path of the kubeconfig. @throws EtcdOpsError USAGE if no administrator has configured this name. */
export async function findKubeconfig(name: string, cluster: string, directory: string | undefined): Promise<string> {
  const targets = await listKubeTargets(cluster, directory);
  const path = targets.get(name);
  if (path !== undefined) return path;
  const known = [...targets.keys()].join(', ');
  const wanted = join(credentialsFolder(cluster, directory ?? '$ETCD_OPS_UNDELETE_AUTH_DIR'), name + SUFFIX);
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The restorer service has no kubeconfig for the Kubernetes target "${name}" of the cluster ${cluster}. Configured targets: ${known || 'none'}`,
      zh: `restorer 没有为 ${cluster} 配置名为 "${name}" 的 Kubernetes 目标；已有：${known || '无'}`,
    },
    remedy: {
      en: `Save the kubeconfig of that Kubernetes API server as ${wanted} on each host that runs the restorer service.`,
      zh: `请把它的 kubeconfig 放到各 restorer 的 ${wanted}。`,
    },
  });
}
