import {
  accessFailureOf,
  describeWayOut,
  LAG_ENTRIES_MAX,
  remedyOfWayOut,
  splitRefusal,
  wayOutOf,
  type Assessment,
  type EndpointFacts,
  type Problem,
} from '@etcd-ops/health/members';
import type { EtcdOpsError, Remedy } from '@etcd-ops/core';
import type { MissingRight } from '@etcd-ops/etcd-client';
import type { MissingAccess } from '@etcd-ops/health';
import { formatBytes, formatCount } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { fail, findingOfFailure, ok, skip, warn, type CheckFinding } from './check-finding.ts';
import { judgeClock } from './judge-clock.ts';

export interface EtcdFacts {
  cluster: Assessment;
  rights: MissingRight[] | EtcdOpsError;
  /** How far each responding endpoint's clock is ahead of this host's clock. `aheadMs` is undefined if the difference is unknown. */
  clocks: { endpoint: string; aheadMs: number | undefined }[];
  /** Endpoints that serve only a part of the keyspace. */
  namespaced?: EndpointFacts[];
}

/** The etcd API calls that backups require. */
const NEEDED_CALLS = ['Range', 'Watch', 'Snapshot'];
const OLDEST_VERSION = [3, 4];

const QUORUM = { id: 'etcd.quorum', what: { en: 'quorum', zh: '法定人数' } };
const MEMBERS = { id: 'etcd.members', what: { en: 'members', zh: '成员' } };
const ALARMS = { id: 'etcd.alarms', what: { en: 'alarms', zh: '告警' } };
const RIGHTS = { id: 'etcd.rights', what: { en: 'permissions', zh: '权限' } };
const UNKNOWN = { en: 'unknown', zh: '未知' };

/** Returns the findings of `etcd-ops check` about the running etcd, such as its endpoints, quorum, space, alarms and clocks. */
export function judgeEtcd({ cluster, rights, clocks, namespaced = [] }: EtcdFacts): CheckFinding[] {
  const { endpoints } = cluster.facts;
  const isAnyReached = endpoints.some(({ status }) => status !== undefined);
  return [
    ...endpoints.map((one) =>
      judgeEndpoint(namespaced.find(({ endpoint }) => endpoint === one.endpoint) ?? one, isAnyReached),
    ),
    judgeQuorum(cluster),
    ...(isAnyReached ? [judgeVersions(cluster), judgeLag(cluster)] : []),
    judgeMembers(cluster),
    ...(isAnyReached ? [judgeData(cluster), judgeSpace(cluster)] : []),
    judgeAlarms(cluster),
    ...judgeRights(rights),
    ...clocks.map(({ endpoint, aheadMs }) => {
      const what = { en: `clock of ${endpoint}`, zh: `${endpoint} 的时钟` };
      return judgeClock({ id: 'etcd.clock', what, aheadMs, code: 'ETCD_FAILED' });
    }),
  ];
}

/** Returns the findings for an etcd that this machine cannot use. The cause is stated once, and the other checks keep their ids. */
export function judgeUnseenEtcd({ error, isExpected }: MissingAccess): CheckFinding[] {
  const about = { id: 'etcd.endpoint', what: 'etcd' };
  const { message, remedy } = failureTexts(error);
  // `slice` removes the final full stop.
  const why = { en: `${message.en}. ${remedy.en.slice(0, -1)}`, zh: `${message.zh}。${remedy.zh.slice(0, -1)}` };
  return [
    isExpected ? skip({ ...about, why }) : fail({ ...about, ...findingOfFailure(error) }),
    ...[QUORUM, MEMBERS, ALARMS, RIGHTS].map((one) => skip({ ...one, why: UNKNOWN })),
  ];
}

/** Returns the advice for the most urgent of these problems. A lost or unknown quorum is always considered too. */
function remedyFor(cluster: Assessment, ...problems: Problem[]): Remedy {
  const wayOut = wayOutOf(cluster, ...problems, 'no-quorum', 'quorum-unknown');
  return (
    remedyOfWayOut(wayOut) ??
    ((say) => ({ en: `Run ${say.command('members')} for details.`, zh: `请用 ${say.command('members')} 查看。` }))
  );
}

