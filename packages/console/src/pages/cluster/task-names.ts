import type { Language } from '../base/preferences.ts';

/** The display name of each kind of task. */
export const TASK_NAMES: Readonly<Record<Language, Record<string, string>>> = {
  en: {
    full: 'Full snapshot',
    delta: 'Incremental backup (delta)',
    gc: 'Deleting old backups',
    merge: 'Merging incremental backups',
    verify: 'Test restore',
    witness: 'Comparing member hashes',
    defrag: 'Defragmentation',
    restore: 'Restore',
    copy: 'Off-site copy',
  },
  zh: {
    full: '全量备份',
    delta: '增量备份',
    gc: '删除旧备份',
    merge: '合并增量备份',
    verify: '恢复测试',
    witness: '比对成员哈希',
    defrag: '碎片整理',
    restore: '恢复',
    copy: '异地副本',
  },
};
