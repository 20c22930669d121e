/**
 * The health of etcd's members. `read-members.ts` collects the status of each member, `assess-cluster.ts` derives the quorum, the leader
 * and the alarms from these statuses, and `judge-members.ts` turns that assessment into problems. The actions that change members use the
 * same assessment to decide whether a change is safe.
 */
export { manual, runCommand, diagnoseLearner, NO_ANSWER, GIVE_ENDPOINTS } from './advice.ts';
export { findListeningAddresses, type PeerAnswer, askAddresses, readPeerCluster } from './ask-peers.ts';
export { assessCluster, LAG_ENTRIES_MAX, QUOTA_SHARE_HIGH } from './assess-cluster.ts';
export {
  type Assessment,
  type Problem,
  type AssessedMember,
  type WayOut,
  type Fact,
  MEMBER_PROBLEMS,
} from './assessment.ts';
export { soundEndpoints, chooseBackupMembers } from './backup-members.ts';
export { describeEtcd, summarizeMember } from './describe-etcd.ts';
export { findMajorityElsewhere, partitionedError } from './entry-points.ts';
export { type EtcdHealth, askMembers, describeMembers } from './etcd-health.ts';
export { databaseBytes, isAlmostFull, outageStart, withProblemTimes } from './judge-members.ts';
export {
  type ClusterFacts,
  type EndpointFacts,
  memberName,
  isAccessFailure,
  type MemberFacts,
} from './member-facts.ts';
export { urlsFromHere, plainEndpoint, isAmong, sharesPeerUrl, ownClientUrls } from './member-urls.ts';
export { QuotaCache } from './quota-cache.ts';
export {
  tryReadRecordedCluster,
  chooseFallback,
  readAccessWithRecord,
  surveyCluster,
  findReachableEndpoints,
  followMajority,
} from './reach-cluster.ts';
export {
  MemberReader,
  type ReaderOptions,
  readMembers,
  type HashMode,
  type ObserveOptions,
  HASH_MODES,
} from './read-members.ts';
export { accessFailureOf, splitRefusal, wayOutOf, requireQuorum } from './require-facts.ts';
export { splitSentences } from './split-advice.ts';
export { describeVotes, isHealthy, hasVote, votesNeeded } from './votes.ts';
export { describeWayOut, remedyOfWayOut, AdvisedError, describeAdvice } from './way-out.ts';
