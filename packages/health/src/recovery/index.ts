/**
 * The progress record that `etcd-ops recover --ssh` keeps on each host. The recovery writes it, and the health report reads it, so that an
 * outage which an interrupted recovery has caused is reported with the command that resumes it.
 */
export {
  newClusterId,
  previousClusterId,
  type HostRecord,
  RECORD_FOLDER,
  newestRecord,
  isRecent,
  parseRecord,
  readRecoveredIds,
  RECORD_FILE,
  SNAPSHOT_FILE,
  currentClusterId,
  hasServed,
  stateFlags,
  typedAction,
} from './host-record.ts';
export { STEPS, type StepName, STEP_NAMES, stepsLeft, type HostAction, hasSwapped } from './host-steps.ts';
export { readHostRecovery, recoveryFactsOf, withRecovery } from './unfinished-recovery.ts';
