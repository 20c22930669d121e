export const PRESET_NAMES = ['recommended', 'none'] as const;
export type PresetName = (typeof PRESET_NAMES)[number];

/**
 * The settings that `--preset recommended` and `preset: recommended` select. A future version must never make these settings keep fewer
 * backups, because an upgrade would then delete backups.
 */
export const RECOMMENDED = { schedule: '@daily', codec: 'zstd', pointInTimeWindowDays: 7, maxBackups: 7 } as const;
