// The names of policies, without the rest of the core, which help and completion must not load.
export { DELTA_RETENTIONS, POLICY_NAMES, policyNameOf } from './policy.ts';
