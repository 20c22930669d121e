import { isDeepStrictEqual } from 'node:util';
import type { Fleet } from './fleet-file.ts';

type Settings = Fleet['settings'];

/**
 * Returns the names of the settings that have changed in the fleet file, and that take effect only after `etcd-ops up` is restarted.
 * Settings that a flag overrides are not listed.
 */
export function changedSettings(running: Settings, found: Settings, givenByFlag: readonly string[] = []): string[] {
  const names = new Set([...Object.keys(running), ...Object.keys(found)]);
  return [...names]
    .filter((name) => !givenByFlag.includes(name))
    .filter((name) => !isDeepStrictEqual(valueOf(running, name), valueOf(found, name)))
    .toSorted();
}

function valueOf(settings: Settings, name: string): unknown {
  return (settings as Record<string, unknown>)[name];
}
