// Exports the names of the retention policies separately, so that help and shell completion need not load the rest of the core package.
export { DELTA_RETENTIONS, POLICY_NAMES, policyNameOf } from './policy.ts';
