// Handles the target StatefulSet of a restore from `restore.source`. If the StatefulSet has its own EtcdBackup, that EtcdBackup is used to
// back up etcd's current data before the restore replaces it.
import { callApi, listAnswerSchema } from '@etcd-ops/bus';
import { isEtcdOpsError, objectLocation } from '@etcd-ops/core';
import { backupOfCluster } from '@etcd-ops/service-kit';
import { describeThrown } from '../../control/conditions.ts';
import { taskCommand } from '../../control/task-command.ts';
import type { TaskPlan } from '../../resources/task-plan.ts';
import { planDespiteLoss, storeWaitingChanges } from '../../tasks/moments.ts';
import { TaskFailure, TaskWaits, type TaskRun } from '../../tasks/task-run.ts';
import { judgeTarget, type Target } from '../restore-target.ts';
import { ownCluster, usesTls } from '../target-access.ts';
import { findApprovedState, type PlannedState } from './plan-source.ts';
import { restoredRepository } from './restored-repository.ts';
import type { Repository } from './source-access.ts';
import { serviceEndpoint, taskCredentials } from './task-credentials.ts';

const NOT_SAVED =
  'After the restore, the current data of the StatefulSet will remain only on its volumes. You must restart the clients of this etcd.';

interface PlannedTarget {
  target: NonNullable<TaskPlan['target']>;
  sentence: string;
  warnings: string[];
}

/** Describes what happens to etcd's current data. It throws if that data could be backed up first, but the task would not do so. */
export async function planSourceTarget(run: TaskRun, restoreTarget: Target): Promise<PlannedTarget> {
  const { backupName } = run.task.spec;
  if (backupName === undefined) return await planWithoutBackup(run, restoreTarget);
  const { name } = restoreTarget.set.metadata;
  const ownSpec = run.cluster();
  const target = await judgeTarget(restoreTarget, ownSpec.endpoints, run.reportedMembers());
  const backedUpEtcd = `the etcd at ${ownSpec.endpoints.join(', ')}, which the EtcdBackup ${backupName} backs up`;
  if (target === 'OtherCluster') {
    throw new TaskFailure(
      `The StatefulSet ${name} is not ${backedUpEtcd}. When restore.source is set, backupName must name the EtcdBackup of the StatefulSet itself, not that of the source. Leave out backupName if the StatefulSet has no EtcdBackup.`,
    );
  }
  const warnings = target === 'Unknown' ? [`Make sure that ${name} is ${backedUpEtcd}.`] : [];
  // In these two cases, the current state cannot be saved: the EtcdBackup writes to the source itself, or may not write at all.
  if (isSource(run, ownSpec)) return { target, sentence: describeWriterToSource(backupName), warnings };
  if (run.isRefusedWriter()) return { target, sentence: NOT_SAVED, warnings };
  // Test the store now. Otherwise a failure of the store would be noticed only after etcd has stopped.
  try {
    await callApi(run.operator.context.ops, 'list', { cluster: ownSpec.name }, { answer: listAnswerSchema });
  } catch (error) {
    if (!isEtcdOpsError(error, 'NO_BACKUP')) {
      throw new TaskWaits(
        `The EtcdBackup ${backupName} cannot save the current state. To restore without saving it, suspend the EtcdBackup, and create a task without backupName. ${describeThrown(error)}`,
      );
    }
  }
  return {
    target,
    sentence: `The EtcdBackup ${backupName} first pins the current state (keeps it in the backups), and resumes its backups after the restore.`,
    warnings,
  };
}

