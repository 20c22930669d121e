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
