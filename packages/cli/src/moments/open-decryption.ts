import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import type { EncryptionAtRestOptions, FoundKeysOptions } from '../options/kubernetes-options.ts';
import type { DecryptedValues } from './decrypted-values.ts';

/**
 * Loads the keys of `--encryption-config`, for values that Kubernetes has encrypted at rest. Without that flag it returns undefined, and
 * does not import the YAML and cipher modules.
 */
export async function openDecryption({
  encryptionConfig = [],
}: EncryptionAtRestOptions): Promise<DecryptedValues | undefined> {
  if (encryptionConfig.length === 0) return undefined;
  const { DecryptedValues } = await import('./decrypted-values.ts');
  return await DecryptedValues.open(encryptionConfig);
}

/** Returns the keys of `--encryption-config`, or else the keys of the Kubernetes API server on this host. */
export async function openApiServerKeys(
  options: EncryptionAtRestOptions & FoundKeysOptions,
): Promise<EncryptionConfig | undefined> {
  return (await openDecryption(options))?.config ?? options.foundKeys;
}
