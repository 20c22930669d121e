/** The ids of the invariants, which all pass for a healthy, backed-up cluster. Programs depend on these ids. */
export const INVARIANT_IDS = ['chain', 'history', 'keys', 'records', 'etcd', 'alerts'] as const;
export type InvariantId = (typeof INVARIANT_IDS)[number];

export const TRUTHS = ['yes', 'no', 'unknown'] as const;
export type Truth = (typeof TRUTHS)[number];
export type Invariants = Record<InvariantId, Truth>;

/** The condition that each check tests, worded as a clause that can follow "whether". */
export const INVARIANT_TEXTS = {
  chain: { en: 'the store has a full snapshot and all deltas after it', zh: '存储中有全量备份及其后的全部增量备份' },
  history: {
    en: 'the backups match this etcd and are up to date',
    zh: '备份与此 etcd 一致，且是最新的',
  },
  keys: { en: 'the configured keys can decrypt the backups', zh: '已配置的密钥能解密备份' },
  records: { en: 'a new machine can find the backups and their settings', zh: '新机器能找到备份及其设置' },
  etcd: { en: 'etcd has a quorum and free space', zh: 'etcd 达到法定人数，且空间充足' },
  alerts: { en: 'configured alerts are delivered', zh: '已配置的告警能够送达' },
} satisfies Record<InvariantId, object>;

/** The texts for checks that pass only because their feature is not configured. */
export const OFF_TEXTS: Partial<typeof INVARIANT_TEXTS> = {
  keys: { en: 'the backups are not encrypted', zh: '备份未加密' },
  alerts: { en: 'no alert receiver is configured', zh: '未配置告警的接收端' },
};
