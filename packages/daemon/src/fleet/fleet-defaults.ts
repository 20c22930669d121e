import { type PresetName, RECOMMENDED } from '@etcd-ops/texts/parse';

/**
 * The default settings for the clusters of a fleet. A daily full snapshot is enough, because the scheduler requests an extra one as soon as
 * so many deltas have accumulated that a restore would be slow. The daily schedule only limits the age of the newest full snapshot. The
 * scheduler staggers the snapshots of the different clusters.
 */
const FLEET_DEFAULTS: Record<string, unknown> = { version: 1, snapshots: { schedule: '@daily' } };

const PRESETS: Readonly<Record<PresetName, Record<string, unknown>>> = {
  recommended: {
    snapshots: { schedule: RECOMMENDED.schedule, codec: RECOMMENDED.codec },
    retention: {
      pointInTimeWindowMs: RECOMMENDED.pointInTimeWindowDays * 86_400_000,
      maxBackups: RECOMMENDED.maxBackups,
    },
  },
  none: {},
};

/** Returns the spec of a new cluster with the fleet's defaults applied. `defaults` and `preset` come from the fleet file. */
export function withFleetDefaults(
  written: Record<string, unknown>,
  defaults: Record<string, unknown> = {},
  preset: PresetName = 'none',
): Record<string, unknown> {
  return [PRESETS[preset], defaults, written].reduce(merge, FLEET_DEFAULTS);
}

/** Merges two objects by key; values of `above` take precedence, and a list replaces a list. */
function merge(below: Record<string, unknown>, above: Record<string, unknown>): Record<string, unknown> {
  const merged = { ...below };
  for (const [key, value] of Object.entries(above)) {
    const under = merged[key];
    merged[key] = isPlain(under) && isPlain(value) ? merge(under, value) : value;
  }
  return merged;
}

export function isPlain(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
