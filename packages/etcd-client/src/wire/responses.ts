import { forEachField } from './byte-reader.ts';

/** Field numbers are those of etcd's api/etcdserverpb/rpc.proto. Unknown fields are skipped. */

export interface ResponseHeader {
  clusterId: bigint;
  memberId: bigint;
  /** The revision of etcd when it answered. It is 0 in responses that do not contain it. */
  revision: number;
  raftTerm: bigint;
}

const NO_HEADER: ResponseHeader = { clusterId: 0n, memberId: 0n, revision: 0, raftTerm: 0n };

export function decodeHeader(bytes: Buffer): ResponseHeader {
  const header = { ...NO_HEADER };
  forEachField(bytes, (field, reader) => {
    if (field === 1) header.clusterId = reader.uint64();
    else if (field === 2) header.memberId = reader.uint64();
    else if (field === 3) header.revision = reader.signedNumber();
    else if (field === 4) header.raftTerm = reader.uint64();
  });
  return header;
}

/** Decodes the header of any etcd response. The header is field 1 in every response type. */
export function decodeResponseHeader(bytes: Buffer): ResponseHeader {
  let header = NO_HEADER;
  forEachField(bytes, (field, reader) => {
    if (field === 1) header = decodeHeader(reader.view());
  });
  return header;
}

export interface StatusAnswer {
  header: ResponseHeader;
  version: string;
  dbBytes: number;
  dbInUseBytes: number;
  /** The id of the leader, or 0n if the member has no leader. */
  leaderId: bigint;
  raftIndex: bigint;
  raftAppliedIndex: bigint;
  raftTerm: bigint;
  isLearner: boolean;
  /** Problems the member reports: alarms, no leader. */
  errors: string[];
  /** The value of `--quota-backend-bytes`, which only etcd 3.6 and newer report. A negative value means that the quota is disabled. */
  quotaBytes?: number;
}

export function decodeStatus(bytes: Buffer): StatusAnswer {
  const answer: StatusAnswer = {
    header: NO_HEADER,
    version: '',
    dbBytes: 0,
    dbInUseBytes: 0,
    leaderId: 0n,
    raftIndex: 0n,
    raftAppliedIndex: 0n,
    raftTerm: 0n,
    isLearner: false,
    errors: [],
  };
  forEachField(bytes, (field, reader) => {
    switch (field) {
      case 1:
        answer.header = decodeHeader(reader.view());
        break;
      case 2:
        answer.version = reader.text();
        break;
      case 3:
        answer.dbBytes = reader.number();
        break;
      case 4:
        answer.leaderId = reader.uint64();
        break;
      case 5:
        answer.raftIndex = reader.uint64();
        break;
      case 6:
        answer.raftTerm = reader.uint64();
        break;
      case 7:
        answer.raftAppliedIndex = reader.uint64();
        break;
      case 8:
        answer.errors.push(reader.text());
        break;
      case 9:
        answer.dbInUseBytes = reader.number();
        break;
      case 10:
        answer.isLearner = reader.boolean();
        break;
      case 12:
        answer.quotaBytes = reader.signedNumber();
        break;
    }
  });
  return answer;
}

export interface HashKvAnswer {
  header: ResponseHeader;
  hash: number;
  /** The compact revision, or -1 if the member was never compacted. */
  compactRevision: number;
  /** The revision that was hashed. etcd reports it since 3.6, and it is 0 for older versions. */
  hashRevision: number;
}

/** Decodes `count` of a RangeResponse, which counts all keys of the range regardless of the limit. */
export function decodeRangeCount(bytes: Buffer): number {
  let count = 0;
  forEachField(bytes, (field, reader) => {
    if (field === 4) count = reader.signedNumber();
  });
  return count;
}

export function decodeHashKv(bytes: Buffer): HashKvAnswer {
  const answer: HashKvAnswer = { header: NO_HEADER, hash: 0, compactRevision: 0, hashRevision: 0 };
  forEachField(bytes, (field, reader) => {
    if (field === 1) answer.header = decodeHeader(reader.view());
    else if (field === 2) answer.hash = reader.number();
    else if (field === 3) answer.compactRevision = reader.signedNumber();
    else if (field === 4) answer.hashRevision = reader.signedNumber();
  });
  return answer;
}

