export { NO_ANSWER } from './advice.ts';
export { orError } from './ask-endpoint.ts';
export { assessCluster, LAG_ENTRIES_MAX, QUOTA_SHARE_HIGH } from './assess-cluster.ts';
export type { Advice, AssessedMember, Assessment, Fact, MemberState, Problem, WayOut } from './assessment.ts';
export {
  fragmentationOf,
  healthResult,
  lowestQuota,
  membersResultSchema,
  roleOf,
  verdictResult,
  verdictResultSchema,
  type Role,
  type VerdictResult,
} from './health-result.ts';
export { memberName, type ClusterFacts, type EndpointFacts } from './member-facts.ts';
export { byUrgency, currentEtcd, databaseBytes, isAlmostFull, judgeCluster, restorableMs } from './judge-cluster.ts';
export { accessFailureOf, wayOutOf } from './need-facts.ts';
export { soundMembersForBackup } from './backup-members.ts';
export { urlsFromHere } from './member-urls.ts';
export { MemberReader, readMembers, type HashMode } from './read-members.ts';
export { hashed, sampleCluster, type SampleMember } from './testing/sample-members.ts';
export { describeVotes } from './votes.ts';
export { describeAdvice, describeWayOut, Refusal } from './way-out.ts';
export { readBackupFacts, type FoundBackups } from './backup-facts.ts';
export { newestSeen } from './newest-seen.ts';
export { splitSentences } from './split-advice.ts';
