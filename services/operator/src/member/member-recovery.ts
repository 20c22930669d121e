import { assessCluster, readMembers } from '@etcd-ops/health/members';
import { memberAt } from '@etcd-ops/actions/members';
import {
  applyMemberRecovery,
  planMemberRecovery,
  type MemberRecoveryContext,
  type MemberRecoveryPlan,
} from '@etcd-ops/actions/recover';
import type { PlannedMember } from '../resources/task-plan.ts';
import type { TaskRun } from '../tasks/task-run.ts';

/** How long one reconciliation waits for a learner to catch up. The next reconciliation continues to wait. */
const CATCH_UP_MS = 30_000;

/**
 * The error that interrupts `recover member` at the step where the member must be started. A later call reads etcd's member list to find
 * out where to resume.
 */
class StartNeeded extends Error {}

/** Reads the state of the cluster without requesting hashes, and finds the member by its peer URL. */
export async function observeMember(run: TaskRun, { peerUrls }: PlannedMember) {
  const { access, signal } = await openContext(run);
  const cluster = assessCluster(await readMembers(access, { hash: 'never', signal }));
  return { cluster, listed: memberAt(cluster, peerUrls) };
}

/**
 * Plans what `recover member` would do now.
 * @param isDown Whether the pod's status shows that its etcd is down. If the other members report the opposite, their report takes
 * precedence.
 */
export async function planRecovery(
  run: TaskRun,
  { name, peerUrls }: PlannedMember,
  { isDown = false, asVoter = false } = {},
): Promise<MemberRecoveryPlan> {
  const request = { members: [name], peerUrls, stopped: isDown ? peerUrls : [], asVoter, timeoutMs: CATCH_UP_MS };
  return await planMemberRecovery(request, await openContext(run));
}

/** Applies a plan of `recover member`, up to the step that starts the member. That step is not run. */
export async function applyRecovery(run: TaskRun, plan: MemberRecoveryPlan): Promise<void> {
  try {
    await applyMemberRecovery(plan, await openContext(run));
  } catch (error) {
    if (!(error instanceof StartNeeded)) {
      throw error;
    }
  }
}

async function openContext(run: TaskRun): Promise<MemberRecoveryContext> {
  const { context, signal } = run.operator;
  const cluster = run.cluster();
  const { auth, maintenanceAuth: root = auth } = cluster;
  return {
    access: await context.etcd.accessOf({ ...cluster, ...(root && { auth: root }) }),
    signal,
    // Take no full snapshot here, because the task's step Save has already stored one. Return the revision of that snapshot, without an
    // object key.
    takeFull: async () => ({
      key: '',
      location: cluster.name,
      revision: run.status.result?.revision ?? 0,
      captured: undefined,
    }),
    onProgress: ({ kind }) => {
      if (kind === 'start') {
        throw new StartNeeded();
      }
    },
  };
}
