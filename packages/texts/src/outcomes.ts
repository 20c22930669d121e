/** The four outcomes from which a cluster's verdict follows. Programs depend on these ids. */
export const OUTCOME_IDS = ['current', 'restorable', 'etcd', 'intact'] as const;
export type OutcomeId = (typeof OUTCOME_IDS)[number];

/** The levels of an outcome or a verdict, from best to worst. The metric `etcdops_outcome` has a level's index as its value. */
export const HEALTH_LEVELS = ['good', 'unknown', 'warning', 'critical'] as const;
export type HealthLevel = (typeof HEALTH_LEVELS)[number];
export type Outcomes = Record<OutcomeId, HealthLevel>;

/** Returns the worst of some levels. Nothing is known about an empty list. */
export function worstLevel(levels: readonly HealthLevel[]): HealthLevel {
  return HEALTH_LEVELS.findLast((level) => levels.includes(level)) ?? 'unknown';
}

/** Each outcome as a clause that can follow "whether". */
export const OUTCOME_TEXTS = {
  current: { en: 'the backups are current', zh: '备份是最新的' },
  restorable: { en: 'the backups can be restored', zh: '备份可以恢复' },
  etcd: { en: 'etcd works', zh: 'etcd 工作正常' },
  intact: { en: 'no data is lost', zh: '没有数据丢失' },
} satisfies Record<OutcomeId, object>;

export const LEVEL_TEXTS = {
  good: { en: 'OK', zh: '正常' },
  unknown: { en: 'unknown', zh: '未知' },
  warning: { en: 'WARNING', zh: '警告' },
  critical: { en: 'CRITICAL', zh: '严重' },
} satisfies Record<HealthLevel, object>;
