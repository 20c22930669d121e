import { CLOCK_SKEW_LIMIT_MS, type ErrorCode } from '@etcd-ops/core';
import { formatDuration, type LocalizedText } from '@etcd-ops/texts';
import { fail, ok, skip, warn, type CheckFinding } from './check-finding.ts';

/** The clock difference that is tolerated, because servers report whole seconds and a response takes time. */
const UNREMARKABLE_MS = 3_000;

/** Compares the clock of another machine with the clock of this host. */
export function judgeClock(given: {
  id: string;
  what: LocalizedText | string;
  /** How far the other clock is ahead of this host's. It is negative if the other clock is behind. */
  aheadMs: number | undefined;
  code: ErrorCode;
}): CheckFinding {
  const { id, what, aheadMs, code } = given;
  if (aheadMs === undefined) {
    return skip({ id, what, why: { en: 'the time on that clock is unknown', zh: '其时间未知' } });
  }
  const off = Math.abs(aheadMs);
  if (off < UNREMARKABLE_MS) return ok({ id, what, why: { en: "matches this host's clock", zh: '与本机一致' } });
  const why = {
    en: `it is ${formatDuration(off)} ${aheadMs > 0 ? 'ahead of' : 'behind'} this host's clock`,
    zh: `比本机${aheadMs > 0 ? '快' : '慢'} ${formatDuration(off)}`,
  };
  const remedy = {
    en: 'Synchronise both clocks (NTP), because point-in-time recovery and retention depend on them.',
    zh: '请同步两边的时钟（NTP）：按时间恢复和保留策略都依赖它们。',
  };
  return off < CLOCK_SKEW_LIMIT_MS ? warn({ id, what, why, remedy, code }) : fail({ id, what, why, remedy, code });
}
