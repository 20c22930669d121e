/**
 * Lists the members of a running cluster, and changes one of them. A change has these steps:
 * 1. `plan-change.ts` derives the remaining steps from an assessment, and refuses a change that would cost the quorum.
 * 2. A full snapshot is taken if the votes change, and the plan is made again, because that may have taken long.
 * 3. `perform-step.ts` makes each step through a member that stays, and waits until the cluster shows it.
 *
 * What always holds:
 * - Nothing is kept between calls. The member list shows how far an interrupted call, or kubeadm, has come.
 * - Unless its caller asks for a voter, a member joins as a learner. It copies the leader, so a member with
 *   the data of the majority leads first.
 * - A learner is compared before it votes (`promote-learner.ts`). It gives its hash only on its peer URL. Where that is closed to clients,
 *   it is promoted if all voters are equal, and compared afterwards.
 * - A joined member whose file has grown near the quota is defragmented.
 */
export { applyMemberChange, planMemberChange, type MemberChangePlan } from './change-members.ts';
export {
  adviseOnNoAnswer,
  describeMember,
  listMembers,
  membersFailure,
  membersNotes,
  membersResult,
  type ListedCluster,
} from './list-members.ts';
export { type WantedFull, type MemberContext, type MemberEvent, type TakenFull } from './member-context.ts';
export type { Change } from './members-request.ts';
export { memberChangeResultSchema, type MemberChangeResult } from './members-result.ts';
export { memberAt } from './perform-step.ts';
