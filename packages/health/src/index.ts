/**
 * Health is judged once, by `judgeCluster`. Commands, the console, the operator, the metrics, notifications and the heartbeat only show
 * its result: six *invariants* that need evidence (`invariants.ts`), and the *problems* that explain a false one or need a person for
 * another reason. `problems/problem-rules.ts` says which invariant each problem breaks, and how it becomes an alert.
 *
 * A caller gives it the sources that it reaches, each of which has its folder:
 * - The *report* is what the services have recorded in NATS. `judge-report.ts` finds what fails, and `judge-upkeep.ts` what is left undone.
 * - The *members* are read by `read-members.ts`, assessed by `assess-cluster.ts` and judged by `judge-members.ts`.
 * - The *backups* are read by `backup-facts.ts` and judged by `judge-repository.ts`.
 *
 * The report also carries the watcher's last view of the members, and a restorer's last *reading* of the repository. They stand in for the
 * other two sources, so a report alone is enough to find the problems of a cluster.
 *
 * These rules always hold:
 * - The judgement is pure, and remembers nothing. So a problem ends when its facts do.
 * - An absent source causes no problem, and leaves its invariants unknown. A false invariant always has a problem.
 * - Only a critical problem hides its consequences.
 * - Each cluster keeps its own problems. Only what people read joins those of one cause (`group-problems.ts`).
 * - A problem is an id with facts, which cross processes and versions. Its words are in `problems/`, and its limit in `health-limits.ts`.
 */
export {
  fragmentationOf,
  healthResult,
  lowestQuota,
  membersResultSchema,
  roleOf,
  verdictResultSchema,
  type MembersResult,
  type Role,
} from './health-result.ts';
export {
  alarmsNotUndone,
  buildReport,
  MESSAGE_LENGTH_MAX,
  isProofUnknown,
  newestProof,
  reportFromStatus,
  summarizeAlarms,
} from './report/cluster-report.ts';
export { clusterState } from './report/cluster-state.ts';
export { describeClusters, groupOf } from './group-problems.ts';
export { isStoreOutage, locateStore, serverOf, withStoreOutages } from './report/store-outages.ts';
export {
  describedProblemSchema,
  describeProblem,
  fleetReach,
  invariantsSchema,
  problemInOneLine,
  type DescribedProblem,
} from './describe-problem.ts';
export { judgeApply, judgeCluster, judgeHealth, judgeNodes, judgeServices, liveHead } from './judge-health.ts';
export type { HealthFacts } from './health-facts.ts';
export { isProtected, isWell, observedEtcd, unconfigured } from './invariants.ts';
export { compareChain } from './backups/compare-chain.ts';
export { sharedSettings } from './backups/shared-settings.ts';
export { findClusterRecord, readFingerprints, recordDiffers } from './backups/recorded-facts.ts';
export { readRemoteFacts } from './backups/remote-facts.ts';
export { failureClassOf, OUTAGE_IDS, ruleOf } from './problems/problem-rules.ts';
export { currentEtcd, failedTaskProblem, isCapturing, restorableMs, restorableState } from './report/judge-report.ts';
export { describeCause, type ClusterState } from './problems/problem-kind.ts';
export { describeNearlyFull, judgeDisk, readHostDisk, type HostDisk } from './host-disk.ts';
export { readEvictionHard } from './kubelet-eviction.ts';
export { defragBytes, HOW_TO_MEASURE, judgeMemberDisks, type JudgedDisks } from './member-disks.ts';
export { DISK_PROBLEMS } from './problems/disk-problems.ts';
export { ETCD_PROBLEMS } from './problems/etcd-problems.ts';
export { kindOf, mostUrgentFirst, PROBLEM_IDS, type HealthProblem, type ProblemId } from './problems/problem.ts';
export { SERVICE_PROBLEMS } from './problems/service-problems.ts';
export { readBackupFacts, withStoredEnd, type BackupFacts } from './backups/backup-facts.ts';
export {
  readRepositoryProblems,
  withoutKnownAlarms,
  type RepositoryContents,
  type RepositoryReading,
} from './backups/repository-reading.ts';
export { assessDamage, foundDamageSchema } from './backups/found-damage.ts';
export type { LastStored } from './backups/last-stored.ts';
export { newestSeen } from './backups/newest-seen.ts';
export { expiresSoon, isMirrorSilent } from './report/judge-upkeep.ts';
export { describeRecovery, type RecoveryFacts } from './problems/recovery-problems.ts';
export { credibleAgeMs, judgeRepository, type LiveHead, type RepositoryContext } from './backups/judge-repository.ts';
export { copyLimitMs, DELETION_ALARM_MS, UNSTORED_MS, type AgeLimits } from './health-limits.ts';
export { alarmPins, type AlarmPin } from './backups/alarm-pins.ts';
