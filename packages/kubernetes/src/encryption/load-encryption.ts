/** The reader of an API server's EncryptionConfiguration, and its ciphers. Loaded only when one is given. */
export async function loadEncryption() {
  const [{ EncryptionConfig }, { readEncryptionRules }] = await Promise.all([
    import('./encryption-config.ts'),
    import('./encryption-rules.ts'),
  ]);
  return { EncryptionConfig, readEncryptionRules };
}
