import { EtcdOpsError } from '@etcd-ops/core';
import type { EtcdMember, MemberStatus } from './etcd-member.ts';
import type { CallOptions } from './grpc/connection.ts';
import type { AlarmKind, EtcdAlarm } from './wire/responses.ts';

export interface SnapshotCandidate {
  member: EtcdMember;
  status: MemberStatus;
}

/** The member from which to take a snapshot. */
export interface SnapshotChoice extends SnapshotCandidate {
  /** A lower bound for the snapshot's revision. It comes from a linearizable read, or from the status if the member is stale. */
  headRevision: number;
  /** True if the member could not confirm that it is up to date, so the cluster may have newer revisions. */
  stale: boolean;
}

/**
 * Matches an alarm in the errors of a Status response, such as `memberID:8211 alarm:CORRUPT `. Protobuf omits a member id of 0. In etcd
 * 3.7, its Go library puts one or two spaces between fields, depending on the build. Sources: server/etcdserver/api/v3rpc/maintenance.go
 * and google.golang.org/protobuf/internal/encoding/text.
 */
const ALARM_TEXT = /(?:memberID:\s*(\d+)\s+)?alarm:\s*(NOSPACE|CORRUPT)/;

/** Returns the alarms in the members' Status responses, without duplicates. Every member reports the alarms of all members. */
export function alarmsInStatus(statuses: readonly MemberStatus[]): EtcdAlarm[] {
  const alarms = new Map<string, EtcdAlarm>();
  for (const error of statuses.flatMap(({ errors }) => errors)) {
    const [, memberId = '0', kind] = ALARM_TEXT.exec(error) ?? [];
    if (kind !== undefined) alarms.set(`${memberId} ${kind}`, { memberId: BigInt(memberId), kind: kind as AlarmKind });
  }
  return [...alarms.values()];
}

/**
 * True when a CORRUPT alarm names no member. The periodic check of 3.4.23, 3.5.7 and newer raises the alarm without a member ID, because
 * the check compares only two members at a time and cannot tell which of them is damaged. Source: server/etcdserver/corrupt.go.
 */
export function isAnyoneCorrupt(alarms: readonly EtcdAlarm[]): boolean {
  return alarms.some(({ memberId, kind }) => memberId === 0n && kind === 'CORRUPT');
}

/** Orders the members that may serve a snapshot, best first. Learners and members with a CORRUPT alarm are excluded. */
export function orderForSnapshot(
  candidates: readonly SnapshotCandidate[],
  alarms: readonly EtcdAlarm[],
): SnapshotCandidate[] {
  const isAlarmed = ({ status }: SnapshotCandidate, kind: AlarmKind): boolean =>
    alarms.some((alarm) => alarm.memberId === status.memberId && alarm.kind === kind);
  // A lower rank is better: followers come before the leader, and members with a NOSPACE alarm come last.
  const rank = (candidate: SnapshotCandidate): number =>
    (candidate.status.isLeader ? 1 : 0) + (isAlarmed(candidate, 'NOSPACE') ? 2 : 0);
  return candidates
    .filter((candidate) => !candidate.status.isLearner && !isAlarmed(candidate, 'CORRUPT'))
    .toSorted((left, right) => rank(left) - rank(right) || newestFirst(left.status, right.status));
}

function newestFirst(left: MemberStatus, right: MemberStatus): number {
  if (left.raftAppliedIndex === right.raftAppliedIndex) return 0;
  return left.raftAppliedIndex > right.raftAppliedIndex ? -1 : 1;
}

/**
 * Returns the candidates whose data matches a majority of the cluster, according to HashKV. etcd accepts no writes during a CORRUPT alarm,
 * so members at the same revision must have the same hash. A single member is not enough: at least two must agree.
 */
export async function membersInMajority(
  candidates: readonly SnapshotCandidate[],
  voterCount: number,
  options: CallOptions,
): Promise<SnapshotCandidate[]> {
  const byHash = new Map<string, SnapshotCandidate[]>();
  // Members are hashed one after another, because a member serves no reads while it hashes.
  for (const candidate of candidates) {
    const answer = await candidate.member.hashKV(0, options).catch(() => undefined);
    if (answer === undefined) continue;
    const key = `${answer.revision} ${answer.compactRevision} ${answer.hash}`;
    byHash.set(key, [...(byHash.get(key) ?? []), candidate]);
  }
  const majority = Math.max(2, Math.floor(voterCount / 2) + 1);
  return [...byHash.values()].find(({ length }) => length >= majority) ?? [];
}

/** Explains why none of the responding members may serve a snapshot. Returns undefined if their roles and alarms do not explain it. */
export function whyNoneMayServe(
  reached: readonly SnapshotCandidate[],
  alarms: readonly EtcdAlarm[],
): EtcdOpsError | undefined {
  const voters = reached.filter(({ status }) => !status.isLearner);
  const endpoint = reached.map(({ member }) => member.endpoint).join(', ');
  if (reached.length > 0 && voters.length === 0) {
    return new EtcdOpsError('ETCD_LEARNER', {
      message: `etcd: no member can serve a snapshot (${endpoint}: it is a learner)`,
      facts: { endpoint },
    });
  }
  if (voters.length === 0 || !alarms.some(({ kind }) => kind === 'CORRUPT')) return undefined;
  const which = isAnyoneCorrupt(alarms)
    ? 'the alarm CORRUPT does not say which member is corrupt, and no majority of members with identical data is reachable'
    : 'each member that can be reached has the alarm CORRUPT';
  return new EtcdOpsError('ETCD_CORRUPT', {
    message: `etcd: no member can serve a snapshot (${endpoint}: ${which})`,
    facts: { endpoint },
  });
}
