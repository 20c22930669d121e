import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec } from '@etcd-ops/bus';
import { clusterFromOptions, FLAGS_OF_FIELDS } from '../daemon/cluster-from-options.ts';
import { parseSettings, type Settings } from './settings-draft.ts';

/** These fields are not inherited: they differ from host to host, or another step of `init` sets them. */
const NOT_SHARED = /^(?:name|endpoints|destinations|encryption\.)/;
const UNITS = Object.entries({ d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 });

/** Returns the fewest settings that reproduce a recorded spec, so that a joining host gets the same retention and schedules. */
export async function inheritedSettings(recorded: ClusterSpec): Promise<Settings> {
  const wanted = settingsOf(recorded);
  // The recommended preset sets a point-in-time window that no flag can unset.
  const settings: Settings = new Map([['preset', [wanted.has('pointInTimeWindow') ? 'recommended' : 'none']]]);
  // Some defaults depend on other settings, so each is compared after those before it are set.
  for (const [key, texts] of wanted) {
    const present = settingsOf(clusterFromOptions(await parseSettings(settings)));
    if (key === 'timezone' || !isDeepStrictEqual(present.get(key), texts)) settings.set(key, texts);
  }
  return settings;
}

/** Converts a cluster's spec back into flag settings, as the inverse of `clusterFromOptions`. */
function settingsOf(spec: ClusterSpec): Settings {
  const { snapshots, defrag, proof, merging, deletionAlarm, retention } = spec;
  const plain = Object.entries(FLAGS_OF_FIELDS)
    .filter(([field]) => !NOT_SHARED.test(field) && field !== 'retention.policy')
    .map(([field, flag]) => {
      const value = field
        .split('.')
        .reduce<unknown>((part, name) => (part as Record<string, unknown> | undefined)?.[name], spec);
      const key = flag.slice(2).replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
      return [key, field.endsWith('Ms') && typeof value === 'number' ? durationText(value) : value] as const;
    });
  const all = {
    enableCompression: snapshots.codec !== 'none',
    compressionPolicy: snapshots.codec === 'none' ? undefined : snapshots.codec,
    ...Object.fromEntries(plain),
    ...(!defrag.enabled && { defragSchedule: 'never' }),
    ...(!proof.enabled && { proofSchedule: 'never' }),
    ...(deletionAlarm?.pinsMax === 0 && { alarmPin: '0' }),
    garbageCollectionPolicy: retention.policy,
    deltaRetention: retention.deltaRetention,
    clusterWitnesses: proof.witnesses,
    mergeDeltas: merging.enabled,
    deletionAlarm: deletionAlarm?.enabled ?? true,
  };
  const texts = Object.entries(all).map(([key, value]) => [key, [value ?? []].flat().map(String)] as const);
  return new Map(texts.filter(([, values]) => values.length > 0));
}

export function durationText(ms: number): string {
  const [unit, size] = UNITS.find(([, length]) => ms % length === 0)!;
  return `${ms / size}${unit}`;
}
