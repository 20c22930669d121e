import { assessCluster, readMembers } from '@etcd-ops/health/members';
import { firstFailure, isEtcdOpsError } from '@etcd-ops/core';
import { describeThrown } from '../control/conditions.ts';
import { taskCommand } from '../control/task-command.ts';
import { TaskWaits, type TaskRun } from '../tasks/task-run.ts';
import { MemberPods } from './member-pods.ts';
import type { StatefulSet } from './stateful-set.ts';
import { ownCluster } from './target-access.ts';

/** Whether the old etcd serves again after an aborted restore. `unchecked` means that this cannot be found out, so waiting is useless. */
export interface OldMembers {
  state: 'serve' | 'wait' | 'unchecked';
  why: string;
}

/** Checks whether the old members serve again after an aborted restore. A preStop hook may have removed some from the cluster. */
export async function examineOldMembers(run: TaskRun, set: StatefulSet): Promise<OldMembers> {
  const { api, context, signal } = run.operator;
  const { target, members: planned = [] } = run.status.plan ?? {};
  const pods = new MemberPods(api, set, planned);
  const trouble = await pods.trouble();
  const backup = { namespace: set.metadata.namespace, name: run.task.spec.backupName };
  const keepWaiting = (...sentences: (string | false | undefined)[]): OldMembers => ({
    state: 'wait',
    why: sentences.filter(Boolean).join(' '),
  });
  const isBackedUpCluster = target !== 'OtherCluster';
  const restoreAdvice =
    isBackedUpCluster &&
    `If the problem persists, restore all members: ${taskCommand(backup, { restore: { statefulSetName: set.metadata.name } })}.`;
  try {
    const cluster = isBackedUpCluster
      ? run.cluster()
      : await ownCluster(run, { api, set, members: planned, pods: await pods.existing() });
    if (cluster === undefined) {
      throw new TaskWaits('The task has no credentials for this etcd, because no EtcdBackup specifies them.');
    }
    const { members, quorum } = assessCluster(
      await readMembers(await context.etcd.accessOf(cluster), { hash: 'never', signal }),
    );
    if (quorum.value !== 'yes') {
      return keepWaiting('Too few members respond to form a quorum.', restoreAdvice, trouble);
    }
    // A member that the operator cannot reach still counts if the other members are connected to it.
    const workingVoters = members.filter(
      ({ state, isLearner, isConnected }) =>
        !isLearner && (state === 'healthy' || (state === 'unreachable' && isConnected === true)),
    );
    if (workingVoters.length >= planned.length) {
      return trouble === undefined ? { state: 'serve', why: '' } : keepWaiting(trouble);
    }
    const missing = planned.filter(
      (one) =>
        !workingVoters.some(
          ({ name, peerUrls }) => name === one.name || peerUrls.some((url) => one.peerUrls.includes(url)),
        ),
    );
    const podName = missing[0]?.pod ?? '';
    return keepWaiting(
      `The cluster is running without ${missing.map(({ pod }) => pod).join(', ')}.`,
      isBackedUpCluster && `Replace each missing member: ${taskCommand(backup, { replaceMember: { podName } })}.`,
      trouble,
    );
  } catch (thrown) {
    const error = firstFailure(thrown);
    // TaskWaits means here that the operator has no access to this etcd.
    if (error instanceof TaskWaits) {
      return { state: 'unchecked', why: error.message };
    }
    if (signal.aborted || !isEtcdOpsError(error)) {
      throw error;
    }
    return keepWaiting('No member answers.', restoreAdvice, trouble ?? describeThrown(error, run.surface));
  }
}
