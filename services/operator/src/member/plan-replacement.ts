import { hasVote, votesNeeded } from '@etcd-ops/health/members';
import type { MemberRecoveryPlan } from '@etcd-ops/actions/recover';
import { taskCommand } from '../control/task-command.ts';
import { statefulSetNameOf } from '../resources/etcd-task.ts';
import type { PlannedMember, TaskPlan } from '../resources/task-plan.ts';
import type { Metadata } from '../resources/fields.ts';
import { MemberPods } from '../restore/member-pods.ts';
import { etcdContainer, runningMembers } from '../restore/plan-members.ts';
import { findStatefulSet } from '../restore/plan-restore.ts';
import { corePath, type StatefulSet } from '../restore/stateful-set.ts';
import { planSpace } from '../restore/volume-space.ts';
import { TaskFailure, TaskWaits, type TaskRun } from '../tasks/task-run.ts';
import { observeMember, planRecovery } from './member-recovery.ts';
import { findPod } from './stopped-pod.ts';

/** Plans a `replaceMember` task, and checks that the other members keep a quorum. It only reads the StatefulSet and its etcd. */
export async function planReplacement(run: TaskRun): Promise<Omit<TaskPlan, 'id'>> {
  const { task, operator } = run;
  const { podName } = task.spec.replaceMember!;
  const statefulSetName = statefulSetNameOf(task.spec)!;
  const set = await findStatefulSet(run);
  if (set === undefined) {
    throw new TaskWaits(`There is no StatefulSet ${statefulSetName} in this namespace.`);
  }
  const members = runningMembers(set, task.spec.replaceMember!);
  const member = members.find(({ pod }) => pod === podName);
  if (member === undefined) {
    throw new TaskFailure(`${statefulSetName} has ${members.length} replicas, and ${podName} is not among them.`);
  }
  const restoreCommand = taskCommand(
    { ...task.metadata, name: task.spec.backupName },
    { restore: { statefulSetName } },
  );
  if (members.length === 1) {
    throw new TaskFailure(
      `${podName} has no other member to copy the data from. Restore etcd from the backups instead: ${restoreCommand}.`,
    );
  }
  const { cluster, listed: listedMember } = await observeMember(run, member);
  if (cluster.quorum.value !== 'yes') {
    const trouble = await new MemberPods(operator.api, set, members).trouble();
    throw new TaskWaits(
      `A replacement needs a quorum: ${cluster.quorum.reason.en}. If most members have lost their volumes, restore all members: ${restoreCommand}. ${trouble ?? ''}`.trim(),
    );
  }
  const others = cluster.members.filter((one) => one !== listedMember);
  const statefulSetPeerUrls = members.flatMap(({ peerUrls }) => peerUrls);
  // Make sure that the EtcdBackup and the StatefulSet are about the same etcd.
  if (!others.some(({ peerUrls }) => peerUrls.some((url) => statefulSetPeerUrls.includes(url)))) {
    throw new TaskFailure(
      `The EtcdBackup ${task.spec.backupName} connects to an etcd that lists no other pod of ${statefulSetName} as a member. Check backupName, or set the peer URL in replaceMember.peerUrl.`,
    );
  }
  const asVoter = joinsAsVoter(run, set);
  // The count includes the member that is replaced.
  const voterCount = others.filter(({ isLearner }) => !isLearner).length + 1;
  // The quorum is at risk only if a voter is stopped or added. A learner does not count towards it.
  if ((asVoter || listedMember?.isLearner === false) && others.filter(hasVote).length < votesNeeded(voterCount)) {
    throw new TaskFailure(
      `The other members might not keep a quorum while ${podName} is stopped. Repair the other members first, or restore all members: ${restoreCommand}.`,
    );
  }
  const isReady = (await findPod(run))?.status?.conditions?.some(
    ({ type, status }) => type === 'Ready' && status === 'True',
  );
  const recovery = await planRecovery(run, member, { isDown: isReady !== true, asVoter });
  await requireClaims(run, member);
  const trouble = await new MemberPods(operator.api, set, [member]).trouble();
  // The new member receives the leader's whole database file, including free pages. Consider the sizes of all other members, because any of
  // them may be the leader by then.
  const sizes = others.flatMap(({ status }) => status?.dbBytes ?? []);
  const databaseBytes = sizes.length === 0 ? undefined : Math.max(...sizes);
  const database = databaseBytes === undefined ? undefined : { bytes: databaseBytes };
  // `rejoins` has one entry, for this member. Without the step `start` it keeps its data, and needs no more space.
  const space = await planSpace(run, recovery.rejoins[0]!.steps.includes('start') ? [member] : [], database);
  const warnings = [...(trouble === undefined ? [] : [trouble]), ...space.warnings];
  return {
    summary:
      `Replaces the member of ${podName}: ${recovery.why.en}. The new member copies its data from the other members, which keep serving requests. ${space.sentence}`.trim(),
    changes: describeChanges(recovery, member),
    warnings: warnings.length === 0 ? undefined : warnings,
    databaseBytes,
    volumes: space.volumes,
    target: 'SameCluster',
    statefulSetUid: set.metadata.uid,
    members: [member],
    steps: [
      ...recovery.rejoins[0]!.steps.filter((step) => step !== 'promote' || !asVoter),
      ...recovery.steps.filter((step) => step === 'disarm'),
    ],
    alsoRemoved: recovery.alsoRemoved.map(({ name }) => name),
  };
}

