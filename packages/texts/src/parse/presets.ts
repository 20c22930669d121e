export const PRESET_NAMES = ['recommended', 'none'] as const;
export type PresetName = (typeof PRESET_NAMES)[number];

/**
 * The settings that `--preset recommended` and `preset: recommended` stand for. They must never keep less in a later version, because an
 * upgrade would then remove backups.
 */
export const RECOMMENDED = { schedule: '@daily', codec: 'zstd', pointInTimeWindowDays: 7, maxBackups: 7 } as const;
