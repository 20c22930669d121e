/** The ids of the invariants, which all pass for a healthy, backed-up cluster. Programs depend on these ids. */
export const INVARIANT_IDS = ['chain', 'history', 'keys', 'records', 'etcd', 'alerts'] as const;
export type InvariantId = (typeof INVARIANT_IDS)[number];

export const TRUTHS = ['yes', 'no', 'unknown'] as const;
export type Truth = (typeof TRUTHS)[number];
export type Invariants = Record<InvariantId, Truth>;

/** The texts for checks that pass only because their feature is not configured. */
export const OFF_TEXTS: Partial<Record<InvariantId, { en: string; zh: string }>> = {
  keys: { en: 'the backups are not encrypted', zh: '备份未加密' },
  alerts: { en: 'no alert receiver is configured', zh: '未配置告警的接收端' },
};
