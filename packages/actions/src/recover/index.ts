export { planQuorumRecovery, type QuorumContext, type QuorumPlan } from './plan-quorum.ts';
export {
  applyMemberRecovery,
  planMemberRecovery,
  type MemberRecoveryContext,
  type MemberRecoveryPlan,
} from './recover-member.ts';
export { applyQuorumRecovery, previewQuorumRecovery } from './recover-quorum.ts';
export {
  memberRecoveryResultSchema,
  newClusterResultSchema,
  onHostsResultSchema,
  spaceResultSchema,
  type OnHostsResult,
  type SpaceResult,
} from './recover-result.ts';
export { applySpaceRecovery, planSpaceRecovery } from './recover-space.ts';
export { describeSalvage } from './directory-texts.ts';
