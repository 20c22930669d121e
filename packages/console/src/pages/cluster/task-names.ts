import type { Language } from '../base/preferences.ts';

/** The display name of each kind of task. */
export const TASK_NAMES: Readonly<Record<Language, Record<string, string>>> = {
  en: {
    full: 'Full backup',
    delta: 'Delta',
    gc: 'Retention',
    merge: 'Merge of deltas',
    verify: 'Proof',
    witness: 'Hashes of members',
    defrag: 'Defragmentation',
    restore: 'Restore',
    copy: 'Copy',
  },
  zh: {
    full: '全量备份',
    delta: '增量',
    gc: '保留策略清理',
    merge: '合并增量',
    verify: '验证',
    witness: '成员哈希',
    defrag: '碎片整理',
    restore: '恢复',
    copy: '复制',
  },
};
