import type { ClusterSpec } from '@etcd-ops/bus';

/** The label that marks a cluster as declared by an EtcdBackup resource. The value of the label is the namespace of that resource. */
export const NAMESPACE_LABEL = 'etcd-ops.io/namespace';

export interface BackupName {
  namespace: string;
  name: string;
}

/**
 * Returns the cluster name for an EtcdBackup. The name joins the namespace and the resource name with an underscore. It is unique, because
 * neither part can contain an underscore.
 */
export function clusterOfBackup({ namespace, name }: BackupName): string {
  return `${namespace}_${name}`;
}

/** Returns the EtcdBackup that declares a cluster, or undefined if a file or a command registered the cluster. */
export function backupOfCluster({ name, labels, managedBy }: ClusterSpec): BackupName | undefined {
  const namespace = labels?.[NAMESPACE_LABEL];
  if (managedBy !== 'operator' || namespace === undefined || !name.startsWith(`${namespace}_`)) return undefined;
  return { namespace, name: name.slice(namespace.length + 1) };
}

/** Names the Secret that lets the restorer service write to an EtcdBackup's etcd. The Secret exists only while a task needs it. */
export function writerSecretOf({ namespace, name }: BackupName): BackupName {
  return { namespace, name: `etcd-ops-writer-${name}` };
}
