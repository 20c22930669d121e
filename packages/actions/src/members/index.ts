export { applyMemberChange, memberChangeResult, planMemberChange, type MemberChangePlan } from './change-members.ts';
export { type WantedFull, type MemberContext, type MemberEvent, type TakenFull } from './member-context.ts';
export type { Change } from './members-request.ts';
export { memberChangeResultSchema, type MemberChangeResult } from './members-result.ts';
