/**
 * Judges a cluster and its backups in one pure function, `judgeCluster`. Commands, the console, the operator, metrics, notifications and the
 * heartbeat only display its result:
 * - Four *outcomes* are each good, unknown, warning or critical: the backups are current (`judge-current.ts`), they can be restored, etcd
 *   works, and no data is lost. The *verdict* is the worst of them.
 * - *Problems* explain an outcome, or are mere warnings. `find-problems.ts` finds them, `outcome-rules.ts` says what each means for the
 *   outcomes, and `problems/problem-rules.ts` how it becomes an alert.
 *
 * The caller passes in whichever of three sources it can reach. Each source has its own folder:
 * - The *report* is the status that the services have recorded in NATS. `judge-report.ts` finds failures in it, and `judge-upkeep.ts` finds
 *   overdue work.
 * - The etcd *members* are queried by `read-members.ts` and assessed by `assess-cluster.ts`. `judge-members.ts` finds their problems.
 * - The *backups* in the store are read by `backup-facts.ts`. `judge-repository.ts` finds their problems.
 *
 * The report also includes the member status that the watcher saw last, and the restorer's last scan of the repository (a *reading*). These
 * substitute for the other two sources, so a report alone is enough to find the problems of a cluster.
 *
 * If there is no report, `absent-daemon.ts` decides whether a daemon is missing. If etcd cannot be used, `missing-access.ts` decides whether
 * that is due to the caller's machine.
 *
 * These rules always hold:
 * - The evaluation is a pure function without state, so a problem clears as soon as its cause is no longer observed.
 * - A missing source causes no problem, and leaves its outcomes unknown. A critical outcome always comes with a critical problem.
 * - Only an outcome makes a problem critical, and its time limit does not depend on the cause.
 * - Each cluster has its own list of problems. Problems with a common cause are grouped only for display (`group-problems.ts`).
 * - A problem is an id with facts, which are exchanged between processes and versions. Its texts are in `problems/`, and its thresholds in
 *   `health-limits.ts`.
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
export { MESSAGE_LENGTH_MAX, isProofUnknown, newestProof, summarizeAlarms } from './report/cluster-report.ts';
export { describeClusters, groupOf } from './group-problems.ts';
export { locateStore, serverOf, withStoreOutages } from './report/store-outages.ts';
export {
  describedProblemSchema,
  describeProblem,
  fleetReach,
  invariantsSchema,
  outcomesSchema,
  verdictSchema,
  problemInOneLine,
  type DescribedProblem,
} from './describe-problem.ts';
export { judgeCluster, judgeFleet, judgeProblem, type Health } from './judge-cluster.ts';
export {
  findFleetProblems,
  findProblems,
  judgeApply,
  judgeNodes,
  judgeServices,
  liveHead,
  type Installation,
} from './find-problems.ts';
export { summarizeLease } from './lease-facts.ts';
export { affects, fails, OUTAGE_IDS } from './outcome-rules.ts';
export {
  isChanging,
  isUnattended,
  judgeAbsence,
  judgeLease,
  type Absence,
  type AbsentServices,
  type Lease,
} from './absent-daemon.ts';
export { readLease } from './read-lease.ts';
export {
  findMissingCredentials,
  judgeAccess,
  missingCredentials,
  type EtcdAttempt,
  type MissingAccess,
} from './missing-access.ts';
export type { HealthFacts, Observed } from './health-facts.ts';
export { observedEtcd, unconfigured } from './invariants.ts';
export { compareChain } from './backups/compare-chain.ts';
export { sharedSettings } from './backups/shared-settings.ts';
export { findClusterRecord, readFingerprints, recordDiffers } from './backups/recorded-facts.ts';
export { readRemoteFacts } from './backups/remote-facts.ts';
export { failureClassOf, ruleOf } from './problems/problem-rules.ts';
export {
  currentEtcd,
  failedTaskProblem,
  isCapturing,
  reportedCurrentMs,
  restorableMs,
  restorableState,
} from './report/judge-report.ts';
export { loopbackAdvice } from './problems/loopback-advice.ts';
export { describeCause } from './problems/problem-kind.ts';
export { describeNearlyFull, judgeDisk, readHostDisk, type HostDisk } from './host-disk.ts';
export { readEvictionHard } from './kubelet-eviction.ts';
export { defragBytes, HOW_TO_MEASURE, judgeMemberDisks, type JudgedDisks } from './member-disks.ts';
export { DISK_PROBLEMS } from './problems/disk-problems.ts';
export { ETCD_PROBLEMS } from './problems/etcd-problems.ts';
export {
  kindOf,
  mostUrgentFirst,
  PROBLEM_IDS,
  PROBLEM_STATES,
  type HealthProblem,
  type JudgedProblem,
  type ProblemId,
} from './problems/problem.ts';
export { SERVICE_PROBLEMS } from './problems/service-problems.ts';
export { readBackupFacts, withStoredEnd, type BackupFacts } from './backups/backup-facts.ts';
export {
  readRepositoryProblems,
  withoutKnownAlarms,
  type RepositoryContents,
  type RepositoryReading,
} from './backups/repository-reading.ts';
export { assessDamage } from './backups/found-damage.ts';
export type { LastStored } from './backups/last-stored.ts';
export { newestSeen } from './backups/newest-seen.ts';
export { expiresSoon, isMirrorSilent } from './report/judge-upkeep.ts';
export { isCausedByRecovery } from './recovery/unfinished-recovery.ts';
export { describeRecovery, type RecoveryFacts } from './problems/recovery-problems.ts';
export { credibleAgeMs, judgeRepository, type LiveHead, type RepositoryContext } from './backups/judge-repository.ts';
export { copyLimitMs, DELETION_ALARM_MS, RENEWAL_MS, type AgeLimits } from './health-limits.ts';
export { alarmPins, type AlarmPin } from './backups/alarm-pins.ts';
