import { locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { Awaiting } from './missing-keys.ts';
import { keyNamer, type UndeleteResult } from './undelete-result.ts';

/**
 * Returns a summary of the problems that an undelete or a rollback faces. `holders` are the objects whose finalizers block a
 * terminating namespace. `missingReferences` are objects that the restored objects refer to, but that do not exist. Both use kubectl
 * notation, such as `secrets/db -n shop`.
 */
export function summarizeNeeds(result: Awaiting & Pick<UndeleteResult, 'missingReferences'>) {
  const { terminating, skipsTerminating, heldNamespaces = [], missingReferences } = result;
  const nameOf = (key: string): string => {
    const namespace = locateIn(key, result.registryPrefixes ?? [REGISTRY_PREFIX])?.namespace;
    return keyNamer(result)(key) + (namespace === undefined ? '' : ` -n ${namespace}`);
  };
  const holders = heldNamespaces
    .flatMap((one) => one.holders)
    .map(({ key, finalizers }) => ({ name: nameOf(key), finalizers }));
  return {
    ...(terminating && { terminating }),
    ...(skipsTerminating === true && { skipsTerminating }),
    ...(holders.length > 0 && { holders }),
    ...(missingReferences && {
      missingReferences: missingReferences.map(({ key }) => nameOf(key)),
    }),
  };
}
