import type { EtcdFacts } from '@etcd-ops/bus';
import { DEFAULT_QUOTA_BYTES } from '@etcd-ops/core';
import { QUOTA_SHARE_HIGH } from './assess-cluster.ts';
import { isVoteWanted } from './advice.ts';
import { OUTAGE_IDS } from '../outcome-rules.ts';
import type { HealthProblem } from '../problems/problem.ts';

type Member = EtcdFacts['members'][number];

/**
 * Returns the problems of the running cluster, from what a watcher or a command has seen of its members. In a split brain, `sides` lists
 * the member names of each separate cluster. `elsewhere` names a majority of members that still runs, although the endpoints no longer lead
 * to it. A member without a `version` did not answer.
 */
export function judgeMembers(etcd: EtcdFacts): HealthProblem[] {
  const { sides, removed, elsewhere } = etcd;
  if (elsewhere !== undefined) {
    return [
      { id: 'majority-elsewhere', since: etcd.problemsSince?.['majority-elsewhere'], facts: { members: elsewhere } },
    ];
  }
  // In a split brain, the remaining fields of the report mix data from the separate clusters, so they are ignored.
  const problems: HealthProblem[] =
    sides === undefined
      ? [...judgeVotes(etcd), ...judgeData(etcd), ...judgeSpace(etcd)]
      : [{ id: 'split', facts: { sides } }];
  const returned = returnedMembers(etcd);
  if (returned.length > 0) problems.push({ id: 'member-returned', facts: { members: returned } });
  else if (removed !== undefined) problems.push({ id: 'member-removed', facts: { members: removed } });
  return problems.map((problem) => ({ ...problem, since: etcd.problemsSince?.[problem.id] }));
}

/**
 * Adds the time at which each member problem was first seen, carrying it over from the previous poll (`before`). All kinds of outage count
 * as one.
 */
export function withProblemTimes(etcd: EtcdFacts, before: EtcdFacts | undefined): EtcdFacts {
  const sinceOf = (id: string) => (OUTAGE_IDS.includes(id) ? outageStart(before) : before?.problemsSince?.[id]);
  const times = judgeMembers(etcd).map(({ id }) => [id, sinceOf(id) ?? etcd.at] as const);
  return times.length === 0 ? etcd : { ...etcd, problemsSince: Object.fromEntries(times) };
}

/** Returns since when the watcher has seen etcd silent or without a quorum. */
export function outageStart(etcd: EtcdFacts | undefined): string | undefined {
  return etcd?.silentSince ?? OUTAGE_IDS.flatMap((id) => etcd?.problemsSince?.[id] ?? [])[0];
}

function names(members: readonly Member[]): string[] {
  return members.map(({ name }) => name);
}

/**
 * Returns the members that were down during a recovery, and now run again outside the recovered cluster. A recovery that left members out
 * is recognised by the placeholder that it added to the member list: a learner that never starts (`replacement`).
 */
function returnedMembers({ members, removed = [] }: EtcdFacts): string[] {
  const placeholder = members.find(({ learner, replacement }) => learner === true && replacement === true);
  // The placeholder itself has returned if an etcd of another cluster runs at its address. Without a placeholder, the list is empty.
  return [...new Set(placeholder && [...(placeholder.foreign === true ? [placeholder.name] : []), ...removed])];
}