function judgeEndpoint({ endpoint, status, failure }: EndpointFacts, isAnyReached: boolean): CheckFinding {
  const about = { id: 'etcd.endpoint', what: endpoint };
  if (status !== undefined) {
    const { version, dbBytes, isLeader, isLearner, revision } = status;
    const role = isLearner ? 'learner' : isLeader ? 'leader' : 'follower';
    const [size, head] = [formatBytes(dbBytes), formatCount(revision)];
    const why = {
      en: `etcd ${version}, ${role}, revision ${head}, database of ${size}`,
      zh: `etcd ${version}，${role}，revision ${head}，数据库 ${size}`,
    };
    return ok({ ...about, why });
  }
  // A temporary error is only a warning if another endpoint responds, because backups continue through that endpoint. A permanent error
  // fails the check, because it is a misconfiguration that would cause an outage later.
  return (isAnyReached && failure!.retriable ? warn : fail)({ ...about, ...findingOfFailure(failure!) });
}

function judgeQuorum(cluster: Assessment): CheckFinding {
  const about = QUORUM;
  const { quorum, facts, members } = cluster;
  const readRevisions = [...facts.endpoints, ...members].flatMap(({ readRevision }) => readRevision ?? []);
  // `sides` is set in a split brain.
  if (facts.sides !== undefined) {
    const { message: why } = splitRefusal(facts.sides).details;
    return fail({ ...about, why, remedy: remedyFor(cluster, 'split'), code: 'ETCD_WRONG_CLUSTER' });
  }
  if (quorum.value === 'yes' && facts.failure?.code !== 'ETCD_WRONG_CLUSTER') {
    const head = formatCount(Math.max(...readRevisions));
    const why = { en: `a linearizable read succeeds, at revision ${head}`, zh: `一致性读成功，revision ${head}` };
    return ok({ ...about, why });
  }
  // Prefer a specific error, such as a TLS or login failure, to the general verdict that there is no quorum.
  const cause = facts.failure ?? accessFailureOf(cluster);
  const { why, ...rest } =
    cause === undefined
      ? { why: quorum.reason, remedy: remedyFor(cluster), code: 'ETCD_NO_LEADER' as const }
      : findingOfFailure(cause);
  return fail({ ...about, ...rest, why: { en: `no linearizable read: ${why.en}`, zh: `无法完成一致性读：${why.zh}` } });
}

function judgeVersions({ facts, members }: Assessment): CheckFinding {
  const about = { id: 'etcd.version', what: { en: 'versions', zh: '版本' } };
  const versions = [...new Set([...facts.endpoints, ...members].flatMap(({ status }) => status?.version ?? []))];
  const old = versions.find((version) => isOlder(version));
  if (old !== undefined) {
    return warn({
      ...about,
      why: {
        en: `etcd ${old} is older than 3.4, the oldest version that etcd-ops is tested with`,
        zh: `etcd ${old} 低于 etcd-ops 测试过的版本（3.4）`,
      },
      remedy: { en: 'Upgrade etcd to 3.4 or newer.', zh: '请升级到 3.4 或更高版本。' },
      code: 'ETCD_FAILED',
    });
  }
  if (versions.length === 1) {
    const why = { en: `all responding members run ${versions[0]}`, zh: `有响应的成员均为 ${versions[0]}` };
    return ok({ ...about, why });
  }
  return warn({
    ...about,
    why: {
      en: `the members run different versions: ${versions.join(', ')}`,
      zh: `各成员版本不同：${versions.join('、')}`,
    },
    remedy: { en: 'Finish upgrading etcd, so that all members run the same version.', zh: '请完成正在进行的升级。' },
    code: 'ETCD_FAILED',
  });
}

