import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import { locateIn } from '@etcd-ops/kubernetes/objects';
import { eachOf, refusalInPlan, stablePath } from './object-paths.ts';

/**
 * Returns a function that filters etcd keys to the objects that exist on an API server. An object that the user may not read counts as
 * existing.
 */
export function existingAt(api: ObjectApi, registryPrefixes: readonly string[]): (keys: string[]) => Promise<string[]> {
  return async (keys) => {
    const existing: string[] = [];
    await eachOf(keys, async (key) => {
      const location = locateIn(key, registryPrefixes);
      if (location === undefined) return;
      // Objects refer only to kinds that have a stable API version, so API discovery is not needed.
      const found = await api.get(stablePath(location)).catch(refusalInPlan);
      if (found !== undefined) existing.push(key);
    });
    return existing;
  };
}