function judgeVotes(etcd: EtcdFacts): HealthProblem[] {
  const { members, verdict } = etcd;
  const voting = members.filter(({ learner }) => learner !== true);
  const silent = voting.filter(({ version }) => version === undefined);
  const counts = { voters: verdict?.voters ?? voting.length, answering: voting.length - silent.length };
  // The verdict and the states of the members are optional in a report. Without them, count the members that respond.
  const quorum = verdict?.quorum ?? (counts.answering > counts.voters / 2 ? 'yes' : 'no');
  if (quorum !== 'yes') {
    return [{ id: quorum === 'no' ? 'no-quorum' : 'quorum-unknown', facts: { ...counts, members: names(silent) } }];
  }
  // A member does not count as down merely because this host cannot reach it.
  const down = voting.filter(({ version, state, hangs }) =>
    state === undefined ? version === undefined : hangs === true || ['lost', 'cut-off', 'unstarted'].includes(state),
  );
  const cutOff = names(down.filter(({ state }) => state === 'cut-off'));
  const behind = names(voting.filter(({ state }) => state === 'behind'));
  const foreign = names(down.filter((member) => member.foreign === true));
  const hanging = names(down.filter(({ hangs, state }) => hangs === true && state === 'unreachable'));
  const causes = { cutOff, ...(foreign.length > 0 && { foreign }), ...(hanging.length > 0 && { hanging }) };
  const problems: HealthProblem[] = [];
  if (down.length > 0) problems.push({ id: 'member-down', facts: { ...counts, members: names(down), ...causes } });
  if (behind.length > 0) problems.push({ id: 'member-behind', facts: { members: behind } });
  // Only the first learner is reported, because the advised command repairs one member at a time.
  const learner = members.find((member) => member.learner === true && member.differs !== true);
  if (learner !== undefined && !returnedMembers(etcd).includes(learner.name)) {
    const { name: member, peerUrl = '', state, version, replacement = false } = learner;
    // A learner that is only unreachable from this host is assumed to run.
    const isRunning = version !== undefined || state === 'unreachable';
    const isWanted = isVoteWanted(counts.voters, replacement);
    problems.push({
      id: 'member-joining',
      facts: { member, peerUrl, isRunning, isWanted, isForeign: learner.foreign === true },
    });
  }
  const moved = members.find(({ actualPeerUrls }) => actualPeerUrls !== undefined);
  if (moved !== undefined) {
    const { name: member, peerUrl = '', actualPeerUrls = [] } = moved;
    problems.push({ id: 'member-address', facts: { member, peerUrl, actualPeerUrls } });
  }
  return problems;
}

function judgeData({ members, alarms, verdict }: EtcdFacts): HealthProblem[] {
  if (verdict?.equal !== 'no' && !alarms.some(({ kind }) => kind === 'CORRUPT')) return [];
  return [{ id: 'corrupt', facts: { members: names(members.filter(({ differs }) => differs === true)) } }];
}

function judgeSpace(etcd: EtcdFacts): HealthProblem[] {
  // Any alarm other than CORRUPT, which `judgeData` reports, is about space.
  if (etcd.alarms.some(({ kind }) => kind !== 'CORRUPT')) return [{ id: 'refuses-writes', facts: {} }];
  if (isQuotaUnknown(etcd)) {
    // If a database exceeds etcd's default quota and there is no alarm, the cluster must be configured with a larger quota.
    const share = (databaseBytes(etcd) ?? 0) / DEFAULT_QUOTA_BYTES;
    const isNear = share >= QUOTA_SHARE_HIGH && share <= 1;
    return isNear ? [{ id: 'near-default-quota', facts: { percent: Math.floor(share * 100) } }] : [];
  }
  if (!isAlmostFull(etcd)) return [];
  return [{ id: 'almost-full', facts: { bytes: databaseBytes(etcd)!, quotaBytes: etcd.quotaBytes! } }];
}

/**
 * Returns whether the quota is unknown. Before etcd 3.6, it is only in the metrics, which k3s and RKE2 serve only on the local host. An
 * unknown quota does not stop the heartbeat, and the warning about free space then assumes etcd's default quota.
 */
export function isQuotaUnknown({ quotaBytes, verdict }: EtcdFacts): boolean {
  return quotaBytes === undefined && verdict?.room !== 'yes';
}

export function isAlmostFull(etcd: EtcdFacts | undefined): boolean {
  const bytes = databaseBytes(etcd);
  const { quotaBytes, verdict } = etcd ?? {};
  if (bytes === undefined || quotaBytes === undefined) return false;
  // Members usually have the same quota, so a known quota is also assumed for members whose quota cannot be read from this host.
  return verdict?.room === 'no' || (verdict?.room !== 'yes' && bytes >= QUOTA_SHARE_HIGH * quotaBytes);
}

/** Returns the size of the largest member's database. */
export function databaseBytes(etcd: EtcdFacts | undefined): number | undefined {
  const sizes = (etcd?.members ?? []).flatMap(({ databaseBytes: bytes }) => bytes ?? []);
  return sizes.length === 0 ? undefined : Math.max(...sizes);
}
