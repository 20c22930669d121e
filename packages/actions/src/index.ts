// Compacting backups
// Defragmentation

// Ensure

// Rollback
export { diffLines, linesOfText } from './diffs/diff-lines.ts';
export { applyRollback, assertAllowed } from './rollback/write-changes.ts';
export { planRollbackForPage, rollBackForPage, type RollbackDoor } from './rollback/console-rollback.ts';
export { confirmedRollback, planRollback, type RollbackPlan } from './rollback/plan-changes.ts';
export { rollbackOverNats } from './rollback/ask-restorers.ts';
export { rollbackCommand, undoRequestOf, withUndoCommand } from './rollback/rollback-command.ts';
export { checkRollbackRequest, type RollbackContext, type RollbackRequest } from './rollback/rollback-request.ts';
export {
  rollbackResultSchema,
  type RollbackChange,
  type RollbackProgress,
  type RollbackResult,
} from './rollback/rollback-result.ts';
export { rollbackShortfall, unequalOf } from './rollback/rollback-shortfall.ts';

// Undelete
export { applyThroughApi } from './undelete/api-server/apply-through-api.ts';
export { planThroughApi } from './undelete/api-server/plan-through-api.ts';
export { assertNoKubeTarget, checkDestination } from './undelete/relocate.ts';
export { applyUndelete, assertWritable } from './undelete/write-to-etcd.ts';
export { predatesNamespace, withoutTerminating } from './undelete/await-namespaces.ts';
export { confirmedPlan, planOutdated } from './undelete/confirm-plan.ts';
export {
  pastForPage,
  planAgainstBackup,
  reportProgress,
  requestOfPage,
  type UndeleteWork,
} from './undelete/console-undelete.ts';
export { KubeTarget } from './undelete/api-server/console-target.ts';
export { PlanSeal } from './undelete/plan-seal.ts';
export { planUndelete } from './undelete/plan-in-etcd.ts';
export { assertHasKeys, describePast, readPast, type Past, type PastDescription } from './undelete/read-past.ts';
export { undeleteOverNats, type RemoteContext } from './undelete/ask-restorers.ts';
export { isHarmless, missingOf, shortfallOf } from './undelete/missing-keys.ts';
export { namerOf, summarizeOutcome, summarizePlan } from './browse/undelete/summarize-plan.ts';
export { backupsInStore } from './undelete/backups-in-store.ts';
export { TargetCluster } from './undelete/target-cluster.ts';
export type { BackupRepository, UndeleteBackups } from './undelete/undelete-backups.ts';
export { undeleteCommand } from './undelete/undelete-command.ts';
export { wantsGenerated, type MomentPoint, type UndeleteRequest } from './undelete/undelete-request.ts';
export {
  undeleteResultSchema,
  type ReportedDeletion,
  type UndeleteProgress,
  type UndeleteResult,
} from './undelete/undelete-result.ts';

// Rehearsing a recovery

// Selections and files of settings
export { readEncryptionConfig } from './selection/encryption-config-files.ts';
export {
  historySource,
  isInAny,
  momentSource,
  repositorySource,
  type KeySource,
  type KeySources,
} from './selection/key-sources.ts';
export { NamedKeys } from './selection/named-keys.ts';
export {
  namesObjects,
  noKey,
  selectKeys,
  wrongKeys,
  type KeysRequest,
  type SelectContext,
  type SelectedKeys,
} from './selection/select-keys.ts';
export { SelectionError } from './selection/selection-error.ts';

// Mirrors

// Members

// Recover

// Restore

// Versions and locks
export { listDeleted, type DeletedRequest } from './deleted/list-deleted.ts';
export { deletedOverNats } from './deleted/remote-deleted.ts';
export { deletedForPage } from './deleted/console-deleted.ts';
