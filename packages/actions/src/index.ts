export { fileName } from './start-files/member-file-name.ts';
export { etcdFlags, renderEnvironment } from './start-files/render.ts';
export { refuseEtcdConfig, withEtcdConfigRefused } from './start-files/etcd-config-problem.ts';
export { learnSettings } from './start-files/learn-settings.ts';
export { settingsNotes } from './start-files/settings-notes.ts';
export type { MemberStart } from './start-files/member-start.ts';
export { planStart } from './start-files/start-plan.ts';
export { writeStartFiles, type StartFiles } from './start-files/write-start-files.ts';
export {
  describeFailureIn,
  describeFailure,
  failureLine,
  type FailureDescription,
} from './failures/describe-failure.ts';

// Compacting backups
export { planCompaction, type HistoryOptions } from './compact/compact-plan.ts';
export { storeCompacted } from './compact/store-compacted.ts';
// Defragmentation
export { readClusterView, type MemberView } from './defrag/cluster-view.ts';
export { NOSPACE_RECLAIM_BYTES_MIN, reclaimableBytes } from './defrag/defrag-plan.ts';
export { defragCluster, type DefragReport, type DefragOptions } from './defrag/defrag.ts';

// Ensure
export { applyEnsure, ensureResult, type Ensured } from './ensure/apply-ensure.ts';
export type { EnsureRequest } from './ensure/ensure-request.ts';
export { ensureResultSchema } from './ensure/ensure-result.ts';
export { planEnsure, type EnsureContext } from './ensure/plan-ensure.ts';

// Rollback
export { diffLines, linesOfText } from './diffs/diff-lines.ts';
export { applyRollback, assertAllowed } from './rollback/apply-rollback.ts';
export { planRollbackForPage, rollBackForPage, type RollbackDoor } from './rollback/console-rollback.ts';
export { confirmedRollback, planRollback, type RollbackPlan } from './rollback/plan-rollback.ts';
export { rollbackOverNats } from './rollback/remote-rollback.ts';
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
export { fileAsRepository } from './restore/snapshot-file.ts';
export { applyThroughApi } from './undelete/api-server/apply-through-api.ts';
export { planThroughApi } from './undelete/api-server/plan-through-api.ts';
export { assertNoKubeTarget, checkDestination } from './undelete/relocate.ts';
export { applyUndelete, assertWritable } from './undelete/apply-undelete.ts';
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
export { planUndelete } from './undelete/plan-undelete.ts';
export { assertHasKeys, describePast, readPast, type Past, type PastDescription } from './undelete/read-past.ts';
export { undeleteOverNats, type RemoteContext } from './undelete/remote-undelete.ts';
export { isHarmless, missingOf, shortfallOf } from './undelete/shortfall.ts';
export { namerOf, summarizeOutcome, summarizePlan } from './undelete/summarize-plan.ts';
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
export { checkRestoredCluster } from './verify/check-restored-cluster.ts';
export { makeThrowawayCertificate } from './verify/throwaway-certificate.ts';
export { findEtcds } from './verify/installed-etcd.ts';
export { rehearseRecovery } from './verify/rehearse-recovery.ts';

// Selections and files of settings
export { readEncryptionConfig } from './settings/encryption-config-files.ts';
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
export { NoPlainValue, plainValue } from './settings/plain-value.ts';
export { readYaml, type YamlFault } from './settings/read-yaml.ts';
export { readSettingsText } from './settings/settings-text.ts';

// Mirrors
export { compareMirror } from './mirror/compare-mirror.ts';
export { listMirrors, type MirrorContext, type MirrorSource } from './mirror/mirror-context.ts';
export { mirrorOrderSchema, type MirrorOrder, type NamedRevision } from './mirror/mirror-request.ts';
export {
  mirrorComparisonSchema,
  mirroredSchema,
  mirrorStatusSchema,
  type ClientChanges,
  type MirrorComparison,
  type MirrorStatus,
} from './mirror/mirror-result.ts';
export { mirrorPosition, readMirrorStatus } from './mirror/mirror-status.ts';
export { applyMirrorOrder, mirrorIsPromoted, planMirrorOrder } from './mirror/order-mirror.ts';
export { signOfLifePrefix, type SignOfLife } from './mirror/records/sign-of-life.ts';
export {
  SKIPS_MAX,
  type Checkpoint,
  type Orders,
  type Skip,
  decodeCheckpoint,
  isRepairOrdered,
  nameOfCheckpoint,
  checkpointKey,
  encodeRecord,
  ordersKey,
} from './mirror/records/checkpoint.ts';
export { compareSides, type CompareOptions, type Difference, comparePages } from './mirror/records/compare-sides.ts';
export { readCompared, type Compared, NAMED_MAX, writeCompared } from './mirror/records/compared-record.ts';
export {
  KeyMapping,
  refusePattern,
  startsWith,
  MIRRORS_PREFIX,
  watchedRange,
  isReserved,
} from './mirror/records/key-mapping.ts';
export { readLeaseRecords, recordKey, recordOf, type LeaseRecord } from './mirror/records/lease-records.ts';
export { FOREGROUND_SHARE, BACKGROUND_SHARE, paced, type Pace } from './mirror/records/paced-pages.ts';
export {
  hasReachedEnd,
  endNotStored,
  endsOnLaterTimeline,
  mustUndoPart,
  orderedState,
} from './mirror/records/promotion.ts';
export { skipsOn, atTarget, mayHaveKept, mayHaveSkipped, lacksHead, liesAhead } from './mirror/records/skips.ts';
export type { SourceState, ReadableState } from './mirror/records/source-state.ts';
export { MirrorTarget, type NewCheckpoint, tooLarge } from './mirror/records/target.ts';

