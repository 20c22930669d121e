import type { KubernetesApi } from '@etcd-ops/kubernetes/api';

const NAME_LENGTH_MAX = 63;

/** An API server through which the console undeletes in its own process. */
export interface KubeTarget {
  api: KubernetesApi;
  /** The flags with which a command reaches the same API server. */
  flags: readonly string[];
  /** Whether the backups of a cluster may be written there. */
  mayWrite: (cluster: string) => boolean;
}

/** Returns the name by which `kubeTarget` of a request chooses it: its context, in the characters that the field allows. */
export function kubeTargetName({ api }: KubeTarget): string {
  // The long names of cloud providers end with the name of the cluster.
  const plain = api.context.replaceAll(/[^\w.-]+/g, '-').slice(-NAME_LENGTH_MAX);
  return plain.replace(/^[_.-]+/, '') || 'kubeconfig';
}
