export { NO_ANSWER } from './advice.ts';
export { assessCluster, QUOTA_SHARE_HIGH } from './assess-cluster.ts';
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
export {
  alarmsNotUndone,
  lastProof,
  MESSAGE_LENGTH_MAX,
  reportFromStatus,
  summarizeAlarms,
  summarizeTask,
} from './cluster-report.ts';
export { clusterState } from './cluster-state.ts';
export { describeEtcd } from './describe-etcd.ts';
export {
  describedProblemSchema,
  describeProblem,
  problemInOneLine,
  type DescribedProblem,
  type DescribeOptions,
} from './describe-problem.ts';
export { judgeHealth, judgeServices, type HealthFacts } from './judge-health.ts';
export { databaseBytes, isAlmostFull, withProblemTimes } from './judge-members.ts';
export { currentEtcd, failedTaskProblem, restorableMs } from './judge-report.ts';
export { describeCause, type ClusterState } from './problems/problem-kind.ts';
export type { HealthProblem } from './problems/problem.ts';
export { accessFailureOf, wayOutOf } from './need-facts.ts';
export { soundMembersForBackup } from './backup-members.ts';
export { urlsFromHere } from './member-urls.ts';
export { MemberReader, readMembers, type HashMode } from './read-members.ts';
export { describeVotes } from './votes.ts';
export { describeAdvice, describeWayOut, Refusal } from './way-out.ts';
export { readBackupFacts, type BackupFacts } from './backup-facts.ts';
export { newestSeen } from './newest-seen.ts';
export { splitSentences } from './split-advice.ts';