// Members
export {
  applyMemberChange,
  memberChangeResult,
  planMemberChange,
  type MemberChangePlan,
} from './members/change-members.ts';
export {
  pause,
  type FullWish,
  type MemberContext,
  type MemberEvent,
  type TakenFull,
} from './members/member-context.ts';
export type { Change } from './members/members-request.ts';
export { memberChangeResultSchema, type MemberChangeResult } from './members/members-result.ts';

// Recover
export { awaitJob } from './recover/await-job.ts';
export { hostCommands } from './recover/host-commands.ts';
export { planQuorumRecovery, type QuorumContext, type QuorumPlan } from './recover/plan-quorum.ts';
export { clusterIdOf, readRecord, writeRecord, type QuorumRecord } from './recover/quorum-record.ts';
export {
  applyMemberRecovery,
  memberRecoveryResult,
  planMemberRecovery,
  type MemberRecoveryContext,
  type MemberRecoveryPlan,
} from './recover/recover-member.ts';
export {
  applyQuorumRecovery,
  awaitNewCluster,
  hostStepsOf,
  onHostsResult,
  type MadeCluster,
} from './recover/recover-quorum.ts';
export {
  memberRecoveryResultSchema,
  newClusterResultSchema,
  onHostsResultSchema,
  spaceResultSchema,
  type OnHostsResult,
  type SpaceResult,
} from './recover/recover-result.ts';
export { recoverySteps } from './recover/recovery-order.ts';
export { applySpaceRecovery, planSpaceRecovery, spaceResult } from './recover/recover-space.ts';

// Restore
export { adoptRepository, type AdoptedRepository } from './restore/adopted-repository.ts';
export { applyClusterRestore, applyRestoreToFile, type RestorePlace } from './restore/apply-restore.ts';
export { type BackupOrigin, describeOrigin, originOf, writerOf, writersOf } from './restore/backup-origin.ts';
export { describeChosen } from './restore/chosen.ts';
export { describeRestore, describeRestorePlan } from './restore/describe-restore.ts';
export { forecastRestore, type ForecastRestore } from './restore/forecast-restore.ts';
export { formerNameLines } from './restore/former-name.ts';
export { type MemberPlan, placeFor, planMemberDirectories } from './restore/member-directories.ts';
export { giveMembersTo, giveTo, missingParents, type Owner, parseOwner } from './restore/owner.ts';
export { beforeDeleteInFile, planClusterRestore, type PlannedRestore } from './restore/plan-restore.ts';
export { type SayChange, settleChanges, type StateChanges, type WantedChanges } from './restore/restore-changes.ts';
export type { RestoreBackups, RestoreContext, RestoreWish } from './restore/restore-request.ts';
export { restorePlanSchema, restoreResultSchema } from './restore/restore-result.ts';
export { deletedObjectsOf, settleMoment } from './restore/settle-moment.ts';
export { snapshotDownloads } from './restore/snapshot-downloads.ts';
export { FILE_CLUSTER, planSnapshotFile } from './restore/snapshot-file.ts';
export type { AccountFiles } from './restore/owner.ts';

// Versions and locks
export { describeChanges } from './versions/describe-changes.ts';
export { ALLOW_VERSIONS, explainByVersions, mayLieInVersions } from './versions/explain-by-versions.ts';
export { protectionDocument, protectionSchema, protectResultSchema } from './versions/protect-result.ts';
export { applyProtect, planProtect, previewProtect, type Protected, type ProtectPlan } from './versions/protect.ts';
export { listDeleted, type DeletedRequest } from './deleted/list-deleted.ts';
export { deletedOverNats } from './deleted/remote-deleted.ts';
export { deletedForPage } from './deleted/console-deleted.ts';
