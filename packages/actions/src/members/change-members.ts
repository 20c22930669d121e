import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { askAddresses, diagnoseLearner, urlsFromHere, type Assessment, type HashMode } from '@etcd-ops/health/members';
import { learnSettings } from '../start-files/learn-settings.ts';
import type { MemberStart } from '../start-files/member-start.ts';
import { findMember } from './find-member.ts';
import { ClusterSession, pollCluster, type MemberContext } from './member-context.ts';
import {
  memberChangeRequestSchema,
  type Change,
  type MemberChangeRequest,
  type SettledChangeRequest,
} from './members-request.ts';
import type { MemberChangeResult } from './members-result.ts';
import { performStep, subjectOf } from './perform-step.ts';
import { notListening, planChange, type ChangeStep, type ChangeSteps } from './plan-change.ts';
import { newMember, planJoin } from './plan-join.ts';
import { promoteLearner } from './promote-learner.ts';

export interface MemberChangePlan extends ChangeSteps {
  request: SettledChangeRequest;
  /** The status of the members when the plan was made. */
  cluster: Assessment;
  /** How the member that is added must be started. */
  start?: MemberStart | undefined;
  /** The plan as `--plan` prints it. */
  result: MemberChangeResult;
}

/** How long to wait for a new member's name. A member publishes its name once it has joined, some seconds after its start. */
const NAME_MS_MAX = 30_000;

/**
 * Plans the change of one member. Changes nothing.
 * @throws EtcdOpsError MEMBER_CHANGE_REFUSED, USAGE, ETCD_*, CANCELLED.
 */
export async function planMemberChange(given: MemberChangeRequest, context: MemberContext): Promise<MemberChangePlan> {
  const request = memberChangeRequestSchema.parse(given);
  const { change } = request;
  // The result is discarded: this call rejects an invalid name or peer URL before etcd is contacted.
  if (change.kind === 'add') newMember(change.name, change.peerUrls);
  using session = new ClusterSession(context);
  let cluster = await session.assess();
  if (change.kind === 'promote' && mayBeUnnamedLearner(cluster, change.member)) {
    const { member } = change;
    await session.tell('waiting', {
      en: `waiting for the new member to report its name, because etcd does not know the name of ${member} yet`,
      zh: `etcd 尚未获知 ${member} 的名称`,
    });
    await pollCluster(Math.min(request.timeoutMs, NAME_MS_MAX), context.signal, async () => {
      cluster = await session.assess();
      // Polling continues while the result is undefined.
      return mayBeUnnamedLearner(cluster, member) ? undefined : true;
    });
  }
  // A first plan shows whether the change needs a hash comparison. If so, the change is planned again with the hashes.
  const hash = chooseHashMode(request, planChange(cluster, change).steps, cluster);
  if (hash !== 'never') cluster = await session.assess(hash);
  const planned = planChange(cluster, change);
  if (change.kind === 'add' && planned.steps.length > 0) await checkJoin(cluster, context);
  // For an `add`, the start settings are shown even if an earlier run has already added the member.
  const added = change.kind === 'add' ? change : planned.steps.find((step) => step.kind === 'add-learner');
  const remaining = cluster.members.filter(
    (one) => !planned.steps.some((step) => step.kind === 'remove' && step.member === one),
  );
  const start =
    added &&
    planJoin(
      { members: remaining },
      newMember(added.name, added.peerUrls),
      request,
      await learnSettings(remaining, context.access, added),
    );
  return { ...planned, request, cluster, start, result: describePlan(change, planned, start) };
}

/**
 * Warns of what may keep a new member from joining: the cluster already has a learner, or its only member is unreachable at its listed peer
 * URL.
 * @throws EtcdOpsError MEMBER_CHANGE_REFUSED if the only member runs on this host and does not listen at its listed peer URL.
 */
