import type { EncryptionAtRestOptions } from '../options/kubernetes-options.ts';
import type { DecryptedValues } from './decrypted-values.ts';

/** Returns undefined without `--encryption-config`, and then loads neither YAML nor ciphers. */
export async function openDecryption({
  encryptionConfig = [],
}: EncryptionAtRestOptions): Promise<DecryptedValues | undefined> {
  if (encryptionConfig.length === 0) return undefined;
  const { DecryptedValues } = await import('./decrypted-values.ts');
  return await DecryptedValues.open(encryptionConfig);
}
