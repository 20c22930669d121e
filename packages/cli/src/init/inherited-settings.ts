import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec } from '@etcd-ops/bus';
import { clusterFromOptions, settingFlags } from '../daemon/cluster-from-options.ts';
import { parseSettings, type SettingTexts } from './settings-draft.ts';
import type { Flags } from '../options/define-command.ts';
import { isPathFlag, optionsOfFields } from '../options/spec-fields.ts';

/**
 * The flags whose values a new host inherits from the other hosts. Paths are excluded, because they differ from host to host. Another step
 * of `init` sets the encryption.
 */
const SHARED_FLAGS: Flags = Object.fromEntries(
  Object.entries(settingFlags).filter(([, flag]) => !isPathFlag(flag) && flag.section !== 'encryption'),
);
const UNITS = Object.entries({ d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 });

/** Converts a cluster's recorded spec into as few settings as possible, so that a new host gets the same retention and schedules. */
export function inheritedSettings(recorded: ClusterSpec): SettingTexts {
  const wanted = settingsOf(recorded);
  // The preset `recommended` sets a point-in-time window that no flag can unset, so it is used only if the recorded spec has one.
  const settings: SettingTexts = new Map([['preset', [wanted.has('pointInTimeWindow') ? 'recommended' : 'none']]]);
  // Some defaults depend on other settings, so each setting is compared with its default after the preceding settings are applied.
  for (const [key, texts] of wanted) {
    const currentSettings = settingsOf(clusterFromOptions(parseSettings(settings)));
    // The time zone is always saved, because its default differs from host to host.
    if (key === 'timezone' || !isDeepStrictEqual(currentSettings.get(key), texts)) settings.set(key, texts);
  }
  return settings;
}

/** Converts a cluster's spec back into flag settings, as the inverse of `clusterFromOptions`. */
function settingsOf(spec: ClusterSpec): SettingTexts {
  const { codec } = spec.snapshots;
  const { garbageCollectionPolicy, ...others } = optionsOfFields(SHARED_FLAGS, spec);
  const all: Record<string, unknown> = {
    enableCompression: codec !== 'none',
    compressionPolicy: codec === 'none' ? undefined : codec,
    ...others,
    // The policy KeepRules is only valid once its rules are set.
    garbageCollectionPolicy,
  };
  const texts = Object.entries(all).map(([key, value]) => {
    const { field, off } = SHARED_FLAGS[key]!;
    // `off` is the special value that turns a setting off, and is not a duration.
    const isDuration = field?.endsWith('Ms') === true && typeof value === 'number' && value !== off?.value;
    return [key, isDuration ? [durationText(value)] : [value ?? []].flat().map(String)] as const;
  });
  return new Map(texts.filter(([, values]) => values.length > 0));
}

/** Formats a duration in the largest unit that divides it exactly, such as `90m`. */
export function durationText(ms: number): string {
  const [unit, size] = UNITS.find(([, length]) => ms % length === 0)!;
  return `${ms / size}${unit}`;
}
