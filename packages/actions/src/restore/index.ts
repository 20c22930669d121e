export { adoptRepository, type AdoptedRepository } from './adopted-repository.ts';
export { TERM_FALLS } from './applications/raft-term.ts';
export { v2Warning } from './applications/v2-warning.ts';
export { applyClusterRestore, applyRestoreToFile, type AppliedRestore } from './apply-restore.ts';
export { type BackupOrigin, describeOrigin } from './backup-origin.ts';
export { checkRestore } from './check-restore.ts';
export { chooseMembers } from './choose-members.ts';
export { describeChosen, summarizePlan } from './chosen.ts';
export { describeRestore, describeRestorePlan, describeWarnings } from './describe-restore.ts';
export { nearestExisting } from './disk-warnings.ts';
export { forecastRestore, type ForecastRestore } from './forecast-restore.ts';
export { formerNameLines } from './former-name.ts';
export { discardFill, fillMember, isFilled } from './in-place/fill-member.ts';
export { ASIDE, asideName, type InPlace, STAGED, stagedName } from './in-place/folder-names.ts';
export { readBackupWriters } from './backup-origin.ts';
export { checkNewerData } from './in-place/newer-data.ts';
export { refuseOtherCluster } from './in-place/other-cluster.ts';
export { applyInPlace, planInPlace } from './in-place/restore-in-place.ts';
export { openStoppedMember } from './in-place/stopped-member.ts';
export { swapMember } from './in-place/swap-member.ts';
export {
  expandMemberPath,
  memberList,
  type MemberPlan,
  planMemberDirectories,
  recordedMemberOptions,
} from './member-directories.ts';
export { asFlags, type FormatOptions, otherMembersWarnings } from './member-warnings.ts';
export { nextStep } from './next-step.ts';
export {
  type FormatRestore,
  memberRestore,
  otherMemberRestores,
  refuseRelativeTime,
  REPLACED_OPTIONS,
} from './other-members.ts';
export { parseOwner } from './owner.ts';
export { comparePasswords, hashPasswords } from './passwords.ts';
export { beforeDeleteInFile, planClusterRestore, type PlannedRestore, withWarnings } from './plan-restore.ts';
export { previewInPlace, previewRestore } from './preview-restore.ts';
export {
  type SayChange,
  pickChanges,
  refuseCompactedHistory,
  settleChanges,
  type StateChanges,
  type WantedChanges,
} from './restore-changes.ts';
export type { RestoreBackups, WantedRestore } from './restore-request.ts';
export { restorePlanSchema, restoreResultSchema } from './restore-result.ts';
export { withBumpFor } from './revision-bump.ts';
export { runEngine } from './run-engine.ts';
export { deletedObjectsOf } from '../moment/settle-moment.ts';
export { snapshotDownloads } from './snapshot-downloads.ts';
export { FILE_CLUSTER, fileAsRepository } from './snapshot-file.ts';
