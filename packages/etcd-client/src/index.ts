export { parseEndpoint, type EtcdAccess, type EtcdAuth, type EtcdTlsAccess } from './access.ts';
export {
  certificateEnds,
  findUnreadableTlsFile,
  peerCertificateEnds,
  type CertificateEnd,
} from './certificate-ends.ts';
export { bodyOf, getFromEtcd } from './etcd-http.ts';
export { EtcdCluster } from './etcd-cluster.ts';
export { EtcdKeys } from './etcd-keys.ts';
export { EtcdMember, type HashKv, type MemberStatus } from './etcd-member.ts';
export { type MissingRight } from './rights-check.ts';
export { FLOW_CONTROL_WINDOW_BYTES } from './grpc/channel-options.ts';
export { type CallOptions } from './grpc/connection.ts';
export { changeMembers, disarm, proveWrite } from './member-changes.ts';
export { findCompactRevision } from './compact-revision.ts';
export { readMemberFlags, readMemberQuota, readMemberSettings } from './member-settings.ts';
export { readMemberDisk, type MemberDisk } from './member-disk.ts';
export { readEtcdProcesses } from './local-member.ts';
export { findLocalMembers } from './member-folders.ts';
export { countOpenCalls, readPeerConnections, readQuotaMetric } from './member-metrics.ts';
export { openEtcd3 } from './open-etcd3.ts';
export { etcd3Failure } from './etcd3-failure.ts';
export { keyValueOf, LiveMoment, type LiveMomentOptions } from './live-moment.ts';
export { listMembers } from './list-members.ts';
export { memberWords } from './member-words.ts';
export { noMember } from './ask-members.ts';
export { hashOfPeer } from './peer-hash.ts';
export { alarmsInStatus } from './snapshot-choice.ts';
export { liveCluster } from './live-cluster.ts';
export { addRoute, routeOf } from './routes.ts';
export { readTlsFiles } from './grpc/tls-files.ts';
export { SegmentedWatch } from './watch-segments.ts';
export { type SegmentLimits } from './watch-segments-queue.ts';
export { Watch, WATCH_PART_BYTES, type WatchOptions, type WatchSink } from './watch.ts';
export { isTooLargeToSend, type WatchEnd } from './watch-end.ts';
export { type GuardedPut, type KeyWrite } from './wire/key-requests.ts';
export { type FoundKey } from './wire/key-responses.ts';
export { type AlarmKind, type EtcdAlarm, type MemberInfo, type ResponseHeader } from './wire/responses.ts';
export { countKeysAtRevision, firstKeysAtRevision, readKeysAtRevisions } from './keys-at-revision.ts';
export { compareHistory, type HistoryOutcome } from './compare-history.ts';
export { readPassword } from './grpc/login.ts';
export { askInTurn } from './ask-in-turn.ts';
