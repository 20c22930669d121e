import { isCompressed } from './compression.ts';

/** Default of kube-apiserver's `--etcd-prefix`. */
export const REGISTRY_PREFIX = '/registry';

/** OpenShift stores the kinds of Kubernetes below the first, and its own below the second, which has no namespaces. */
export const OPENSHIFT_PREFIXES: readonly string[] = ['/kubernetes.io', '/openshift.io'];

/** Returns all prefixes of the cluster whose namespaces lie below this one. */
export function prefixesOfCluster(prefix: string): readonly string[] {
  return prefix === OPENSHIFT_PREFIXES[0] ? OPENSHIFT_PREFIXES : [prefix];
}

/** Every API server creates this namespace and refuses to delete it, so its key shows the prefix. */
export const REGISTRY_WITNESS = '/namespaces/default';

/** The key of a namespace: its registry prefix, and its name. */
export const NAMESPACE_KEY = /^(.*)\/namespaces\/([^/]+)$/s;

/** The start of a namespace as protobuf, encrypted, as CBOR (its self-describing tag), or as JSON. */
const STORED_NAMESPACE = /^k8s\W|^\u00D9\u00D9\u00F7|^\{.*"kind":\s*"Namespace"/s;

/** Spares most other values the conversion to text. */
const FIRST_BYTES: ReadonlySet<number | undefined> = new Set([0x6b, 0xd9, 0x7b]);

/** Whether the value of a {@link NAMESPACE_KEY} was written by an API server. */
export function isStoredNamespace(value: Uint8Array): boolean {
  if (isCompressed(value)) return true;
  return FIRST_BYTES.has(value[0]) && STORED_NAMESPACE.test(Buffer.from(value).toString('latin1'));
}
