export { planQuorumRecovery, type QuorumContext, type QuorumPlan } from './plan-quorum.ts';
export { clusterIdOf, readRecord, writeRecord, type QuorumRecord } from './quorum-record.ts';
export {
  applyMemberRecovery,
  memberRecoveryResult,
  planMemberRecovery,
  type MemberRecoveryContext,
  type MemberRecoveryPlan,
} from './recover-member.ts';
export { applyQuorumRecovery, awaitNewCluster, writeHostScripts, onHostsResult } from './recover-quorum.ts';
export {
  memberRecoveryResultSchema,
  newClusterResultSchema,
  onHostsResultSchema,
  spaceResultSchema,
  type OnHostsResult,
  type SpaceResult,
} from './recover-result.ts';
export { applySpaceRecovery, planSpaceRecovery, spaceResult } from './recover-space.ts';
export { describeSalvage } from './directory-texts.ts';
