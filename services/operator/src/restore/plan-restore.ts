import { isEtcdOpsError, runAsPodJob } from '@etcd-ops/core';
import { describeFreshness } from '@etcd-ops/texts';
import { describeThrown } from '../control/conditions.ts';
import { statefulSetNameOf } from '../resources/etcd-task.ts';
import type { PlannedMember, TaskPlan } from '../resources/task-plan.ts';
import {
  allowOlderField,
  momentFields,
  NOT_THE_PRESENT,
  planMoment,
  planWantedState,
  storeWaitingChanges,
} from '../tasks/moments.ts';
import { TaskFailure, TaskWaits, type TaskRun } from '../tasks/task-run.ts';
import { checkPasswords } from './check-passwords.ts';
import { MemberPods } from './member-pods.ts';
import { describeV2Keys, findV2Keys } from './old-v2-keys.ts';
import { pauseFirst } from './other-owners.ts';
import { etcdContainer, planMembers } from './plan-members.ts';
import { judgeTarget, type Target } from './restore-target.ts';
import { planFromSource, type PlannedState } from './source/plan-source.ts';
import { restoredRepository } from './source/restored-repository.ts';
import { planSourceTarget, planSourceUsers } from './source/source-target.ts';
import { corePath, statefulSetPath, type Service, type StatefulSet } from './stateful-set.ts';
import { lacksCertificates } from './target-access.ts';
import { claimsOf } from './volume-claims.ts';
import { planSpace } from './volume-space.ts';

const NOT_PINNED =
  'Another cluster writes to the repository of the EtcdBackup, so this task cannot pin (keep) the current state in the backups. After the restore, the current data will remain only on the volumes.';

export async function findStatefulSet({ task, operator }: TaskRun): Promise<StatefulSet | undefined> {
  return await operator.api.get(statefulSetPath(task.metadata.namespace, statefulSetNameOf(task.spec)!));
}

/** Returns the StatefulSet for which the user approved the restore. */
export async function sameStatefulSet(run: TaskRun): Promise<StatefulSet> {
  const set = await findStatefulSet(run);
  if (set === undefined || set.metadata.uid !== run.status.plan?.statefulSetUid) {
    throw new TaskFailure('The StatefulSet was deleted.');
  }
  return set;
}

