/** The conditions that hold for a healthy, backed-up cluster. Programs depend on these ids. */
export const INVARIANT_IDS = ['chain', 'history', 'keys', 'records', 'etcd', 'alerts'] as const;
export type InvariantId = (typeof INVARIANT_IDS)[number];

export const TRUTHS = ['yes', 'no', 'unknown'] as const;
export type Truth = (typeof TRUTHS)[number];
export type Invariants = Record<InvariantId, Truth>;

/** The description of each condition, worded as a clause that can follow "whether". */
export const INVARIANT_TEXTS = {
  chain: { en: 'the store has a full and an unbroken chain after it', zh: '存储中有全量备份，且其后的备份链完整' },
  history: {
    en: "the backups end in this etcd's history, near its head",
    zh: '备份属于此 etcd 的历史，且接近其最新状态',
  },
  keys: { en: 'the configured recipients can open the backups', zh: '已配置的接收者能解密备份' },
  records: { en: 'a new machine finds the backups and their settings', zh: '新机器能找到备份及其设置' },
  etcd: { en: 'etcd has a quorum, and room', zh: 'etcd 达到法定人数，且空间充足' },
  alerts: { en: 'configured alerts are delivered', zh: '已配置的告警能够送达' },
} satisfies Record<InvariantId, object>;

export const TRUTH_TEXTS = {
  yes: { en: 'true', zh: '成立' },
  no: { en: 'FALSE', zh: '不成立' },
  unknown: { en: 'not checked', zh: '未检查' },
  off: { en: 'off', zh: '未启用' },
} satisfies Record<Truth | 'off', object>;

/** What is shown instead of a condition that holds only because nothing is configured. */
export const OFF_TEXTS: Partial<typeof INVARIANT_TEXTS> = {
  keys: { en: 'the backups are not encrypted', zh: '备份未加密' },
  alerts: { en: 'no receiver of alerts is configured', zh: '未配置告警的接收端' },
};
