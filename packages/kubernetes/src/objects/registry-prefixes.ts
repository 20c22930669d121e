import { isCompressed } from './compression.ts';

/** Default of kube-apiserver's `--etcd-prefix`. */
export const REGISTRY_PREFIX = '/registry';

/**
 * OpenShift stores Kubernetes kinds under the first prefix, and its own kinds under the second. Namespace objects exist only under the
 * first.
 */
export const OPENSHIFT_PREFIXES: readonly string[] = ['/kubernetes.io', '/openshift.io'];

/** Returns all key prefixes of the cluster whose Namespace objects are under this prefix. */
export function prefixesOfCluster(prefix: string): readonly string[] {
  return prefix === OPENSHIFT_PREFIXES[0] ? OPENSHIFT_PREFIXES : [prefix];
}

/**
 * The end of the etcd key of the namespace `default`. Every API server creates this namespace and refuses to delete it, so finding its key
 * reveals the server's `--etcd-prefix`.
 */
export const REGISTRY_WITNESS = '/namespaces/default';

/** Matches the etcd key of a namespace, and captures its registry prefix and its name. */
export const NAMESPACE_KEY = /^(.*)\/namespaces\/([^/]+)$/s;

/** Matches the start of a stored Namespace object in any format: protobuf, encrypted, CBOR or JSON. */
const STORED_NAMESPACE = /^k8s\W|^\u00D9\u00D9\u00F7|^\{.*"kind":\s*"Namespace"/s;

/** The possible first bytes of a stored namespace. Checking them avoids converting most other values to text. */
const FIRST_BYTES: ReadonlySet<number | undefined> = new Set([0x6b, 0xd9, 0x7b]);

/** Whether the value of a {@link NAMESPACE_KEY} was written by an API server. */
export function isStoredNamespace(value: Uint8Array): boolean {
  if (isCompressed(value)) return true;
  return FIRST_BYTES.has(value[0]) && STORED_NAMESPACE.test(Buffer.from(value).toString('latin1'));
}
