import { withoutCompression } from '@etcd-ops/kubernetes/objects';

/**
 * Matches the keys of Secrets, which API servers store under `<--etcd-prefix>/secrets/`. The pattern accepts any prefix, because neither
 * the backups nor etcd record the value of `--etcd-prefix`. It also matches other programs' keys in a `secrets` folder, which are probably
 * secret too.
 */
const IN_SECRETS = /(^|\/)secrets\//;

export function isSecretKey(key: Uint8Array): boolean {
  return IN_SECRETS.test(Buffer.from(key).toString('latin1'));
}

/** The first bytes of a Secret that an API server stores as protobuf: a magic number, then a message with `v1` and `Secret`. */
const STORED_SECRET = Buffer.from('k8s\0\n\f\n\u0002v1\u0012\u0006Secret', 'latin1');
const JSON_SECRET = /"kind"\s*:\s*"Secret"/;

/** Returns whether a value is a Secret, or JSON that contains one. A copy of a Secret may be stored under any key. */
export function isSecretValue(value: Uint8Array): boolean {
  const bytes = withoutCompression(value);
  if (bytes.subarray(0, STORED_SECRET.length).equals(STORED_SECRET)) return true;
  return bytes.includes('"Secret"') && JSON_SECRET.test(bytes.toString('latin1'));
}