/** Plans a `restore` task. The plan names a fixed revision, so backups taken while it awaits approval do not change what is restored. */
export async function planRestore(run: TaskRun): Promise<Omit<TaskPlan, 'id'>> {
  const { task, operator } = run;
  const restore = task.spec.restore!;
  const { statefulSetName: name, source } = restore;
  const { identityFile } = restoredRepository(run);
  if (source === undefined && run.cluster().encryption !== undefined && identityFile === undefined) {
    throw new TaskWaits(
      `The backups are encrypted. Set a private key in encryption.identity of the EtcdBackup ${task.spec.backupName}.`,
    );
  }
  const set = await findStatefulSet(run);
  if (set === undefined) throw new TaskWaits(`There is no StatefulSet ${name} in this namespace.`);
  const { members, clusterToken, servesV2, warnings: statefulSetWarnings } = planMembers(set, restore);
  for (const claim of members.flatMap(claimsOf)) {
    const existingClaim = await operator.api.get(
      `/api/v1/namespaces/${task.metadata.namespace}/persistentvolumeclaims/${claim}`,
    );
    if (existingClaim !== undefined) continue;
    throw new TaskWaits(
      `There is no PersistentVolumeClaim ${claim}. A StatefulSet creates it when it starts that member.`,
    );
  }
  const pods = await new MemberPods(operator.api, set, members).existing();
  const {
    target,
    sentence: targetSentence,
    warnings: targetWarnings,
  } = await (source === undefined ? planTarget : planSourceTarget)(run, { api: operator.api, set, members, pods });
  const chosen = await (source === undefined ? planFromBackup(run) : runAsPodJob(() => planFromSource(run), operator));
  // `answer` is the restore plan of the backups. The rest of this function adds the warnings and words the result for the user.
  const {
    timeline,
    revision,
    latestObserved,
    freshness,
    database,
    warnings: backupWarnings,
    warningFacts,
  } = chosen.answer;
  if (database?.overQuota === 'live-keys') {
    throw new TaskFailure(
      `The keys of revision ${revision} exceed the quota of etcd, which would refuse all writes. Restore this revision with the etcd-ops command instead.`,
    );
  }
  const {
    kept: keptPasswordUsers,
    lockout,
    locksOut = false,
    warnings: passwordWarnings,
  } = await checkPasswords(run, chosen.answer.full);
  const v2Keys = servesV2 ? await findV2Keys(run, target) : undefined;
  const space = await planSpace(run, members, database);
  const warnings = [
    ...passwordWarnings,
    ...(await planSourceUsers(run, chosen)),
    ...space.warnings,
    ...targetWarnings,
    ...(run.isRefusedWriter() ? [NOT_PINNED] : []),
    ...chosen.warnings,
    ...statefulSetWarnings,
    ...(await peerWarnings(run, set, members)),
    ...backupWarnings,
    ...describeV2Keys({ v2Keys, members }),
  ];
  const controllersToPause = pauseFirst(set);
  const reachedClause = latestObserved === undefined ? '' : `, which etcd had reached by ${latestObserved}`;
  const freshnessSentence = freshness === undefined ? '' : ` ${describeFreshness(freshness).en}.`;
  const effect =
    chosen.source === undefined
      ? `${targetSentence} All later changes are undone`
      : `${chosen.source.sentence} ${targetSentence} All keys and users are replaced`;
  return {
    summary: `Replaces the data of ${name} with revision ${revision} of timeline ${timeline}${reachedClause}. ${effect}, and etcd is down during the restore.${freshnessSentence} ${space.sentence}${lockout === undefined ? '' : ` ${passwordWarnings[0]}`}`,
    timeline,
    revision,
    source: chosen.source?.facts,
    changes: [
      'check that the Jobs can run and read the backups',
      `scale ${name} to 0`,
      ...members.map(
        ({ name: member, peerUrls, data }) =>
          `restore ${member} (${peerUrls.join(', ')}) into ${data.path} on ${data.claim}`,
      ),
      ...keptPasswordUsers.map((user) => `give ${user} the password that is in the Secret`),
      'move the old data aside on each volume',
      `scale ${name} to ${members.length}, with a bumped revision`,
      'test reads and writes, and compare the members',
    ],
    warnings: warnings.length === 0 ? undefined : warnings,
    pauseFirst: controllersToPause.length === 0 ? undefined : controllersToPause,
    target,
    statefulSetUid: set.metadata.uid,
    wasStopped: set.spec.replicas === 0,
    clusterToken,
    members,
    keptPasswords: keptPasswordUsers.length === 0 ? undefined : keptPasswordUsers,
    locksOut,
    // `warningFacts` has one entry for each of the backup's warnings, in the same order.
    findings: warningFacts?.map(({ id }, index) => ({ id, message: backupWarnings[index]! })),
    v2Keys,
    databaseBytes: database?.bytes,
    volumes: space.volumes,
  };
}

