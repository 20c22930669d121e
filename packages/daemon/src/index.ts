export { changedSettings } from './fleet/changed-settings.ts';
export { sharedEndpoints } from './fleet/cluster-warnings.ts';
export { clusterFileWarnings, settingsFileWarnings } from './fleet/file-warnings.ts';
export { parseClusters, readFleetFile, type Fleet, parseFleet } from './fleet/fleet-file.ts';
export { backupFirst, takeFullHere, type BackupFirstOptions } from './once/backup-first.ts';
export { runOnceFromMajority } from './once/once-from-majority.ts';
export { connectRequests, connectTo } from './run/connect-requests.ts';
export { type ClusterChanges } from './fleet/apply/reconcile-fleet.ts';
export { checkEtcd } from './run/check-etcd.ts';
export { readDaemonRecord, registerDaemon, registeredDaemons, stoppedDaemons } from './run/daemon-register.ts';
export { DaemonMonitor } from './run/daemon-monitor.ts';
export { localDaemon } from './run/local-daemon.ts';
export { natsAccess, natsOptionsOf, type NatsOptions, inboxRole } from './run/nats-access.ts';
export { type OpsOptions, opsOptions, requestOptions } from './run/ops-options.ts';
export { faultsOf, readSpecOrFaults } from './run/spec-faults.ts';
export { startDaemon, type Daemon, type DaemonOptions, type NatsAccess } from './run/start-daemon.ts';
export { warnOfV2Keys } from './run/v2-keys.ts';
export { runService } from './run/run-service.ts';
export { createHostFilesMetrics, HostFilesAlert, readHostFilesFailures } from './run/host-files-alert.ts';
export { checkSpec } from './fleet/edit-spec.ts';
export { connectFleet, daemonDirectory, readReplicas } from './fleet/fleet-bus.ts';
export { hasLabels, labelsOf } from './fleet/labels.ts';
export { readFleetSpec, type ListedSpec, type StoredSpec, readSpecs } from './fleet/read-specs.ts';
export { finishStateMove } from './run/move-state.ts';
export { isInStore, MOVE_NOTE, stateDirectory } from './run/state-directory.ts';
export { HostFilesBackup, type StoredHostFiles } from './run/host-files.ts';
export { runWhenElected } from './standby/stand-by.ts';
export { announceDefaultStorage } from './run/storage-estimate.ts';
export { fleetFileSchema } from './fleet/fleet-schema.ts';
export { applyFleet, connectForApply, recordApplyFailure, type ExplainedPlan } from './fleet/apply/apply-fleet.ts';
export { keepFleet } from './fleet/apply/keep-fleet.ts';
export { type PlanEntry } from './fleet/apply/explain-plan.ts';
export { NatsCapacityError } from './fleet/apply/refusals.ts';
export {
  addClusters,
  editCluster,
  registerClusters,
  removeCluster,
  type ClusterChange,
} from './fleet/change-clusters.ts';
export { defaultStateDir, natsOfFile } from './fleet/places-of-file.ts';
export { planFleetRebuild, type RebuildStep } from './fleet/plan-rebuild.ts';
export { followFile } from './run/follow-file.ts';
export { parseAddress } from './run/http-address.ts';
export { ALONE, runUntilSignal, type Beside } from './run/run-until-signal.ts';
export { warnOfLocalStores } from './run/warn-of-local-stores.ts';
export { warnOfPlainText } from './run/warn-of-plain-text.ts';
export { readFastClockMs } from './run/fast-clock.ts';
export { readFenceProblems, readHostFilesProblems } from './run/host-problems.ts';
export { sealControlPlaneFiles } from './run/control-plane-files.ts';
export { readSealedFiles, renewSealedFiles } from './run/sealed-files.ts';
export { UnflushedMark } from './run/unflushed-mark.ts';
export { readStateProblems } from './run/state-problems.ts';
