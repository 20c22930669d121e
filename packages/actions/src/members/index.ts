/**
 * Lists the members of a running cluster, and adds, promotes, updates or removes one member. A change has these steps:
 * 1. `plan-change.ts` derives the remaining steps from the cluster's current state, and refuses a change that would lose the quorum.
 * 2. If the voting members change, a full snapshot is taken. The change is then planned again, because the snapshot may have taken long.
 * 3. `perform-step.ts` sends each step to a member that stays in the cluster, and waits until the change is visible.
 *
 * These rules always hold:
 * - No state is kept between calls. The member list shows how far an interrupted call, or kubeadm, has progressed.
 * - A member joins as a learner, unless the caller requests a voter. A new member copies the leader's data, so the leadership is first
 *   moved to a member that has the majority's data.
 * - A learner's data is compared with the voters' before it is promoted (`promote-learner.ts`). A learner serves its hash only on its peer
 *   URL. If clients cannot access that URL, the learner is promoted provided that all voters have the same data, and is compared
 *   afterwards.
 * - A new member is defragmented if its database file has grown close to the quota.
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
