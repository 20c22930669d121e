import type { EtcdOpsError } from '@etcd-ops/core';
import {
  memberWords,
  type EtcdAlarm,
  type MemberInfo,
  type MemberStatus,
  type MissingRight,
} from '@etcd-ops/etcd-client';
import { formatBytes, formatCount } from '@etcd-ops/messages';
import { fail, ok, skip, warn, type CheckFinding } from './check-finding.ts';
import { judgeClock } from './judge-clock.ts';

/** An endpoint, and the response of the member behind it. */
export interface AskedEndpoint {
  endpoint: string;
  status?: MemberStatus;
  failure?: EtcdOpsError;
  /** How far its clock is ahead of ours; undefined when unknown. */
  clockAheadMs?: number | undefined;
}

/** Results of the requests to etcd; an error takes the place of a result that could not be read. */
export interface EtcdFacts {
  endpoints: AskedEndpoint[];
  /** The revision of a linearizable read. */
  head: number | EtcdOpsError;
  members: MemberInfo[] | EtcdOpsError;
  alarms: EtcdAlarm[] | EtcdOpsError;
  rights: MissingRight[] | EtcdOpsError;
}

/** Backups are impossible without these calls. */
const NEEDED_CALLS = ['Range', 'Watch', 'Snapshot'];
/** Number of entries that a healthy follower may lag behind while the cluster is written to. */
const LAG_ENTRIES_MAX = 5_000n;
const OLDEST_VERSION = [3, 4];

export function judgeEtcd(facts: EtcdFacts): CheckFinding[] {
  const reached = facts.endpoints.flatMap(({ status }) => (status === undefined ? [] : [status]));
  return [
    ...facts.endpoints.map((one) => judgeEndpoint(one, reached.length)),
    judgeQuorum(facts.head),
    ...(reached.length === 0 ? [] : [judgeVersions(reached), judgeLag(facts.endpoints)]),
    judgeMembers(facts.members, facts.endpoints),
    judgeAlarms(facts.alarms, facts.members),
    ...judgeRights(facts.rights),
    ...facts.endpoints
      .filter(({ status }) => status !== undefined)
      .map(({ endpoint, clockAheadMs }) =>
        judgeClock({ id: 'etcd.clock', what: `clock of ${endpoint}`, aheadMs: clockAheadMs, code: 'ETCD_FAILED' }),
      ),
  ];
}

function judgeEndpoint({ endpoint, status, failure }: AskedEndpoint, reached: number): CheckFinding {
  const about = { id: 'etcd.endpoint', what: endpoint };
  if (status !== undefined) {
    const { version, dbBytes, isLeader, isLearner, revision } = status;
    const part = isLearner ? 'learner' : isLeader ? 'leader' : 'follower';
    const size = formatBytes(dbBytes);
    return ok({ ...about, why: `etcd ${version}, ${part}, revision ${formatCount(revision)}, database of ${size}` });
  }
  const found = {
    ...about,
    why: failure?.message ?? 'it did not answer',
    remedy: failure?.remedy ?? 'Check that etcd runs there.',
    code: failure?.code ?? ('ETCD_UNREACHABLE' as const),
  };
  // Backups continue over the other endpoints. But an endpoint with a permanent error is a misconfiguration that causes an outage later.
  return reached === 0 || failure?.retriable === false ? fail(found) : warn(found);
}

function judgeQuorum(head: EtcdFacts['head']): CheckFinding {
  const about = { id: 'etcd.quorum', what: 'quorum' };
  if (typeof head === 'number') {
    return ok({ ...about, why: `a linearizable read succeeds, at revision ${formatCount(head)}` });
  }
  const { message, remedy, code } = head;
  return fail({ ...about, why: `no linearizable read: ${message}`, remedy, code });
}

function judgeVersions(reached: readonly MemberStatus[]): CheckFinding {
  const about = { id: 'etcd.version', what: 'versions' };
  const versions = [...new Set(reached.map(({ version }) => version))];
  const old = versions.find((version) => isOlder(version));
  if (old !== undefined) {
    return warn({
      ...about,
      why: `etcd ${old} is older than what etcd-ops is tested with (3.4)`,
      remedy: 'Upgrade it to 3.4 or newer.',
      code: 'ETCD_FAILED',
    });
  }
  if (versions.length === 1) return ok({ ...about, why: `all members that answer run ${versions[0]}` });
  return warn({
    ...about,
    why: `members differ: ${versions.join(', ')}`,
    remedy: 'Complete the running upgrade.',
    code: 'ETCD_FAILED',
  });
}