async function planWithoutBackup(run: TaskRun, restoreTarget: Target): Promise<PlannedTarget> {
  const { metadata, spec } = run.task;
  const { etcd, ...restore } = spec.restore!;
  const { name } = restoreTarget.set.metadata;
  const ownSpec = await ownCluster(run, restoreTarget);
  const ownBackupName = ownSpec && backupOfCluster(ownSpec)?.name;
  if (ownSpec !== undefined && !isSource(run, ownSpec)) {
    throw new TaskFailure(
      `${name} has the EtcdBackup ${ownBackupName}. Set that EtcdBackup in backupName, so that the current state is saved first: ${taskCommand({ ...metadata, name: ownBackupName }, { restore })}. If the store of that EtcdBackup is lost, suspend the EtcdBackup instead.`,
    );
  }
  if (etcd?.tls === undefined && usesTls(run, restoreTarget)) {
    throw new TaskFailure(
      `${name} uses TLS. The task needs certificates to check the restored etcd. Set them in restore.etcd.tls.`,
    );
  }
  // Throw TaskWaits now if `restore.etcd.service` does not select the pods of this StatefulSet.
  await serviceEndpoint(run, restoreTarget);
  const sentence =
    ownBackupName === undefined
      ? `${name} has no running backup that the operator knows of. ${NOT_SAVED}`
      : describeWriterToSource(ownBackupName);
  // Without `backupName`, the StatefulSet counts as a different cluster, so no state of it is saved or pinned.
  return { target: 'OtherCluster', sentence, warnings: [] };
}

function describeWriterToSource(backup: string): string {
  return `The EtcdBackup ${backup} WRITES to a bucket and a repository with the same names as those in restore.source. If you are only practising a restore, delete that EtcdBackup. This task does not save the current state in the backups, so the current data will remain only on the volumes.`;
}

/** Returns whether a repository has the source's bucket and name. Endpoints are not compared, because a server can have several names. */
function isSource(run: TaskRun, { name, store }: Repository): boolean {
  const source = restoredRepository(run);
  return name === source.name && objectLocation(store, name) === objectLocation(source.store, name);
}

/**
 * Warns that the restore also brings back the etcd users of the source repository.
 * @throws TaskWaits, TaskFailure if, after the restore, neither the task's check of etcd nor the EtcdBackup could authenticate to etcd.
 */
export async function planSourceUsers(run: TaskRun, { source }: PlannedState): Promise<string[]> {
  if (source?.authEnabled !== true) return [];
  const { auth, maintenanceAuth, tls } = await taskCredentials(run);
  const { backupName } = run.task.spec;
  const authWarning = `The restored state has authentication enabled, with the users, roles and passwords of ${source.facts.repository}.`;
  if ((auth ?? maintenanceAuth) !== undefined) return [authWarning];
  if (tls?.certFile !== undefined) {
    return [`${authWarning} The common name (CN) of the client certificate must be one of these users.`];
  }
  const hint =
    'With restore.keepPassword: true, that user gets the password from your Secret instead of the password in the backup.';
  throw backupName === undefined
    ? new TaskFailure(`${authWarning} Set one of these users in restore.etcd.auth. ${hint}`)
    : new TaskWaits(`${authWarning} Set one of these users in etcd.auth of the EtcdBackup ${backupName}. ${hint}`);
}

/** Returns whether the task backs up etcd's current data before replacing it, and pins that backup so that retention keeps it. */
export function savesReplacedState(run: TaskRun): boolean {
  // If the EtcdBackup belongs to another etcd, its backups cannot contain the state that is replaced.
  if (run.status.plan?.target === 'OtherCluster') return false;
  return run.task.spec.restore!.source === undefined || !isSource(run, run.cluster());
}

/** Returns the bumped revision. It exceeds every revision that clients may have seen, in the source cluster or in the replaced etcd. */
export async function raiseAboveBoth(run: TaskRun): Promise<number> {
  const sourcePlan = await findApprovedState(run);
  if (sourcePlan === undefined) {
    throw new TaskFailure('The repository in restore.source has changed since the plan was approved.');
  }
  if (!savesReplacedState(run)) return sourcePlan.bumped!.revision;
  await storeWaitingChanges(run);
  const ownPlan = await planDespiteLoss(run, { safeBump: true, allowOlder: true }).catch((error: unknown) => {
    // Ignore a permanent error, because missing or damaged backups may be the reason for this restore.
    if (isEtcdOpsError(error) && !error.retriable) return undefined;
    throw error;
  });
  return Math.max(sourcePlan.bumped!.revision, ownPlan?.bumped?.revision ?? 0);
}
