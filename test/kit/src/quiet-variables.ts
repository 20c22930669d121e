import { QUIET_SCHEDULE } from '@etcd-ops/local-servers';

/** Environment variables that keep `etcd-ops snapshot` from running scheduled tasks during a test. Flags override them. */
export const QUIET_VARIABLES = {
  ETCD_OPS_SCHEDULE: QUIET_SCHEDULE,
  ETCD_OPS_PROOF_SCHEDULE: QUIET_SCHEDULE,
  ETCD_OPS_DEFRAG_SCHEDULE: QUIET_SCHEDULE,
} as const;

/** Returns `QUIET_VARIABLES` for a `snapshot` command, unless it has a configuration file, whose schedules the variables would override. */
export function quietVariablesFor(words: readonly string[]): Record<string, string> {
  return words[0] === 'snapshot' && !words.some((word) => word.startsWith('--config')) ? QUIET_VARIABLES : {};
}
