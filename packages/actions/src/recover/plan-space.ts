import { DEFRAG_GAIN_MIN } from '@etcd-ops/bus';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import {
  accessFailureOf,
  AdvisedError,
  QUOTA_SHARE_HIGH,
  requireQuorum,
  runCommand,
  type AssessedMember,
  type Assessment,
  type WayOut,
} from '@etcd-ops/health/members';
import { reclaimableBytes, type DefragLimits } from '../defrag/defrag-plan.ts';
import type { SpaceResult } from './recover-result.ts';

/** The minimum of free pages that is worth a defragmentation, which pauses the member. A database always has some free pages. */
export const RECLAIM_BYTES_MIN = 1024 * 1024;

type Gain = Pick<DefragLimits, 'reclaimBytesMin' | 'reclaimRatioMin'>;
const ANY_GAIN: Gain = { reclaimBytesMin: RECLAIM_BYTES_MIN, reclaimRatioMin: 0 };
/** A cluster that is far below its quota is defragmented only if that frees at least this much space. */
const WORTH_A_PAUSE: Gain = { reclaimBytesMin: DEFRAG_GAIN_MIN.bytes, reclaimRatioMin: DEFRAG_GAIN_MIN.percent / 100 };

export interface SpaceSteps {
  /** A member is not defragmented if that would free less space than this. */
  gainMin: Gain;
  steps: SpaceResult['steps'];
  why: LocalizedText;
  diskNeeded: SpaceResult['diskNeeded'];
}

/**
 * Plans `etcd-ops recover space` for a cluster at or near its quota: back up, compact, defragment, disarm NOSPACE, and test a write
 * (`prove`). If all databases are already well below the quota, for example after an interrupted run, only the last two steps remain. If
 * the databases are well below the quota and there is no alarm, the history is not compacted. The cluster is then defragmented only if that
 * frees enough space, or if `defragment` is set. This function has no side effects.
 * @throws EtcdOpsError NOTHING_TO_DO; DEFRAG_REFUSED unless every member is known to be healthy, because defragmentation pauses a member.
 */
export function planSpace(cluster: Assessment, { defragment = false } = {}): SpaceSteps {
  requireQuorum(cluster, 'DEFRAG_REFUSED', { en: 'No space can be freed', zh: '无法释放空间' });
  const { members, alarms, advice, equal } = cluster;
  const isAlarmed = alarms.some(({ kind }) => kind === 'NOSPACE');
  const fullest = members.toSorted((left, right) => shareOf(right) - shareOf(left))[0]!;
  const why = describeFullest(fullest, isAlarmed);
  const isBelowThreshold = shareOf(fullest) < QUOTA_SHARE_HIGH;
  const largestGainBytes = Math.max(...members.map((member) => (member.isLearner ? 0 : reclaimableBytes(member))));
  const gainMin = isBelowThreshold && !defragment ? WORTH_A_PAUSE : ANY_GAIN;
  const willDefragment = !isBelowThreshold || (!isAlarmed && members.some((member) => gainsEnough(member, gainMin)));
  // The most urgent problem that this command cannot fix. Its advice is shown if the command refuses.
  const obstacle = advice.find(({ problem }) => !['learner', 'no-space', 'almost-full'].includes(problem));
  // Defragmentation requires all members to be healthy. If no defragmentation is planned, only an unreachable member is a problem, because
  // it may be running with a full database.
  const unhealthy = members.filter(({ state }) => (willDefragment ? state !== 'healthy' : state === 'unreachable'));
  if (unhealthy.length > 0) {
    const words = unhealthy.map(({ word }) => word);
    const message = {
      en: `No member can be defragmented while ${words.join(', ')} does not respond`,
      zh: `${words.join('、')} 无响应期间，不能对任何成员做碎片整理`,
    };
    throw (
      accessFailureOf(cluster) ?? new AdvisedError('DEFRAG_REFUSED', { message, wayOut: obstacle ?? advice[0] ?? {} })
    );
  }
  if (!willDefragment && !isAlarmed) throw nothingToDo(why, largestGainBytes, obstacle);
  if (alarms.some(({ kind }) => kind === 'CORRUPT') || (willDefragment && equal.value === 'no')) {
    const message = {
      en: 'No space is freed, because the members may have different data',
      zh: '各成员的数据可能不一致，此时不释放空间',
    };
    throw new AdvisedError('DEFRAG_REFUSED', { message, wayOut: obstacle ?? {} });
  }
  if (!willDefragment) return { steps: ['disarm', 'prove'], why, diskNeeded: [], gainMin };
  const diskNeeded = members.map(({ word, status }) => ({ name: word, bytes: status?.dbInUseBytes ?? 0 }));
  if (isBelowThreshold) {
    const gain = formatBytes(largestGainBytes);
    const en = `${why.en}; defragmentation frees up to ${gain} on each member`;
    return {
      steps: ['defragment', 'prove'],
      why: { en, zh: `${why.zh}；碎片整理最多可为每个成员释放 ${gain}` },
      diskNeeded,
      gainMin,
    };
  }
  return {
    steps: ['backup', 'compact', 'defragment', ...(isAlarmed ? (['disarm'] as const) : []), 'prove'],
    why,
    diskNeeded,
    gainMin,
  };
}

