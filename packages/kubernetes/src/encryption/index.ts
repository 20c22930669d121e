export type { EncryptionConfig, EncryptionRule } from './encryption-config.ts';
export type { RulesFault } from './encryption-rules.ts';
export { loadEncryption } from './load-encryption.ts';
