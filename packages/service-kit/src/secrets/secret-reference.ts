import type { ClusterSpec } from '@etcd-ops/bus';

/**
 * A reference to a Kubernetes Secret. With `key`, the reference resolves to a file with that one value. Without `key`, it resolves to a
 * store's credentials directory.
 */
export interface SecretReference {
  namespace: string;
  name: string;
  key?: string | undefined;
  /** The provider of the store, which decides which values are taken from the Secret. */
  provider?: string | undefined;
}

/**
 * Matches only names and keys that Kubernetes allows, so that a reference cannot lead outside the Secret's directory, or change the path of
 * a request to the API server. The groups are the namespace, the name and the optional key.
 */
const REFERENCE = /^secret:\/\/([a-z0-9][-a-z0-9]*)\/([a-z0-9][-.a-z0-9]*)(?:\/(\.?[-\w][-.\w]*))?$/;

/** Returns the reference that a cluster spec contains in place of a path, such as `secret://shop/etcd-client/tls.crt`. */
export function secretPath({ namespace, name, key }: SecretReference): string {
  return `secret://${namespace}/${name}${key === undefined ? '' : `/${key}`}`;
}

/** Parses a reference to a Secret. Returns undefined for an ordinary path. */
export function parseSecretPath(path: string): SecretReference | undefined {
  const [, namespace, name, key] = REFERENCE.exec(path) ?? [];
  return namespace === undefined || name === undefined ? undefined : { namespace, name, key };
}

export type SecretUse = 'etcd' | 'store' | 'identity';

/** Returns the Secrets that a cluster refers to, grouped by purpose. */
export function secretsOf(spec: ClusterSpec): Record<SecretUse, SecretReference[]> {
  const { tls, auth, maintenanceAuth, store, identityFile } = spec;
  const referencesIn = (...paths: (string | undefined)[]) => paths.flatMap((path) => parseSecretPath(path ?? '') ?? []);
  return {
    etcd: referencesIn(tls?.caFile, tls?.certFile, tls?.keyFile, auth?.passwordFile, maintenanceAuth?.passwordFile),
    store:
      store.provider === 'Local'
        ? []
        : referencesIn(store.credentials?.directory).map((one) => ({ ...one, provider: store.provider })),
    identity: referencesIn(identityFile),
  };
}