/**
 * Returns whether the member must join as a voter instead of a learner. Older versions of Bitnami's start scripts may run `member update`
 * (etcd_initialize in libetcd.sh). After that command, most etcd releases list a learner as a voter, although it has no vote and can no
 * longer be promoted. A pod that uses those scripts therefore joins as a voter, which is also how the scripts add a member.
 */
export function joinsAsVoter({ task }: TaskRun, set: StatefulSet): boolean {
  return etcdContainer(set, task.spec.replaceMember!).env?.some(({ name }) => name === 'ETCD_ON_K8S') === true;
}

/** Returns whether the approved plan lists every additional member that the recovery would remove. */
export function approvesRemovals({ alsoRemoved = [] }: TaskPlan, recovery: MemberRecoveryPlan): boolean {
  return recovery.alsoRemoved.every(({ name }) => alsoRemoved.includes(name));
}

function describeChanges(recovery: MemberRecoveryPlan, { pod, name, peerUrls, data }: PlannedMember): string[] {
  const { steps } = recovery.rejoins[0]!;
  const { asVoter } = recovery.request;
  const starts = steps.includes('start');
  return [
    'take a full snapshot',
    starts && `stop the pod ${pod}`,
    steps.includes('remove') && `remove ${name} from the cluster`,
    ...recovery.alsoRemoved.map((other) => `remove the lost ${other.name}, which then needs a task of its own`),
    steps.includes('add') && `add ${name} (${peerUrls.join(', ')}) as a ${asVoter ? 'voter' : 'learner'}`,
    starts && `move any old data in ${data.path} on ${data.claim} aside, and start the pod`,
    `compare ${name} with the others${asVoter || !steps.includes('promote') ? '' : ', and promote it'}`,
    recovery.steps.includes('disarm') && 'disarm the alarm CORRUPT',
  ].filter((change) => change !== false);
}

/** Makes the task wait unless the member's PersistentVolumeClaims exist. */
async function requireClaims({ task, operator }: TaskRun, { pod, data, wal = data }: PlannedMember): Promise<void> {
  const { namespace } = task.metadata;
  for (const claim of new Set([data.claim, wal.claim])) {
    const found = await operator.api.get<{ metadata: Metadata }>(
      `${corePath(namespace, 'persistentvolumeclaims')}/${claim}`,
    );
    if (found === undefined || found.metadata.deletionTimestamp !== undefined) {
      throw new TaskWaits(
        `The PersistentVolumeClaim ${claim} is deleted. Delete the pod, so that the StatefulSet creates the claim and the pod again: \`kubectl -n ${namespace} delete pod ${pod}\`.`,
      );
    }
  }
}