function isOlder(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major < OLDEST_VERSION[0]! || (major === OLDEST_VERSION[0] && minor < OLDEST_VERSION[1]!);
}

function judgeLag(endpoints: readonly AskedEndpoint[]): CheckFinding {
  const about = { id: 'etcd.lag', what: 'followers' };
  const known = endpoints.flatMap(({ endpoint, status }) => (status === undefined ? [] : [{ endpoint, status }]));
  const lost = known.find(({ status }) => status.leaderId === 0n);
  if (lost !== undefined) {
    return fail({
      ...about,
      why: `${lost.endpoint} sees no leader`,
      remedy: 'Check the network between the members, and their logs.',
      code: 'ETCD_NO_LEADER',
    });
  }
  const newest = known.reduce((most, { status }) => (status.raftIndex > most ? status.raftIndex : most), 0n);
  const late = known.find(({ status }) => newest - status.raftAppliedIndex > LAG_ENTRIES_MAX);
  if (late === undefined) return ok({ ...about, why: 'no member lags' });
  return warn({
    ...about,
    why: `${late.endpoint} has ${newest - late.status.raftAppliedIndex} entries still to apply`,
    remedy: 'Check its disk and its load; meanwhile, snapshots come from other members.',
    code: 'ETCD_FAILED',
  });
}

function judgeMembers(members: EtcdFacts['members'], endpoints: readonly AskedEndpoint[]): CheckFinding {
  const about = { id: 'etcd.members', what: 'members' };
  if (!Array.isArray(members)) return skip({ ...about, why: `their list cannot be read: ${members.message}` });
  const answered = new Set(endpoints.map(({ status }) => status?.memberId));
  const missing = members.filter(({ id }) => !answered.has(id));
  if (missing.length === 0) return ok({ ...about, why: `all ${members.length} answer at the endpoints given` });
  const names = missing.map(({ id, name }) => (name === '' ? id.toString(16) : name)).join(', ');
  return warn({
    ...about,
    why: `${missing.length} of ${members.length} did not answer at any endpoint: ${names}`,
    remedy: 'Give --endpoints of all members, so that backups continue when one is lost.',
    code: 'ETCD_UNREACHABLE',
  });
}

function judgeAlarms(alarms: EtcdFacts['alarms'], members: EtcdFacts['members']): CheckFinding {
  const about = { id: 'etcd.alarms', what: 'alarms' };
  if (!Array.isArray(alarms)) return skip({ ...about, why: `they cannot be read: ${alarms.message}` });
  if (alarms.length === 0) return ok({ ...about, why: 'none' });
  const wordOf = memberWords(Array.isArray(members) ? members : []);
  return fail({
    ...about,
    why: alarms.map(({ kind, memberId }) => (memberId === 0n ? kind : `${kind} at ${wordOf(memberId)}`)).join(', '),
    remedy: alarms.some(({ kind }) => kind === 'CORRUPT')
      ? 'Find the damaged member with `etcd-ops members --hash`, and replace it with `etcd-ops recover member`.'
      : 'NOSPACE: `etcd-ops recover space` frees space; until then the cluster takes no writes.',
    code: 'ETCD_FAILED',
  });
}

function judgeRights(rights: EtcdFacts['rights']): CheckFinding[] {
  const about = { id: 'etcd.rights', what: 'rights' };
  if (!Array.isArray(rights)) return [skip({ ...about, why: `they could not be checked: ${rights.message}` })];
  if (rights.length === 0) return [ok({ ...about, why: 'read, watch, leases, snapshot, HashKV, status' })];
  return rights.map(({ calls, error }) => {
    const { message, remedy, code } = error;
    const found = { ...about, why: message, remedy, code };
    return calls.some((call) => NEEDED_CALLS.includes(call)) ? fail(found) : warn(found);
  });
}
