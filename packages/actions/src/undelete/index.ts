/**
 * Undelete, and the steps that rollback shares with it. The rules for single keys and objects are in `@etcd-ops/undo`.
 *
 * 1. Read: choose the moment, and read the selected keys from it (`choose-keys.ts`, `read-saved-keys.ts`).
 * 2. Plan: compare them with etcd (`plan-in-etcd.ts`) or with an API server (`api-server/`, which also serves rollback and diff).
 * 3. Prepare, only for a user who waits: keep endangered volumes, and plan again until terminating claims and namespaces are gone
 *    (`undo-preparation.ts`).
 * 4. Apply (`undo-sequence.ts`): check the approval, keep the volumes, write the keys, read them back, and return the volumes' policies.
 * 5. Judge: `missing-keys.ts` decides whether all that was asked for is back.
 *
 * What always holds:
 * - Steps 1 and 2 write nothing.
 * - No key is written before the attempts to keep the volumes have ended.
 * - A volume gets an erasing policy only after the writes, and only while it is bound to a claim that stays.
 * - Every write is conditional, and all state is in the cluster, so the same request continues an interrupted one.
 *
 * Terms: saved keys are those of the backups. A volume is endangered if its policy erases the disk and its claim is going. It is kept
 * while it has the policy Retain and notes its own in an annotation. A confirmation identifies a plan between two processes.
 */
export { applyUndelete, planUndelete, prepareUndelete, type UndeleteContext, type UndeleteTarget } from './undelete.ts';
export type { UndoPlan } from './undo-plan.ts';
export { namesMoment, requestFields, type UndeleteRequest } from './undelete-request.ts';
export {
  keyNamer,
  undeleteResultSchema,
  type ReportedDeletion,
  type UndeleteProgress,
  type UndeleteResult,
} from './undelete-result.ts';
export { isPlanOutdated } from './confirm-plan.ts';
export { isHarmless, missingKeys, undeleteFailure } from './missing-keys.ts';
export { assertNoKubeTarget } from './relocate.ts';
export type { UndoDialog, VolumeDialog } from './undo-preparation.ts';
export { oldDiskSteps, pauseSteps, policySteps, type ManualStep } from './volumes/manual-steps.ts';
export { assertWritable } from './write-to-etcd.ts';
export { hasVolumeWork, type VolumeReport } from './volumes/keep-volumes.ts';

export { summarizeNeeds } from './summarize-needs.ts';
export { undeleteCommand } from './undelete-command.ts';

// These give the action its backups and its cluster.
export { backupsInStore, followRepository } from './backups-in-store.ts';
export { TargetCluster } from './target-cluster.ts';
export type { UndeleteBackups } from './undelete-backups.ts';

// These read the selected keys without a cluster: for manifests, and for a console that does not reach the backups.
export { readManifests } from './read-manifests.ts';
export type { ChosenMoment } from './read-saved-keys.ts';
export { receiveKeys, type SentKeys } from './sent-keys.ts';
export { flushedBackups } from './flushed-backups.ts';