/** Returns whether a version, such as `3.3.27`, is older than `OLDEST_VERSION`. */
function isOlder(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major < OLDEST_VERSION[0]! || (major === OLDEST_VERSION[0] && minor < OLDEST_VERSION[1]!);
}

/** Fails the check if a member has no leader, and warns if a member lags behind. */
function judgeLag(cluster: Assessment): CheckFinding {
  const about = { id: 'etcd.lag', what: { en: 'followers', zh: 'follower' } };
  const { members, listed } = cluster;
  if (listed.value !== 'yes') return skip({ ...about, why: listed.reason });
  const leaderless = members.find(({ status }) => status?.leaderId === 0n);
  if (leaderless !== undefined) {
    const why = { en: `${leaderless.endpoint} has no leader`, zh: `${leaderless.endpoint} 没有 leader` };
    return fail({ ...about, why, remedy: remedyFor(cluster, 'member-cut-off'), code: 'ETCD_NO_LEADER' });
  }
  const lagging = members.find(({ state, lag = 0 }) => state === 'behind' || lag > LAG_ENTRIES_MAX);
  if (lagging === undefined) return ok({ ...about, why: { en: 'no member lags', zh: '没有成员落后' } });
  return warn({
    ...about,
    why: {
      en: `${lagging.endpoint} is not up to date, and has ${lagging.lag} raft entries still to apply`,
      zh: `${lagging.endpoint} 的数据未跟上，还有 ${lagging.lag} 条日志待应用`,
    },
    remedy: {
      en: 'Check the disk and the load of the lagging member. Until it catches up, snapshots are taken from other members.',
      zh: '请检查其磁盘和负载；在此期间快照取自其他成员。',
    },
    code: 'ETCD_FAILED',
  });
}

/** Reports the first problem of the membership that applies. `listed` says whether the member list could be read. */
function judgeMembers(cluster: Assessment): CheckFinding {
  const about = MEMBERS;
  const { members, listed, facts, advice } = cluster;
  // A split brain (`sides`) is reported by `judgeQuorum`.
  if (facts.sides !== undefined) return skip({ ...about, why: listed.reason });
  if (listed.value !== 'yes') {
    const why = { en: `the member list cannot be read: ${listed.reason.en}`, zh: listed.reason.zh };
    // ETCD_FAILED here means that the endpoint is a proxy, which does not list the real members. Only that case gets a warning.
    if (facts.failure !== undefined || facts.listFailure?.code !== 'ETCD_FAILED') return skip({ ...about, why });
    return warn({ ...about, why, remedy: remedyFor(cluster, 'not-listed'), code: 'ETCD_FAILED' });
  }
  const outsider = advice.find(({ problem }) => problem === 'member-removed' || problem === 'member-foreign');
  if (outsider !== undefined) {
    // `slice` removes the final full stop.
    const why = { en: outsider.message.en.slice(0, -1), zh: outsider.message.zh.slice(0, -1) };
    return warn({ ...about, why, remedy: (say) => describeWayOut(outsider, say), code: 'ETCD_WRONG_CLUSTER' });
  }
  const unfinished = advice.find(({ problem }) => ['member-address', 'learner', 'member-unstarted'].includes(problem));
  if (unfinished !== undefined) {
    const why = { en: unfinished.message.en.slice(0, -1), zh: unfinished.message.zh.slice(0, -1) };
    return warn({ ...about, why, remedy: (say) => describeWayOut(unfinished, say), code: 'ETCD_UNREACHABLE' });
  }
  const silent = members.filter(({ status }) => status === undefined);
  if (silent.length === 0) {
    const why = {
      en: `all ${members.length} answer`,
      zh: `全部 ${members.length} 个成员均有响应`,
    };
    return ok({ ...about, why });
  }
  const names = silent.map(({ word }) => word);
  if (silent.every(({ isConnected }) => isConnected === true)) {
    const why = {
      en: `${names.join(', ')} cannot be reached from here, but can be reached by the other members`,
      zh: `无法从本机访问 ${names.join('、')}，但其他成员与其保持连接`,
    };
    return skip({ ...about, why });
  }
  const isLost = advice.some(({ problem }) => problem === 'member-lost');
  return warn({
    ...about,
    why: {
      en: `${silent.length} of ${members.length} members did not answer at any endpoint: ${names.join(', ')}`,
      zh: `${members.length} 个成员中有 ${silent.length} 个未在任何 endpoint 上响应：${names.join('、')}`,
    },
    remedy: isLost
      ? remedyFor(cluster, 'member-lost')
      : {
          en: 'List all members in --endpoints, so that backups continue if one member is lost.',
          zh: '请用 --endpoints 给出全部成员，这样丢失一个成员时备份仍可继续。',
        },
    code: 'ETCD_UNREACHABLE',
  });
}