function gainsEnough(member: AssessedMember, { reclaimBytesMin, reclaimRatioMin }: Gain): boolean {
  const bytesMin = Math.max(reclaimBytesMin, reclaimRatioMin * (member.status?.dbBytes ?? 0));
  return !member.isLearner && reclaimableBytes(member) >= bytesMin;
}

function nothingToDo(why: LocalizedText, freeBytes: number, obstacle: WayOut | undefined): AdvisedError {
  if (freeBytes < RECLAIM_BYTES_MIN) {
    const message = {
      en: `The database is well below its quota, and defragmentation would free almost no space: ${why.en}`,
      zh: `空间充足，碎片整理也几乎无法释放空间：${why.zh}`,
    };
    return new AdvisedError('NOTHING_TO_DO', { message, wayOut: obstacle ?? {} });
  }
  const message = {
    en: `The database is well below its quota, and freeing ${formatBytes(freeBytes)} is not worth pausing the members for defragmentation: ${why.en}`,
    zh: `空间充足，不值得为 ${formatBytes(freeBytes)} 空闲页暂停成员：${why.zh}`,
  };
  const command = runCommand(['recover', 'space', '--defragment'], {
    en: 'To defragment anyway',
    zh: '若仍要整理碎片',
  });
  return new AdvisedError('NOTHING_TO_DO', { message, wayOut: obstacle ?? { command } });
}

/**
 * Returns the fraction of its quota that a member uses. If the quota is unknown, the member is treated as full, so that all repair steps
 * run if there is a NOSPACE alarm.
 */
function shareOf({ status, quotaShare }: AssessedMember): number {
  return status === undefined ? 0 : (quotaShare ?? 1);
}

function describeFullest({ word, quotaShare }: AssessedMember, isAlarmed: boolean): LocalizedText {
  const percent = Math.floor((quotaShare ?? 0) * 100);
  const alarm = isAlarmed
    ? { en: 'the NOSPACE alarm is active', zh: '存在 NOSPACE 告警' }
    : { en: 'no alarm', zh: '没有告警' };
  return quotaShare === undefined
    ? { en: `the quota of ${word} is not known; ${alarm.en}`, zh: `${word} 的配额未知；${alarm.zh}` }
    : {
        en: `${word} uses ${percent} % of its quota; ${alarm.en}`,
        zh: `${word} 已用配额的 ${percent} %；${alarm.zh}`,
      };
}

/**
 * Returns the revision up to which history may be compacted. Only history that is already backed up is compacted. The result is normally
 * the revision of the newest full snapshot. It is lower if the daemon has not yet captured all changes up to that snapshot.
 */
export function safeRevision(full: number, captured: number | undefined): number {
  return captured === undefined ? full : Math.min(full, captured);
}
