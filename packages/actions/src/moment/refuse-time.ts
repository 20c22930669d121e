import { EtcdOpsError, whyStateIsUnknown, type Surface, type Warning } from '@etcd-ops/core';
import { historyCommand } from '@etcd-ops/core/remedy';
import {
  formatSpan,
  isInFuture,
  isUnknownState,
  whyStateIsUnknownZh,
  withShownTimes,
  type LocalizedText,
} from '@etcd-ops/texts';
import { LOCAL_ZONE } from '@etcd-ops/texts/parse';
import type { WantedMoment } from '../restore/restore-request.ts';

type UnknownState = Warning<'timeInPause'> | Warning<'timeWithoutDeltas'> | Warning<'timeAfterBackups'>;

/**
 * Refuses a time that has not come yet. It would select the newest state, with the very changes that the user wants to undo.
 * @throws EtcdOpsError USAGE
 */
export function refuseFutureTime(to: WantedMoment, nowMs = Date.now()): void {
  if (to.kind !== 'time' || !isInFuture(to.timeMs, nowMs)) return;
  const time = new Date(to.timeMs).toISOString();
  const [local, now] = [formatLocal(to.timeMs), formatLocal(nowMs)];
  const aheadMs = to.timeMs - nowMs;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The time ${time} is ${formatSpan(aheadMs, 'en')} in the future. In local time it is ${local}, and now it is ${now}`,
      zh: `时间 ${time} 在 ${formatSpan(aheadMs, 'zh')}之后，尚未到来。它的本地时间是 ${local}，而现在是 ${now}`,
    },
    remedy: {
      en: "Check the date, the time zone (Z means UTC) and this host's clock. To select the newest state, omit the time.",
      zh: '请检查日期、时区（Z 表示 UTC）和本机时钟。要选择最新状态，请不要指定时间。',
    },
    facts: { time },
  });
}

/** The quotes keep the time from being converted to the zone in which the user typed it, which may be the mistake. */
function formatLocal(timeMs: number): string {
  return `"${withShownTimes(new Date(timeMs).toISOString().replace(/\.\d+Z$/, 'Z'), LOCAL_ZONE)}"`;
}

/**
 * Refuses to restore a time whose state is unknown, given the warnings of its plan. Commands that only read go on with those warnings.
 * @throws EtcdOpsError TIME_UNCERTAIN, with the revisions to choose from in the facts that `statesOffered` reads.
 */
export function refuseUnknownState(warnings: readonly Warning[]): void {
  const unknown = warnings.find((one): one is UnknownState => isUnknownState(one));
  if (unknown === undefined) return;
  const { time, timeline, before } = unknown.facts;
  throw new EtcdOpsError('TIME_UNCERTAIN', {
    message: { en: whyStateIsUnknown(unknown.facts), zh: whyStateIsUnknownZh(unknown.facts) },
    remedy: (say) => {
      if (unknown.id === 'timeAfterBackups') return awaitOrAccept(unknown.facts, say);
      return unknown.id === 'timeInPause' ? chooseSide(unknown.facts, say) : chooseNearest(unknown.facts, say);
    },
    facts: {
      time,
      timeline,
      before,
      ...(unknown.id !== 'timeAfterBackups' && { after: unknown.facts.after }),
      ...(unknown.id === 'timeWithoutDeltas' && { afterTimeline: unknown.facts.afterTimeline }),
    },
  });
}

function chooseNearest(facts: Warning<'timeWithoutDeltas'>['facts'], say: Surface): LocalizedText {
  const { from, to } = facts;
  const earlier = `${say.option('revision', facts.before)} ${say.option('timeline', facts.timeline)}`;
  const later = `${say.option('revision', facts.after)} ${say.option('timeline', facts.afterTimeline)}`;
  return {
    en: `Instead of the time, give ${earlier} for the state at ${from}, or ${later} for the state at ${to}. With the time, ${say.option('allow-older')} selects the earlier state. If you have a copy of the backups, it may still have these deltas.`,
    zh: `请用 revision 代替时间：${earlier} 是 ${from} 时的状态，${later} 是 ${to} 时的状态。保留时间并加上 --allow-older，则选择较早的状态。如果备份有副本，副本中可能仍有这些增量备份。`,
  };
}

function chooseSide({ timeline, before, after, from }: Warning<'timeInPause'>['facts'], say: Surface): LocalizedText {
  const state = (revision: number): string => `${say.option('revision', revision)} ${say.option('timeline', timeline)}`;
  const history = historyCommand(say, from, after, timeline);
  return {
    en: `Instead of the time, give ${state(before)} for the state before the pause, or ${state(after)} for the state after it. With the time, ${say.option('allow-older')} selects the state before the pause. To choose a revision in between, list the changes with ${history}.`,
    zh: `请用 revision 代替时间：${state(before)} 是中断之前的状态，${state(after)} 是中断之后的状态。保留时间并加上 --allow-older，则选择中断之前的状态。要选择两者之间的 revision，请用 ${history} 列出变更。`,
  };
}

function awaitOrAccept({ before }: Warning<'timeAfterBackups'>['facts'], say: Surface): LocalizedText {
  return {
    en: `If etcd or the daemon still has the later changes, let the daemon back them up, and try again. To restore revision ${before} without them, add ${say.option('allow-older')}.`,
    zh: `如果 etcd 或守护进程仍保有之后的变更，请先让守护进程备份它们，然后重试。要恢复不含这些变更的 revision ${before}，请加上 --allow-older。`,
  };
}
