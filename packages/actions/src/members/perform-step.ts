import { EtcdOpsError, isEtcdOpsError, pause } from '@etcd-ops/core';
import { changeMembers, type EtcdMember } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { isAmong, isHealthy, memberName, type AssessedMember, type Assessment } from '@etcd-ops/health/members';
import { pollCluster, type ClusterSession } from './member-context.ts';
import { disconnectedVoters, leaderOf, learnerLimitError, notAddable, type ChangeStep } from './plan-change.ts';

const PAUSE_MS = 500;
/**
 * Patterns of the refusals from etcd that are temporary. Either a learner is still copying the data, or a member connected less than five
 * seconds ago (HealthInterval in server/etcdserver/server.go).
 */
const NOT_IN_SYNC = /in sync with leader/;
const UNHEALTHY = /unhealthy cluster|not enough started members/;
/** How long to retry while etcd reports an unhealthy cluster. After that, a member is probably lost, and waiting does not help. */
const UNHEALTHY_MS_MAX = 20_000;
/**
 * Matches etcd's error when a new member would get the id of a removed member. The id of a new member is a hash of its peer URLs and the
 * current second (computeMemberId in server/etcdserver/api/membership/member.go). So the error occurs if a member is added, removed and
 * added again within one second.
 */
const ID_REMOVED = /member not found/;
const ID_REMOVED_MS_MAX = 3_000;
const TOO_MANY_LEARNERS = /too many learner/;
/** How long to wait for the members to report a change that etcd has accepted. */
export const EFFECT_MS_MAX = 30_000;

/**
 * Sends one membership change to a member that stays in the cluster. Retries until etcd accepts the change, and waits until the members
 * report it.
 * @param cluster The most recent health assessment of the cluster.
 * @returns the first assessment that includes the change.
 */
export async function performStep(
  step: ChangeStep,
  cluster: Assessment,
  session: ClusterSession,
  timeoutMs: number,
): Promise<Assessment> {
  const { signal, onProgress } = session.context;
  const client = session.reader.clientOf(chooseRecipient(step, cluster));
  const startedMs = performance.now();
  // Phase 1: send the change, and retry the refusals that are temporary. A refusal is not reported twice in a row.
  for (let reportedMessage = ''; ; await pause(PAUSE_MS, signal)) {
    try {
      await perform(step, client, signal);
      break;
    } catch (error) {
      const hasOldId = step.kind === 'add-learner' && isEtcdOpsError(error) && ID_REMOVED.test(error.message);
      if (hasOldId && performance.now() - startedMs < ID_REMOVED_MS_MAX) continue;
      if (!isEtcdOpsError(error, 'MEMBER_CHANGE_REFUSED')) throw error;
      // Stop if the learner has already been promoted, which `kubeadm join` does itself. etcd would refuse to promote a voter.
      if (step.kind === 'promote' && isDone(step, await session.assess())) break;
      const learner = TOO_MANY_LEARNERS.test(error.message)
        ? cluster.members.find(({ isLearner }) => isLearner)
        : undefined;
      if (learner !== undefined) throw learnerLimitError(learner, cluster);
      const isUnhealthy = UNHEALTHY.test(error.message);
      // Any other refusal is final, and gets no time for retries.
      const retryMsMax = isUnhealthy ? UNHEALTHY_MS_MAX : NOT_IN_SYNC.test(error.message) ? timeoutMs : 0;
      if (performance.now() - startedMs >= retryMsMax) {
        const lost = isUnhealthy && step.kind === 'add-learner' ? disconnectedVoters(await session.assess()) : [];
        throw lost.length > 0 ? notAddable(lost, error) : error;
      }
      const zh = isUnhealthy
        ? 'etcd 暂不接受变更：健康且连接稳定的成员不足'
        : 'learner 尚未追上 leader，etcd 暂不允许提升';
      if (error.message !== reportedMessage) await session.tell('waiting', { en: error.message, zh });
      reportedMessage = error.message;
    }
  }
  // Phase 2: wait until the members report the change. `listed` says whether the member list could be read.
  const after = await pollCluster(EFFECT_MS_MAX, signal, async () => {
    const now = await session.assess();
    return now.listed.value === 'yes' && isDone(step, now) ? now : undefined;
  });
  if (after === undefined) {
    throw new EtcdOpsError('ETCD_TIMEOUT', {
      message: {
        en: `etcd has accepted the step ${step.kind} ${subjectOf(step)}, but the members do not report the change yet`,
        zh: `etcd 已接受步骤 ${step.kind} ${subjectOf(step)}，但各成员尚未体现该变更`,
      },
      remedy: (say) => ({
        en: `Check ${say.command('members')}, and run the same command again.`,
        zh: `请查看 ${say.command('members')}，然后重新执行同一命令。`,
      }),
    });
  }
  await onProgress({ kind: 'done', text: describeStep(step) });
  return after;
}

