import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import { locateIn } from '@etcd-ops/kubernetes/objects';
import { eachOf, refusalInPlan, stablePath } from './object-paths.ts';

/** Returns a function that tells which of some objects an API server has. One that the user may not read is not called missing. */
export function existingAt(api: ObjectApi, registryPrefixes: readonly string[]): (keys: string[]) => Promise<string[]> {
  return async (keys) => {
    const existing: string[] = [];
    await eachOf(keys, async (key) => {
      const location = locateIn(key, registryPrefixes);
      if (location === undefined) return;
      // Every kind that objects refer to is stable.
      const found = await api.get(stablePath(location)).catch(refusalInPlan);
      if (found !== undefined) existing.push(key);
    });
    return existing;
  };
}
