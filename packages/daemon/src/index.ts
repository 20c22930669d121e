/**
 * Combines the services into one process, the daemon, and manages the configuration of a fleet.
 *
 * - `run/` starts and stops a daemon, and keeps its state directory. Begin at `run/start-daemon.ts`.
 * - `standby/` starts that daemon only while this host is the active one. `packages/writer` has the rules.
 * - `backlog/` uploads or discards a stopped daemon's backlog, or includes it in a restore.
 * - `once/` takes a single backup and exits.
 * - `fleet/` reads the fleet file, and changes the clusters that are registered in NATS.
 *
 * `console/`, `nats-config/` and `stored-specs/` are entry points of their own.
 */

// Starting and running a daemon or a single service.
export { DaemonMonitor } from './run/daemon-monitor.ts';
export { followFile } from './run/follow-file.ts';
export { parseAddress } from './run/http-address.ts';
export { runService } from './run/run-service.ts';
export { ALONE, runUntilSignal, type Beside } from './run/run-until-signal.ts';
export { startDaemon, type Daemon, type DaemonOptions, type NatsAccess } from './run/start-daemon.ts';
export { runWhenElected } from './standby/stand-by.ts';

// Checks and warnings at the start.
export { checkEtcd } from './run/check-etcd.ts';
export { faultsOf, readSpecOrFaults } from './run/spec-faults.ts';
export { announceDefaultStorage } from './run/storage-estimate.ts';
export { warnOfV2Keys } from './run/v2-keys.ts';
export { refuseMistakenFolder, refuseMistakenFolders } from './fleet/refuse-mistaken-folders.ts';
export { warnOfLocalStores } from './run/warn-of-local-stores.ts';
export { warnOfPlainText } from './run/warn-of-plain-text.ts';

// Single backups.
export { allowingStale, lacksQuorum } from './once/run-once.ts';
export { backupFirst, takeFullHere, type BackupFirstOptions } from './once/backup-first.ts';
export { endsInGap } from './once/newest-gap.ts';
export { runOnceFromMajority } from './once/once-from-majority.ts';

// The state directory, and what a daemon records in it for other commands.
export { readDaemonRecord, registerDaemon, registeredDaemons, stoppedDaemons } from './run/daemon-register.ts';
export { readFastClockMs } from './run/fast-clock.ts';
export { readFenceProblems, readHostFilesProblems } from './run/host-problems.ts';
export { claimStateDir, claimStateDirOf } from './run/claim-state-dir.ts';
export { deleteStoredBacklogs } from './backlog/delete-stored-backlogs.ts';
export { findStateDir } from './run/find-state-dir.ts';
export { formerStateDir, isInStore, stateDirName, userStateRoot } from './run/state-directory.ts';
export { KEPT_NOTE, readStateProblems } from './run/state-problems.ts';
export { readSetAsideProblems } from './run/set-aside.ts';
export { hasSetAside } from './run/set-aside-paths.ts';
export { UnflushedMark } from './run/unflushed-mark.ts';

// Restoring the changes that a daemon has not uploaded.
export { includeBacklog } from './backlog/include-backlog.ts';

// Connecting to the NATS of a daemon or a fleet.
export { connectFleet, daemonDirectory, readReplicas } from './fleet/fleet-bus.ts';
export { connectRequests, connectTo } from './run/connect-requests.ts';
export { localDaemon } from './run/local-daemon.ts';
export { natsAccess, natsOptionsOf, type NatsOptions, inboxRole } from './run/nats-access.ts';
export { type OpsOptions, opsOptions, requestOptions } from './run/ops-options.ts';

// Backups of a host's own files, such as the certificates of a control plane.
export { sealControlPlaneFiles } from './run/control-plane-files.ts';
export { HostFilesBackup, type StoredHostFiles } from './run/host-files.ts';
export { createHostFilesMetrics, HostFilesAlert, readHostFilesFailures } from './run/host-files-alert.ts';
export { readSealedFiles, renewSealedFiles } from './run/sealed-files.ts';

// The fleet file.
export { changedSettings } from './fleet/changed-settings.ts';
export { sharedEndpoints } from './fleet/cluster-warnings.ts';
export { clusterFileWarnings, settingsFileWarnings } from './fleet/file-warnings.ts';
export { parseClusters, readFleetFile, readFleetText, type Fleet, parseFleet } from './fleet/fleet-file.ts';
export { fleetFileSchema } from './fleet/fleet-schema.ts';
export { natsOfFile, stateDirsOfFile } from './fleet/addresses-of-file.ts';

// The clusters of a running fleet.
export { applyFleet, connectForApply, recordApplyFailure, type ExplainedPlan } from './fleet/apply/apply-fleet.ts';
export { type PlanEntry } from './fleet/apply/explain-plan.ts';
export { keepFleet } from './fleet/apply/keep-fleet.ts';
export { type ClusterChanges } from './fleet/apply/reconcile-fleet.ts';
export { NatsCapacityError } from './fleet/apply/refusals.ts';
export {
  addClusters,
  editCluster,
  registerClusters,
  removeCluster,
  type ClusterChange,
} from './fleet/change-clusters.ts';
export { checkSpec } from './fleet/edit-spec.ts';
export { hasLabels, labelsOf } from './fleet/labels.ts';
export { planFleetRebuild, type RebuildStep } from './fleet/plan-rebuild.ts';
export { readFleetSpec, type ListedSpec, type StoredSpec, readSpecs } from './fleet/read-specs.ts';
