import { QUIET_SCHEDULE } from '@etcd-ops/local-servers';

/** Quiet schedules for `etcd-ops snapshot`. Its flags take precedence. */
export const QUIET_VARIABLES = {
  ETCD_OPS_SCHEDULE: QUIET_SCHEDULE,
  ETCD_OPS_PROOF_SCHEDULE: QUIET_SCHEDULE,
  ETCD_OPS_DEFRAG_SCHEDULE: QUIET_SCHEDULE,
} as const;

/** Returns them for the arguments of a command, unless it has no schedules, or a file that they would override. */
export function quietVariablesFor(words: readonly string[]): Record<string, string> {
  return words[0] === 'snapshot' && !words.some((word) => word.startsWith('--config')) ? QUIET_VARIABLES : {};
}
