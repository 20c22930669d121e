import type { ClusterSpec } from '@etcd-ops/bus';

/** A Secret of Kubernetes. With `key`, one of its values as a file; without, the credentials of a store as a folder. */
export interface SecretReference {
  namespace: string;
  name: string;
  key?: string | undefined;
  /** The provider of the store, which decides which values are taken from the Secret. */
  provider?: string | undefined;
}

/** Names and keys as Kubernetes allows them, so that none can leave its folder or change the path of a request. */
const REFERENCE = /^secret:\/\/([a-z0-9][-a-z0-9]*)\/([a-z0-9][-.a-z0-9]*)(?:\/(\.?[-\w][-.\w]*))?$/;

/** Returns what stands in the spec of a cluster in place of a path: `secret://shop/etcd-client/tls.crt`. */
export function secretPath({ namespace, name, key }: SecretReference): string {
  return `secret://${namespace}/${name}${key === undefined ? '' : `/${key}`}`;
}

/** Returns undefined for an ordinary path. */
export function parseSecretPath(path: string): SecretReference | undefined {
  const [, namespace, name, key] = REFERENCE.exec(path) ?? [];
  return namespace === undefined || name === undefined ? undefined : { namespace, name, key };
}

export type SecretUse = 'etcd' | 'store' | 'identity';

/** Returns the Secrets that a cluster refers to, by what they are for. */
export function secretsOf(spec: ClusterSpec): Record<SecretUse, SecretReference[]> {
  const { tls, auth, maintenanceAuth, store, identityFile } = spec;
  const among = (...paths: (string | undefined)[]) => paths.flatMap((path) => parseSecretPath(path ?? '') ?? []);
  return {
    etcd: among(tls?.caFile, tls?.certFile, tls?.keyFile, auth?.passwordFile, maintenanceAuth?.passwordFile),
    store:
      store.provider === 'Local'
        ? []
        : among(store.credentials?.directory).map((one) => ({ ...one, provider: store.provider })),
    identity: among(identityFile),
  };
}
