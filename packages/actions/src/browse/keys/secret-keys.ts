import { withoutCompression } from '@etcd-ops/kubernetes/objects';

/**
 * API servers store Secrets under `<--etcd-prefix>/secrets/`. Any prefix counts, because neither backups nor etcd tell which one is right;
 * keys of other programs with such a folder are likely secrets, too.
 */
const IN_SECRETS = /(^|\/)secrets\//;

export function isSecretKey(key: Uint8Array): boolean {
  return IN_SECRETS.test(Buffer.from(key).toString('latin1'));
}

/** Begins Secrets that API servers store as protobuf: a magic number, then a message with `v1` and `Secret`. */
const STORED_SECRET = Buffer.from('k8s\0\n\f\n\u0002v1\u0012\u0006Secret', 'latin1');
const JSON_SECRET = /"kind"\s*:\s*"Secret"/;

/** Returns whether a value is a Secret, or JSON that contains one: a copy may have any key. */
export function isSecretValue(value: Uint8Array): boolean {
  const bytes = withoutCompression(value);
  if (bytes.subarray(0, STORED_SECRET.length).equals(STORED_SECRET)) return true;
  return bytes.includes('"Secret"') && JSON_SECRET.test(bytes.toString('latin1'));
}