async function checkJoin(cluster: Assessment, { access, onProgress }: MemberContext): Promise<void> {
  const learner = cluster.members.find(({ isLearner }) => isLearner);
  if (learner !== undefined) await onProgress({ kind: 'note', text: diagnoseLearner(learner, cluster).message });
  // With several members, the quorum already shows that their peer URLs work.
  const [only, ...others] = cluster.members.filter(({ isLearner }) => !isLearner);
  if (only === undefined || others.length > 0) return;
  // `urlsFromHere` keeps the peer URLs that can be tested from this machine, and `askAddresses` probes their ports.
  const answers = [...(await askAddresses(urlsFromHere(only.peerUrls, access.endpoints))).values()];
  if (answers.includes('listens')) return;
  if (answers.length > 0 && only.peerUrls.every(dialsOwnHost)) throw notListening(only);
  const [at, update] = [only.peerUrls.join(', '), `\`members update ${only.word} --peer-urls <url>\``];
  const text = {
    en: `${only.word} cannot be reached from here at its peer URL ${at}. If that address is outdated, correct it with ${update} before you add a member.`,
    zh: `无法从本机通过 peer URL ${at} 访问 ${only.word}。若该地址已过时，请先用 ${update} 更正。`,
  };
  await onProgress({ kind: 'note', text });
}

/** Returns whether `word` may name a learner that has just started, and whose name is not in the member list yet. */
function mayBeUnnamedLearner({ members }: Assessment, word: string): boolean {
  const found = findMember(members, word);
  return (found === undefined ? members : [found]).some(({ name, isLearner }) => name === '' && isLearner);
}

/**
 * Decides whether to compare the members' hashes before a change. Before a learner is added, the hashes are compared however long that
 * takes, because the learner will copy the leader's data. Before a leader transfer or a backup, the user's `--hash` mode applies. With
 * `--hash never`, the hashes are not compared in either case.
 */
function chooseHashMode(
  { hash, backup }: SettledChangeRequest,
  steps: readonly ChangeStep[],
  { votes }: Assessment,
): HashMode {
  if (hash === 'never' || votes.voters === 1) return 'never';
  if (steps.some(({ kind }) => kind === 'add-learner')) return 'always';
  return steps.some((step) => step.kind === 'move-leader' || (backup && changesVotes(step))) ? hash : 'never';
}

/** Returns whether a step affects a voting member. If so, the cluster may lose its quorum when another member fails during the step. */
function changesVotes(step: ChangeStep): boolean {
  return step.kind === 'promote' || ('member' in step && !step.member.isLearner);
}

/**
 * Takes a full snapshot if the voting members change, makes the change, and waits until the members report it.
 * @throws EtcdOpsError as the plan; PROOF_FAILED for a learner whose data differs; those of `takeFull`.
 */
export async function applyMemberChange(plan: MemberChangePlan, context: MemberContext): Promise<MemberChangeResult> {
  const { request } = plan;
  const result = { ...plan.result, isPlan: false };
  if (plan.steps.length === 0) return result;
  using session = new ClusterSession(context, plan.cluster);
  const full = request.backup && plan.steps.some(changesVotes) ? await session.backUp(plan.cluster) : undefined;
  // The cluster is assessed again, because a member may have failed or become the leader during the prompt or the backup.
  // The hashes are compared again only for a leader transfer, whose choice of the new leader depends on them.
  let cluster = await session.assess(
    plan.steps.some(({ kind }) => kind === 'move-leader') && plan.cluster.facts.isHashed ? 'always' : 'never',
  );
  for (const step of planChange(cluster, request.change).steps) {
    cluster =
      step.kind === 'promote'
        ? await promoteLearner(step.member.id, session, request)
        : await performStep(step, cluster, session, request.timeoutMs);
  }
  return { ...result, backup: full && { key: full.key, revision: full.revision } };
}

function describePlan(change: Change, { why, steps }: ChangeSteps, start: MemberStart | undefined): MemberChangeResult {
  return {
    action: change.kind,
    isPlan: true,
    why: why.en,
    steps: steps.map((step) => ({ step: step.kind, member: subjectOf(step) })),
    environment: start && {
      ETCD_NAME: start.name,
      ETCD_INITIAL_CLUSTER: start.initialCluster,
      ETCD_INITIAL_CLUSTER_STATE: start.state,
      ETCD_INITIAL_ADVERTISE_PEER_URLS: start.advertisePeerUrls.join(','),
    },
  };
}
