import type { Language } from '../base/preferences.ts';

/** The display name of each kind of task. */
export const TASK_NAMES: Readonly<Record<Language, Record<string, string>>> = {
  en: {
    full: 'Full backup',
    delta: 'Backup of changes (delta)',
    gc: 'Removal of old backups',
    merge: 'Merge of deltas',
    verify: 'Test restore',
    witness: 'Comparison of the members’ hashes',
    defrag: 'Defragmentation',
    restore: 'Restore',
    copy: 'Copy',
  },
  zh: {
    full: '全量备份',
    delta: '增量备份',
    gc: '保留策略清理',
    merge: '合并增量',
    verify: '试恢复',
    witness: '比对成员哈希',
    defrag: '碎片整理',
    restore: '恢复',
    copy: '复制',
  },
};
