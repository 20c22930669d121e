export { applyUndelete, planUndelete, type UndeleteContext, type UndeleteTarget } from './undelete.ts';
export type { UndoPlan } from './undo-sequence.ts';
export { requestFields, type UndeleteRequest } from './undelete-request.ts';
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
export { assertWritable } from './write-to-etcd.ts';
export { hasVolumeWork, type VolumeReport } from './volumes/keep-volumes.ts';
export type { OnUrgentVolumes } from './volumes/volumes-first.ts';
export { summarizeNeeds } from './summarize-needs.ts';
export { undeleteCommand } from './undelete-command.ts';

// These give the action its backups and its cluster.
export { backupsInStore } from './backups-in-store.ts';
export { TargetCluster } from './target-cluster.ts';
export type { UndeleteBackups } from './undelete-backups.ts';

// These read the selected keys without a cluster: for manifests, and for a console that does not reach the backups.
export { readManifests } from './read-manifests.ts';
export type { ChosenMoment } from './read-saved-keys.ts';
export { receiveKeys, type SentKeys } from './sent-keys.ts';
