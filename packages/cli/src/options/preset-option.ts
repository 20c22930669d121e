import { PRESET_NAMES, RECOMMENDED } from '@etcd-ops/texts/parse';
import { choice } from './flag.ts';

/** Defines --preset, a named set of defaults for how backups are taken and kept. */
export const presetFlags = {
  preset: choice(PRESET_NAMES, {
    section: 'retention',
    value: 'name',
    implies: {
      recommended: {
        schedule: RECOMMENDED.schedule,
        enableCompression: 'true',
        compressionPolicy: RECOMMENDED.codec,
        pointInTimeWindow: `${RECOMMENDED.pointInTimeWindowDays}d`,
        maxBackups: String(RECOMMENDED.maxBackups),
      },
    },
    en: '`recommended` sets daily full snapshots, zstd and 7 days of PITR; other flags override it',
    zh: 'recommended：每天一次 zstd 压缩的全量备份，一周内任意时间点可恢复；其他设置优先',
  }),
};