async function perform(step: ChangeStep, client: EtcdMember, signal: AbortSignal): Promise<void> {
  switch (step.kind) {
    case 'add-learner':
      return await changeMembers(
        client,
        { kind: step.asVoter === true ? 'add-voter' : 'add-learner', peerUrls: step.peerUrls },
        { signal },
      );
    case 'update':
      return await changeMembers(client, { kind: 'update', id: step.member.id, peerUrls: step.peerUrls }, { signal });
    case 'move-leader':
      return await client.moveLeader(step.to.id, { signal });
    default:
      return await changeMembers(client, { kind: step.kind, id: step.member.id }, { signal });
  }
}

function isDone(step: ChangeStep, cluster: Assessment): boolean {
  if (step.kind === 'move-leader') return leaderOf(cluster)?.id === step.to.id;
  if (step.kind === 'add-learner') return memberAt(cluster, step.peerUrls) !== undefined;
  const member = cluster.members.find(({ id }) => id === step.member.id);
  if (step.kind === 'update') return member !== undefined && member === memberAt(cluster, step.peerUrls);
  return step.kind === 'remove' ? member === undefined : member?.isLearner === false;
}

export function memberAt({ members }: Assessment, peerUrls: readonly string[]): AssessedMember | undefined {
  return members.find((member) => peerUrls.some((url) => isAmong(url, member.peerUrls)));
}

/** Chooses the member to send the request to: the leader or another healthy voter, but preferably not the member that is changed. */
function chooseRecipient(step: ChangeStep, { members }: Assessment): AssessedMember {
  if (step.kind === 'move-leader') return step.from;
  const subject = 'member' in step ? step.member.id : undefined;
  const healthyVoters = members.filter((member) => member.id !== subject && !member.isLearner && isHealthy(member));
  // If no other member responds, the request goes to the member that is being changed.
  return (
    healthyVoters.find(({ status }) => status?.isLeader === true) ??
    healthyVoters[0] ??
    members.find(({ status }) => status !== undefined) ??
    members[0]!
  );
}

export function subjectOf(step: ChangeStep): string {
  if (step.kind === 'add-learner') return step.name;
  return memberName(step.kind === 'move-leader' ? step.to : step.member);
}

function describeStep(step: ChangeStep): LocalizedText {
  const name = subjectOf(step);
  switch (step.kind) {
    case 'add-learner':
      return step.asVoter === true
        ? { en: `${name} was added as a voter`, zh: `已将 ${name} 添加为投票成员` }
        : { en: `${name} was added as a learner`, zh: `已将 ${name} 添加为 learner` };
    case 'promote':
      return { en: `${name} is now a voting member`, zh: `${name} 已成为投票成员` };
    case 'remove':
      return { en: `${name} was removed`, zh: `已移除 ${name}` };
    case 'update':
      return {
        en: `${name} is now listed at ${step.peerUrls.join(', ')}`,
        zh: `${name} 的地址已改为 ${step.peerUrls.join('、')}`,
      };
    case 'move-leader':
      return { en: `${name} is now the leader`, zh: `${name} 已成为 leader` };
  }
}