export interface LeaseTimeToLiveAnswer {
  header: ResponseHeader;
  id: bigint;
  /** The TTL in seconds, or -1 if the lease does not exist. */
  ttlSeconds: number;
  grantedTtlSeconds: number;
  /** Number of attached keys, if they were requested. */
  keyCount: number;
}

export function decodeLeaseTimeToLive(bytes: Buffer): LeaseTimeToLiveAnswer {
  const answer: LeaseTimeToLiveAnswer = {
    header: NO_HEADER,
    id: 0n,
    ttlSeconds: 0,
    grantedTtlSeconds: 0,
    keyCount: 0,
  };
  forEachField(bytes, (field, reader) => {
    if (field === 1) answer.header = decodeHeader(reader.view());
    else if (field === 2) answer.id = reader.int64();
    else if (field === 3) answer.ttlSeconds = reader.signedNumber();
    else if (field === 4) answer.grantedTtlSeconds = reader.signedNumber();
    else if (field === 5) answer.keyCount++;
  });
  return answer;
}

/** Decodes the attached keys in a LeaseTimeToLive response, if they were requested. */
export function decodeKeysOfLease(bytes: Buffer): Buffer[] {
  const keys: Buffer[] = [];
  forEachField(bytes, (field, reader) => {
    if (field === 5) keys.push(Buffer.from(reader.view()));
  });
  return keys;
}

export function decodeLeases(bytes: Buffer): bigint[] {
  const leases: bigint[] = [];
  forEachField(bytes, (field, reader) => {
    // Each field 2 is a LeaseStatus, whose field 1 is the ID.
    if (field !== 2) return;
    let id = 0n;
    forEachField(reader.view(), (inner, status) => {
      if (inner === 1) id = status.int64();
    });
    leases.push(id);
  });
  return leases;
}

export interface MemberInfo {
  id: bigint;
  /** Empty until the member has started for the first time. */
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  isLearner: boolean;
}

export function decodeMemberList(bytes: Buffer): MemberInfo[] {
  const members: MemberInfo[] = [];
  forEachField(bytes, (field, reader) => {
    if (field === 2) members.push(decodeMember(reader.view()));
  });
  return members;
}

function decodeMember(bytes: Buffer): MemberInfo {
  const member: MemberInfo = { id: 0n, name: '', peerUrls: [], clientUrls: [], isLearner: false };
  forEachField(bytes, (field, reader) => {
    if (field === 1) member.id = reader.uint64();
    else if (field === 2) member.name = reader.text();
    else if (field === 3) member.peerUrls.push(reader.text());
    else if (field === 4) member.clientUrls.push(reader.text());
    else if (field === 5) member.isLearner = reader.boolean();
  });
  return member;
}

/** The index is the number of etcd's enum AlarmType. */
const ALARM_KINDS = ['NONE', 'NOSPACE', 'CORRUPT'] as const;
export type AlarmKind = (typeof ALARM_KINDS)[number] | 'UNKNOWN';

export interface EtcdAlarm {
  memberId: bigint;
  kind: AlarmKind;
}

export function decodeAlarms(bytes: Buffer): EtcdAlarm[] {
  const alarms: EtcdAlarm[] = [];
  forEachField(bytes, (field, reader) => {
    if (field !== 2) return;
    const alarm: EtcdAlarm = { memberId: 0n, kind: 'NONE' };
    forEachField(reader.view(), (inner, value) => {
      if (inner === 1) alarm.memberId = value.uint64();
      else if (inner === 2) alarm.kind = ALARM_KINDS[value.number()] ?? 'UNKNOWN';
    });
    alarms.push(alarm);
  });
  return alarms;
}

export function decodeToken(bytes: Buffer): string {
  let token = '';
  forEachField(bytes, (field, reader) => {
    if (field === 2) token = reader.text();
  });
  return token;
}

export interface AuthStatusAnswer {
  enabled: boolean;
  authRevision: number;
}

export function decodeAuthStatus(bytes: Buffer): AuthStatusAnswer {
  const answer: AuthStatusAnswer = { enabled: false, authRevision: 0 };
  forEachField(bytes, (field, reader) => {
    if (field === 2) answer.enabled = reader.boolean();
    else if (field === 3) answer.authRevision = reader.signedNumber();
  });
  return answer;
}
