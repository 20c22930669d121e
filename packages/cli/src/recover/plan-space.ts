import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/messages';
import { isHealthy, memberName, type ClusterFacts, type MemberFacts } from '../members/member-facts.ts';

/** In the order of execution. */
export type SpaceStep = 'backup' | 'compact' | 'defragment' | 'disarm' | 'prove';

export interface SpacePlan {
  /** Empty when there is enough space. */
  steps: SpaceStep[];
  why: LocalizedText;
}

/** Above this share of the quota, space is freed before etcd refuses writes. Below it, a disarmed alarm does not soon return. */
export const QUOTA_SHARE_HIGH = 0.8;

/**
 * Plans the steps that remain, so that a repeated call continues an interrupted one: once the files are small, only the alarm is left.
 * @throws EtcdOpsError DEFRAG_REFUSED when a member does not answer, because a defragmentation stops another one meanwhile.
 */
export function planSpace({ members, alarms }: ClusterFacts): SpacePlan {
  const isAlarmed = alarms.some(({ kind }) => kind === 'NOSPACE');
  const fullest = members.toSorted((left, right) => shareOf(right) - shareOf(left))[0]!;
  const why = describeFullest(fullest, isAlarmed);
  const isSmall = shareOf(fullest) < QUOTA_SHARE_HIGH;
  if (isSmall) return { steps: isAlarmed ? ['disarm', 'prove'] : [], why };
  const lost = members.filter((member) => !isHealthy(member, members)).map(memberName);
  if (lost.length > 0) {
    throw new EtcdOpsError('DEFRAG_REFUSED', {
      message: `No member can be defragmented while ${lost.join(', ')} does not answer`,
      remedy: 'Bring it back, or remove it with `etcd-ops members remove`; then run this again.',
    });
  }
  return { steps: ['backup', 'compact', 'defragment', ...(isAlarmed ? (['disarm'] as const) : []), 'prove'], why };
}

/** An unknown quota counts as reached, so that a NOSPACE alarm leads to all steps. */
function shareOf({ status, quotaBytes = 0 }: MemberFacts): number {
  if (status === undefined) return 0;
  return quotaBytes <= 0 ? 1 : status.dbBytes / quotaBytes;
}

function describeFullest(member: MemberFacts, isAlarmed: boolean): LocalizedText {
  const name = memberName(member);
  const isKnown = (member.quotaBytes ?? 0) > 0;
  const percent = Math.floor(shareOf(member) * 100);
  const alarm = isAlarmed ? { en: 'NOSPACE is raised', zh: '存在 NOSPACE 告警' } : { en: 'no alarm', zh: '没有告警' };
  return {
    en: `${isKnown ? `${name} fills ${percent} % of its quota` : `the quota of ${name} is not known`}; ${alarm.en}`,
    zh: `${isKnown ? `${name} 已用配额的 ${percent} %` : `${name} 的配额未知`}；${alarm.zh}`,
  };
}

/**
 * Returns the revision up to which history may be compacted: only what the backups contain, even while the daemon's capture is behind its
 * newest full.
 */
export function safeRevision(full: number, captured: number | undefined): number {
  return captured === undefined ? full : Math.min(full, captured);
}
