/** The key through which API servers coordinate compactions. Source: k8s.io/apiserver, storage/etcd3/compact.go. */
const COMPACT_KEY = 'compact_rev_key';
/** The prefix of the keys of etcd-ops itself, such as the checkpoints of mirrors. */
const OWN_PREFIX = '/etcd-ops/';

/**
 * Returns whether a key holds internal state of the API servers or of etcd-ops. A rollback or copy must never write these keys.
 * @param key The key's bytes as latin1 text.
 */
export function isProtectedKey(key: string): boolean {
  return key === COMPACT_KEY || key.startsWith(OWN_PREFIX);
}
