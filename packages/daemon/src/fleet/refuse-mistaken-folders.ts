// A location such as `nas:/export` is read as a local folder, although the user almost certainly means another host. No repository is
// begun there. One that exists goes on, and `status` reports it.
import { join } from 'node:path';
import { mistakenFolders, type ClusterSpec } from '@etcd-ops/bus';
import { encodeClusterName, EtcdOpsError } from '@etcd-ops/core';
import { containsRepositories, describeMistakenFolder, isRepository } from '@etcd-ops/texts/parse';

/**
 * Refuses a mistaken folder that has no backups of the cluster. If the cluster is not known yet, any cluster's backups count.
 * @throws EtcdOpsError CONFIG_INVALID
 */
export function refuseMistakenFolder(
  { folder, mistakenFor }: { folder: string; mistakenFor: string },
  cluster: string | undefined,
): void {
  const hasBackups =
    cluster === undefined ? containsRepositories(folder) : isRepository(join(folder, encodeClusterName(cluster)));
  if (hasBackups) return;
  const { refusal, correction } = describeMistakenFolder(folder, mistakenFor);
  throw new EtcdOpsError('CONFIG_INVALID', { message: refusal, remedy: correction });
}

/**
 * Refuses the mistaken folders of a cluster and its destinations. A folder that the cluster is already `registered` with is accepted,
 * because only the hosts of the services may be able to see it.
 * @throws EtcdOpsError CONFIG_INVALID
 */
export function refuseMistakenFolders(spec: ClusterSpec, registered?: ClusterSpec): void {
  const inUse = [registered, ...(registered?.destinations ?? [])].map((one) => one?.store.bucket);
  for (const mistaken of mistakenFolders(spec)) {
    if (!inUse.includes(mistaken.folder)) refuseMistakenFolder(mistaken, spec.name);
  }
}
