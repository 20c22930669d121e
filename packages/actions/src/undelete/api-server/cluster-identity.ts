import type { Moment } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import { readLifecycle } from '@etcd-ops/kubernetes/objects';
import type { UndeleteOptions } from '@etcd-ops/undo/undelete';
import type { UndeleteResult } from '../undelete-result.ts';
import { refusalInPlan, type ServedObject } from './object-paths.ts';

interface Backup extends Pick<UndeleteOptions, 'encryption'> {
  /** The backed-up keys at one revision. */
  moment: Pick<Moment, 'get'>;
  /** The API server's key prefix in etcd, such as `/registry`. */
  root: string;
}

/**
 * Returns the uid of the namespace kube-system in the backup and in the live cluster, if both can be read. That uid identifies a cluster.
 */
export async function clusterUidsAt(
  api: ObjectApi,
  { moment, root, encryption }: Backup,
): Promise<UndeleteResult['otherCluster']> {
  const key = Buffer.from(`${root}/namespaces/kube-system`);
  const value = (await moment.get(key))?.value;
  const backups = value && readLifecycle(encryption?.open(key, value) ?? value)?.uid;
  const namespace = await api
    .get<ServedObject>('/api/v1/namespaces/kube-system')
    .catch((error: unknown) => void refusalInPlan(error));
  const live = namespace?.metadata.uid;
  return backups === undefined || live === undefined ? undefined : { backups, live };
}

/** Returns both uids of kube-system if they differ, which means that the API server does not belong to the cluster that was backed up. */
export async function otherClusterAt(api: ObjectApi, backup: Backup): Promise<UndeleteResult['otherCluster']> {
  const uids = await clusterUidsAt(api, backup);
  return uids?.backups === uids?.live ? undefined : uids;
}
