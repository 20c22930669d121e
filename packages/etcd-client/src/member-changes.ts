import type { EtcdMember } from './etcd-member.ts';
import type { CallOptions } from './grpc/connection.ts';
import { encodeLeaseGrant } from './wire/key-requests.ts';
import { decodeLeaseGrant } from './wire/key-responses.ts';
import { encodeDisarm, encodeLeaseRevoke, encodeMemberChange, type MemberChange } from './wire/requests.ts';
import type { EtcdAlarm } from './wire/responses.ts';

/**
 * Changes the cluster's member list through this member.
 * @throws EtcdOpsError MEMBER_CHANGE_REFUSED, ETCD_AUTH without the role root.
 */
export async function changeMembers(
  member: EtcdMember,
  change: MemberChange,
  options: CallOptions = {},
): Promise<void> {
  const { name, request } = encodeMemberChange(change);
  await member.request({ service: 'Cluster', name }, request, options);
}

/**
 * Disarms all alarms of one kind, through `member`. etcd raises NOSPACE again if a database is still too large. It raises CORRUPT again
 * only if its periodic corruption check is enabled.
 */
export async function disarm(
  member: EtcdMember,
  kind: 'NOSPACE' | 'CORRUPT',
  alarms: readonly EtcdAlarm[],
  options: CallOptions = {},
): Promise<void> {
  for (const { memberId } of alarms.filter((alarm) => alarm.kind === kind)) {
    await member.request({ service: 'Maintenance', name: 'Alarm' }, encodeDisarm({ memberId, kind }), options);
  }
}

/**
 * Checks that the cluster accepts writes, without writing a key or creating a revision. It grants a lease and revokes it immediately. etcd
 * grants a lease only if it would also accept a put (quota.go, apply_auth.go and applierV3Capped in etcd's server).
 * @throws EtcdOpsError ETCD_FAILED while etcd rejects writes, or another ETCD_* error.
 */
export async function proveWrite(member: EtcdMember, options: CallOptions = {}): Promise<void> {
  const answer = await member.request({ service: 'Lease', name: 'LeaseGrant' }, encodeLeaseGrant(60), options);
  const lease = decodeLeaseGrant(answer);
  await member.request({ service: 'Lease', name: 'LeaseRevoke' }, encodeLeaseRevoke(lease), options);
}
