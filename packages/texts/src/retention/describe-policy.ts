import { describeDuration, policyNameOf, retentionPolicyOf, type PolicySettings } from '@etcd-ops/core';
import type { LocalizedText } from '../language.ts';
import { ownText } from '../language-env.ts';

/** A retention policy to display. `pendingSince` is set while a shorter policy waits for confirmation. */
export type ShownRetention = PolicySettings & { pendingSince?: string };

export function summarizePolicy({ pendingSince, ...settings }: ShownRetention): LocalizedText {
  const { windowMs, deltaRetention } = retentionPolicyOf(settings);
  const [name, window] = [policyNameOf(settings), describeDuration(windowMs)];
  const rules = [
    name === 'Exponential' && {
      en: 'full snapshots thinned out exponentially with age',
      zh: '按指数规则稀疏保留全量备份',
    },
    ...Object.entries(describeSettings(settings)).map(([rule, value]) => describeKeepRule(rule, value)),
    // `with-base` keeps the deltas of every kept full snapshot.
    deltaRetention === 'with-base' && { en: 'every revision since then', zh: '此后的每个 revision' },
    windowMs > 0 && { en: `every revision of the last ${window}`, zh: `最近 ${window} 内的每个 revision` },
  ].filter((rule) => rule !== false);
  const kept = name === 'KeepAlways' ? [{ en: 'all backups', zh: '全部备份' }] : rules;
  return {
    en:
      kept.map(({ en }) => en).join(', ') + (pendingSince ? ' (a shorter retention is waiting for confirmation)' : ''),
    zh: kept.map(({ zh }) => zh).join('、') + (pendingSince ? '（更短的保留策略正在等待确认）' : ''),
  };
}

export function describePolicy(settings: PolicySettings): string {
  // Beside KeepAlways, no other rule has any effect.
  if (policyNameOf(settings) === 'KeepAlways') {
    return ownText({ en: 'Policy KeepAlways: all backups are kept.', zh: '策略 KeepAlways：保留全部备份。' });
  }
  const { deltaRetention, windowMs, timeZone } = retentionPolicyOf(settings);
  const rules = Object.entries(describeSettings(settings)).map(([name, value]) => describeKeepRule(name, value));
  const window = describeDuration(windowMs);
  const hasWindow = windowMs !== 0;
  const deltas =
    deltaRetention === 'with-base'
      ? {
          en: 'A delta (incremental backup) is kept as long as it can be applied to one of the retained full snapshots',
          zh: '只要保留的全量备份还用得到，增量备份就会保留',
        }
      : hasWindow
        ? {
            en: 'Apart from the deltas that this needs, only those of the newest full snapshot are kept',
            zh: '除此之外，只有最新的全量备份保留其增量备份',
          }
        : { en: 'Only the deltas after the newest full snapshot are kept', zh: '只有最新的全量备份保留其增量备份' };
  const name = policyNameOf(settings);
  // `ownText` picks the language of this process.
  return ownText({
    en: `Policy ${name}${rules.length === 0 ? '' : `: ${rules.map(({ en }) => en).join(', ')}`} (time zone ${timeZone}).${hasWindow ? ` Every point in time of the last ${window} stays restorable.` : ''} ${deltas.en}.`,
    zh: `策略 ${name}${rules.length === 0 ? '' : `：${rules.map(({ zh }) => zh).join('、')}`}（时区 ${timeZone}）。${hasWindow ? `最近 ${window} 内的任意时间点都可恢复。` : ''}${deltas.zh}。`,
  });
}

/** Returns the settings that the policy actually uses, for machine-readable output. */
export function describeSettings(settings: PolicySettings): Record<string, number> {
  const { maxBackups, keepLast, keepHourly, keepDaily, keepWeekly, keepMonthly, keepYearly, keepWithinMs } = settings;
  const counted = policyNameOf(settings) === 'LimitBased' ? { maxBackups } : {};
  const rules = { keepLast, keepHourly, keepDaily, keepWeekly, keepMonthly, keepYearly, keepWithinMs };
  const given = Object.entries({ ...counted, ...rules }).filter(([, value]) => (value ?? 0) > 0);
  return Object.fromEntries(given) as Record<string, number>;
}

const PERIODS: Readonly<Record<string, LocalizedText>> = {
  keepHourly: { en: 'hour', zh: '个小时' },
  keepDaily: { en: 'day', zh: '天' },
  keepWeekly: { en: 'week', zh: '周' },
  keepMonthly: { en: 'month', zh: '个月' },
  keepYearly: { en: 'year', zh: '年' },
};

function describeKeepRule(name: string, value: number): LocalizedText {
  if (name === 'keepWithinMs') {
    return {
      en: `full snapshots no older than ${describeDuration(value)}`,
      zh: `${describeDuration(value)} 以内的全量备份`,
    };
  }
  const period = PERIODS[name];
  // The remaining rules without a period are `maxBackups` and `keepLast`.
  if (period === undefined) {
    return {
      en: value === 1 ? 'the newest full snapshot' : `the newest ${value} full snapshots`,
      zh: `最新的 ${value} 个全量备份`,
    };
  }
  return value === 1
    ? { en: `the newest full snapshot of 1 ${period.en}`, zh: `1 ${period.zh}中最新的全量备份` }
    : {
        en: `the newest full snapshot of each of ${value} ${period.en}s`,
        zh: `${value} ${period.zh}中各自最新的全量备份`,
      };
}
