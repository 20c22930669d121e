/**
 * Implements `etcd-ops undelete`, which restores deleted keys and Kubernetes objects into a running cluster, and the steps that `rollback`
 * shares with it. The rules for individual keys and objects are in `@etcd-ops/undo`.
 *
 * 1. Read: choose the point in time, and read the selected keys from the backups (`choose-keys.ts`, `read-saved-keys.ts`).
 * 2. Plan: compare these keys with etcd (`plan-in-etcd.ts`) or with an API server (`api-server/`, which rollback and diff also use).
 * 3. Prepare, only in interactive use: protect volumes that are at risk, and plan again until terminating claims and namespaces are gone
 *    (`undo-preparation.ts`).
 * 4. Apply (`undo-sequence.ts`): check the confirmation, protect the volumes, write the keys, read them back, and restore the volumes'
 *    reclaim policies.
 * 5. Evaluate: `missing-keys.ts` decides whether everything that the user asked for was restored.
 *
 * Guarantees:
 * - Steps 1 and 2 write nothing.
 * - No key is written before the attempts to protect the volumes have ended.
 * - A reclaim policy that erases the disk is restored only after the writes, and only while the volume is bound to a claim that is not
 *   being deleted.
 * - Every write is conditional, and all state is kept in the cluster, so repeating a request resumes an interrupted run.
 *
 * Terms in the code:
 * - *Saved* keys are the keys that were read from the backups.
 * - A volume is *endangered* if its claim is being deleted and its reclaim policy would erase the disk.
 * - A volume is *kept* while its policy is set to Retain, with its original policy recorded in an annotation.
 * - A *confirmation* is a token that identifies a plan between two processes.
 */
export { endAlarm, openAlarms } from './end-alarms.ts';
export {
  applyUndelete,
  endUndeletedAlarms,
  planUndelete,
  prepareUndelete,
  type UndeleteContext,
  type UndeleteTarget,
} from './undelete.ts';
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
export { kubeTargetFlags, releaseSteps } from './helm-releases.ts';
export { oldDiskSteps, pauseSteps, policySteps, stepSentence, type ManualStep } from './volumes/manual-steps.ts';
export { assertWritable } from './write-to-etcd.ts';
export { hasVolumeWork, type VolumeReport } from './volumes/keep-volumes.ts';

export { summarizeNeeds } from './summarize-needs.ts';
export { undeleteCommand } from './undelete-command.ts';

// These exports connect the action to the backups and to the cluster.
export { backupsInStore, followRepository } from './backups-in-store.ts';
export { TargetCluster } from './target-cluster.ts';
export { clusterIdsOf, type UndeleteBackups } from './undelete-backups.ts';

// These exports read the selected keys without a cluster: to print manifests, and for a console that has no access to the backups.
export { readManifests } from './read-manifests.ts';
export type { ChosenMoment } from './read-saved-keys.ts';
export { receiveKeys, type SentKeys } from './sent-keys.ts';
export { flushedBackups } from './flushed-backups.ts';