function judgeData(cluster: Assessment): CheckFinding {
  const { value, reason } = cluster.equal;
  const about = { id: 'etcd.data', what: { en: 'data of the members', zh: '各成员的数据' } };
  if (value === 'yes') return ok({ ...about, why: reason });
  if (value === 'unknown' || cluster.facts.sides !== undefined) {
    return skip({ ...about, why: { en: `not compared: ${reason.en}`, zh: `未比较：${reason.zh}` } });
  }
  const why = { en: `it differs: ${reason.en}`, zh: `不一致：${reason.zh}` };
  return fail({ ...about, why, remedy: remedyFor(cluster, 'member-differs', 'members-differ'), code: 'PROOF_FAILED' });
}

function judgeSpace(cluster: Assessment): CheckFinding {
  const { value, reason: why } = cluster.room;
  const about = { id: 'etcd.space', what: { en: 'quota', zh: '配额' }, why };
  // `room` answers whether there is enough free space within the quota: yes, no or unknown.
  if (value !== 'no') return value === 'yes' ? ok(about) : skip(about);
  return warn({ ...about, remedy: remedyFor(cluster, 'no-space', 'almost-full'), code: 'ETCD_FAILED' });
}

function judgeAlarms(cluster: Assessment): CheckFinding {
  const about = ALARMS;
  const { alarms, facts } = cluster;
  if (facts.failure !== undefined) {
    const { en, zh } = findingOfFailure(facts.failure).why;
    return skip({ ...about, why: { en: `the alarms cannot be read: ${en}`, zh: `无法读取：${zh}` } });
  }
  if (alarms.length === 0) return ok({ ...about, why: { en: 'none', zh: '无' } });
  const isCorrupt = alarms.some(({ kind }) => kind === 'CORRUPT');
  return fail({
    ...about,
    why: {
      en: alarms.map(({ kind, member }) => (member === undefined ? kind : `${kind} at ${member}`)).join(', '),
      zh: alarms.map(({ kind, member }) => (member === undefined ? kind : `${member} 的 ${kind}`)).join('、'),
    },
    remedy: isCorrupt
      ? remedyFor(cluster, 'member-differs', 'members-differ', 'corrupt-alarm')
      : remedyFor(cluster, 'no-space'),
    code: 'ETCD_FAILED',
  });
}

function judgeRights(rights: EtcdFacts['rights']): CheckFinding[] {
  const about = RIGHTS;
  if (!Array.isArray(rights)) {
    const { en, zh } = findingOfFailure(rights).why;
    return [skip({ ...about, why: { en: `the permissions could not be checked: ${en}`, zh: `无法检查：${zh}` } })];
  }
  if (rights.length === 0) {
    const why = { en: 'read, watch, leases, snapshot, HashKV, status', zh: '读取、watch、租约、快照、HashKV、状态' };
    return [ok({ ...about, why })];
  }
  // A missing permission fails the check only if backups need it.
  return rights.map(({ calls, error }) =>
    (calls.some((call) => NEEDED_CALLS.includes(call)) ? fail : warn)({ ...about, ...findingOfFailure(error) }),
  );
}
