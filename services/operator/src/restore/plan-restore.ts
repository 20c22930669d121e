import { callApi, listAnswerSchema } from '@etcd-ops/bus';
import type { TaskPlan } from '../resources/etcd-task.ts';
import { momentFields, NOT_THE_PRESENT, planMoment, storeWaitingChanges } from '../tasks/moments.ts';
import { TaskFailure, TaskWaits, type TaskRun } from '../tasks/task-run.ts';
import { defaultMoment, type DefaultMoment } from './default-moment.ts';
import { pauseFirst } from './other-owners.ts';
import { planMembers } from './plan-members.ts';
import { statefulSetPath, type StatefulSet } from './stateful-set.ts';

export async function findStatefulSet({ task, operator }: TaskRun): Promise<StatefulSet | undefined> {
  return await operator.api.get(statefulSetPath(task.metadata.namespace, task.spec.restore!.statefulSetName));
}

/** Reads the StatefulSet and the backups, and changes neither. The plan names a revision, so "the newest" cannot move after the approval. */
export async function planRestore(run: TaskRun): Promise<Omit<TaskPlan, 'id'>> {
  const { task, operator } = run;
  const restore = task.spec.restore!;
  const { statefulSetName: name, to } = restore;
  const { encryption, identityFile } = run.cluster();
  if (encryption !== undefined && identityFile === undefined) {
    throw new TaskWaits(
      `The backups are encrypted. Name a private key in encryption.identity of the EtcdBackup ${task.spec.backupName}.`,
    );
  }
  const set = await findStatefulSet(run);
  if (set === undefined) throw new TaskWaits(`There is no StatefulSet ${name} in this namespace.`);
  const { members, clusterToken, warnings: ofSet } = planMembers(set, restore);
  for (const claim of new Set(members.flatMap(({ data, wal = data }) => [data.claim, wal.claim]))) {
    const found = await operator.api.get(
      `/api/v1/namespaces/${task.metadata.namespace}/persistentvolumeclaims/${claim}`,
    );
    if (found !== undefined) continue;
    throw new TaskWaits(
      `There is no PersistentVolumeClaim ${claim}. A StatefulSet creates it when it starts that member.`,
    );
  }
  const isCurrent = (await storeWaitingChanges(run)) || to !== undefined;
  const chosen = to === undefined ? await chooseMoment(run) : { to, warnings: [] };
  const {
    timeline,
    revision,
    latestObserved,
    database,
    warnings: ofBackups,
  } = await planMoment(run, momentFields(chosen.to));
  if (database?.overQuota === 'live-keys') {
    throw new TaskFailure(
      `The keys of revision ${revision} exceed the quota of etcd, which would refuse all writes. Restore it by command.`,
    );
  }
  const warnings = [...chosen.warnings, ...ofSet, ...ofBackups, ...(isCurrent ? [] : [NOT_THE_PRESENT])];
  const owners = pauseFirst(set);
  const reached = latestObserved === undefined ? '' : `, reached by ${latestObserved}`;
  return {
    summary: `Replaces the data of ${name} by revision ${revision} of timeline ${timeline}${reached}. All later changes are undone, and etcd is down meanwhile.`,
    timeline,
    revision,
    changes: [
      `scale ${name} to 0`,
      ...members.map(
        ({ name: member, peerUrls, data }) =>
          `restore ${member} (${peerUrls.join(', ')}) into ${data.path} on ${data.claim}`,
      ),
      'move the old data aside on each volume',
      `scale ${name} to ${members.length}, with a raised revision`,
      'read, write, and compare the members',
    ],
    warnings: warnings.length === 0 ? undefined : warnings,
    pauseFirst: owners.length === 0 ? undefined : owners,
    statefulSetUid: set.metadata.uid,
    wasStopped: set.spec.replicas === 0,
    clusterToken,
    members,
  };
}

async function chooseMoment(run: TaskRun): Promise<DefaultMoment> {
  const { ops, clock } = run.operator.context;
  const { ranges } = await callApi(ops, 'list', { cluster: run.cluster().name }, { answer: listAnswerSchema });
  return defaultMoment(ranges, clock.now());
}