/** Describes whether the StatefulSet runs the etcd that was backed up. Throws TaskFailure if it does not, unless the task allows that. */
async function planTarget(run: TaskRun, restoreTarget: Target) {
  const { backupName, restore } = run.task.spec;
  const { endpoints } = run.cluster();
  const { name } = restoreTarget.set.metadata;
  const target = await judgeTarget(restoreTarget, endpoints, run.reportedMembers());
  if (target === 'SameCluster') {
    return {
      target,
      sentence: `The StatefulSet runs the etcd that the EtcdBackup ${backupName} backs up.`,
      warnings: [],
    };
  }
  const backedUpEtcd = `the etcd at ${endpoints.join(', ')}, which the EtcdBackup ${backupName} backs up`;
  if (target === 'Unknown') {
    const sentence = `It is unknown whether the StatefulSet runs the etcd that the EtcdBackup ${backupName} backs up.`;
    return { target, sentence, warnings: [`Make sure that ${name} is ${backedUpEtcd}.`] };
  }
  if (restore?.allowOtherCluster !== true) {
    throw new TaskFailure(
      `The StatefulSet ${name} is not ${backedUpEtcd}. Nothing was changed. To replace the keys and users of ${name} with those in the backup anyway, create a task with restore.allowOtherCluster: true.`,
    );
  }
  const warnings = [
    `${name} is not ${backedUpEtcd}. ${name} will get the keys, users and passwords of that etcd. The current state of ${name} is not saved in any backup by this task, and its clients must be restarted.`,
  ];
  if (await lacksCertificates(run, restoreTarget)) {
    warnings.push(
      `${name} uses TLS, and no EtcdBackup specifies its certificates. The final check will fail unless ${name} accepts the client certificate of the EtcdBackup ${backupName}.`,
    );
  }
  return {
    target,
    sentence: `The StatefulSet does NOT run the etcd that the EtcdBackup ${backupName} backs up.`,
    warnings,
  };
}

/** Warns if the members might not resolve each other's names. Without `publishNotReadyAddresses`, an unready pod has no DNS record. */
async function peerWarnings(
  { task, operator }: TaskRun,
  set: StatefulSet,
  members: readonly PlannedMember[],
): Promise<string[]> {
  const { serviceName } = set.spec;
  const usesPodDnsNames = members.some(({ pod, peerUrls }) =>
    peerUrls.some((url) => url.includes(`//${pod}.${serviceName}`)),
  );
  if (members.length === 1 || !usesPodDnsNames || etcdContainer(set, task.spec.restore!).readinessProbe === undefined) {
    return [];
  }
  const service = await operator.api.get<Service>(`${corePath(set.metadata.namespace, 'services')}/${serviceName}`);
  if (service?.spec.publishNotReadyAddresses === true) return [];
  return [
    `The DNS name of each member resolves only after its pod is ready. If the readiness probe needs a quorum, the pods will never become ready. To prevent this, set publishNotReadyAddresses on the Service ${serviceName} first.`,
  ];
}

/** Plans the state to restore from the backups of the task's EtcdBackup, after uploading its backlog. */
async function planFromBackup(run: TaskRun): Promise<PlannedState> {
  const { to } = run.task.spec.restore!;
  // A failed upload needs no warning if the user has chosen a point in time.
  const isCurrent = (await storeWaitingChanges(run)) || to !== undefined;
  try {
    const { planned: answer, warnings } = await planWantedState(
      to,
      async (moment) => await planMoment(run, { ...(await momentFields(run, moment)), ...allowOlderField(run) }),
    );
    return { answer, warnings: [...warnings, ...(isCurrent ? [] : [NOT_THE_PRESENT])] };
  } catch (error) {
    // `below` is the nearest restorable revision before the requested one.
    const isBeforeOldestBackup = isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') && error.facts['below'] === undefined;
    if (!isBeforeOldestBackup && !isEtcdOpsError(error, 'TIME_NOT_RESTORABLE')) throw error;
    const { metadata, spec } = run.task;
    const { store } = run.operator.backups.get({ ...metadata, name: spec.backupName! })?.spec ?? {};
    const exampleSource = JSON.stringify({ repository: `${metadata.namespace}_OLD-NAME`, store });
    throw new TaskFailure(
      `${describeThrown(error, run.surface)} If this EtcdBackup had a different name or store at the point in time that you want to restore, set the old repository in restore.source, as in ${exampleSource}.`,
    );
  }
}
