/**
 * The progress record that `etcd-ops recover --ssh` keeps on each host. The recovery writes the record, and the health report reads it. If
 * an interrupted recovery causes an outage, the report can then show the command that resumes the recovery.
 */
export {
  newClusterId,
  previousClusterId,
  type HostRecord,
  RECORD_FOLDER,
  newestRecord,
  isRecent,
  parseRecord,
  RECORD_FILE,
  SNAPSHOT_FILE,
  currentClusterId,
  hasServed,
  stateFlags,
  typedAction,
} from './host-record.ts';
export { STEPS, type StepName, STEP_NAMES, stepsLeft, type HostAction, hasSwapped } from './host-steps.ts';
export { readHostRecovery, recoveryFactsOf, withRecovery } from './unfinished-recovery.ts';
