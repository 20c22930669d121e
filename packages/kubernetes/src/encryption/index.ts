export { EncryptionConfig, type EncryptionRule } from './encryption-config.ts';
export { readEncryptionRules, type RulesFault } from './encryption-rules.ts';
