import type { KubernetesApi } from '@etcd-ops/kubernetes/api';

const NAME_LENGTH_MAX = 63;

/** A Kubernetes API server through which the console recreates deleted objects directly, without the restorer service. */
export interface KubeTarget {
  api: KubernetesApi;
  /** The flags that a printed command needs to connect to the same API server. */
  flags: readonly string[];
  /** Returns whether objects from a cluster's backups may be written to this API server. */
  mayWrite: (cluster: string) => boolean;
}

/**
 * Returns the name by which a request selects this API server in its field `kubeTarget`. The name is that of the kubeconfig context, with
 * each run of unsupported characters replaced by `-`.
 */
export function kubeTargetName({ api }: KubeTarget): string {
  // Keep the end of a long name, because the context names of cloud providers end with the cluster name.
  const plain = api.context.replaceAll(/[^\w.-]+/g, '-').slice(-NAME_LENGTH_MAX);
  return plain.replace(/^[_.-]+/, '') || 'kubeconfig';
}
