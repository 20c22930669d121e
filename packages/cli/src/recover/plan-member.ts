import { EtcdOpsError } from '@etcd-ops/core';
import { memberWords } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/messages';
import { findMember, unknownMember } from '../members/find-member.ts';
import { agreementOf, areAllEqual, divergedMembers, soundMembers } from '../members/judge-members.ts';
import { isHealthy, type ClusterFacts } from '../members/member-facts.ts';
import { planChange } from '../members/plan-change.ts';

/** In the order of execution; `start` is done by a person on the member's host. `disarm`: the alarm CORRUPT, which blocks writes. */
export type MemberStep = 'backup' | 'remove' | 'add' | 'start' | 'promote' | 'disarm';

const IF_REMOVED =
  ' If an interrupted call has removed it already, add where it is reached: --peer-urls https://10.0.0.3:2380.';

export interface MemberRecovery {
  /** Empty when the member is healthy. */
  steps: MemberStep[];
  why: LocalizedText;
  name: string;
  peerUrls: readonly string[];
  /** Endpoints of the members that may serve the backup, when the member to replace holds other data. */
  soundEndpoints?: readonly string[];
  /** IDs of these members: the new one copies the data of the leader, which must be one of them. */
  soundIds?: readonly bigint[];
}

/**
 * Plans how a lost or damaged member rejoins with the leader's data. The state of the cluster shows which steps an interrupted call has
 * done: removed, added but not started, still copying as a learner, or healthy with the alarm left.
 * @throws EtcdOpsError MEMBER_CHANGE_REFUSED when the other members have no quorum, or none of the members can be told to be sound; USAGE for
 * an unknown member.
 */
export function planMember(facts: ClusterFacts, name: string, peerUrls: readonly string[] | undefined): MemberRecovery {
  const plan = planReturn(facts, name, peerUrls);
  const isCorrupt = facts.alarms.some(({ kind }) => kind === 'CORRUPT');
  if (!isCorrupt) return plan;
  if (plan.steps.length > 0) return { ...plan, steps: [...plan.steps, 'disarm'] };
  if (!areAllEqual(facts.members)) return plan;
  const why = {
    en: `${plan.why.en}, and all members hold equal data; the alarm CORRUPT is left`,
    zh: `${plan.why.zh}，各成员的数据一致；仅剩 CORRUPT 告警`,
  };
  return { ...plan, steps: ['disarm'], why };
}

function planReturn(facts: ClusterFacts, name: string, peerUrls: readonly string[] | undefined): MemberRecovery {
  const { members } = facts;
  const found =
    findMember(members, name) ?? peerUrls?.map((url) => findMember(members, url)).find((one) => one !== undefined);
  if (found === undefined) {
    if (peerUrls === undefined) throw unknownMember(members, name, IF_REMOVED);
    const why = { en: `${name} is not in the cluster`, zh: `集群中没有 ${name}` };
    return { steps: ['add', 'start', 'promote'], why, name, peerUrls };
  }
  // A member that shares its name joins anew with its id as name: with the old one, a repeated call would find another member.
  const word = found.name === '' ? name : memberWords(members)(found.id);
  const known = { name: word, peerUrls: peerUrls ?? found.peerUrls };
  if (found.name === '') {
    const why = { en: `${name} was added, and has not been started`, zh: `${name} 已添加，但尚未启动` };
    return { steps: found.isLearner ? ['start', 'promote'] : ['start'], why, ...known };
  }
  if (found.isLearner) {
    const why = isHealthy(found, members)
      ? { en: `${name} is a learner`, zh: `${name} 是 learner` }
      : silentLearner(name);
    return { steps: ['promote'], why, ...known };
  }
  const diverged = divergedMembers(members);
  // The data of a lost member can be the only sound one, and it would come back with that of the leader.
  if (agreementOf(members) === 'different' && diverged.length === 0) throw undecided();
  const isDiverged = diverged.includes(word);
  if (isHealthy(found, members) && !isDiverged) {
    return { steps: [], why: { en: `${name} is healthy`, zh: `${name} 是健康的` }, ...known };
  }
  const { why } = planChange(facts, { kind: 'remove', member: name });
  const sound = soundMembers(members);
  const state = isDiverged
    ? { en: `${name} holds other data than the majority`, zh: `${name} 的数据与多数成员不同` }
    : { en: `${name} is lost`, zh: `${name} 已丢失` };
  return {
    steps: ['backup', 'remove', 'add', 'start', 'promote'],
    why: { en: `${state.en}; ${why.en}`, zh: `${state.zh}；${why.zh}` },
    ...known,
    ...(isDiverged
      ? { soundEndpoints: sound.flatMap(({ endpoint }) => endpoint ?? []), soundIds: sound.map(({ id }) => id) }
      : {}),
  };
}

function undecided(): EtcdOpsError {
  return new EtcdOpsError('MEMBER_CHANGE_REFUSED', {
    message: 'The members hold different data, and no majority of them is equal: refused',
    facts: { reasonZh: '各成员的数据不一致，且没有多数成员相同' },
    remedy:
      'Start the members that are down. If the data still has no majority, restore the newest proven backup for all members.',
  });
}

/** It may be copying the data, and its client URL may be unreachable from here: only an operator can know that it is lost. */
function silentLearner(name: string): LocalizedText {
  const remove = `etcd-ops members remove ${name}`;
  return {
    en: `${name} is a learner that does not answer here: it is promoted once it has copied the data. If it is lost, stop this command, and remove it: ${remove}`,
    zh: `${name} 是 learner，但无法从本机访问：数据同步完成后将提升它。若它已丢失，请中断此命令并移除它：${remove}`,
  };
}
