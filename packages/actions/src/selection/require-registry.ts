import type { Surface } from '@etcd-ops/core';
import {
  isStoredNamespace,
  prefixesOfCluster,
  REGISTRY_WITNESS,
  selectionOfObjects,
} from '@etcd-ops/kubernetes/objects';
import { shellWord } from '@etcd-ops/texts';
import { isInAny, type KeySource } from './key-sources.ts';
import { SelectionError } from './selection-error.ts';

/**
 * Checks whether a selection of objects was empty because the Kubernetes key prefix (`--etcd-prefix`) is wrong.
 * @throws SelectionError if the sources have no namespace below these prefixes, but have namespaces below another prefix.
 */
export async function requireRegistry(
  registryPrefixes: readonly string[] | undefined,
  sources: readonly KeySource[],
): Promise<void> {
  const { selectObjects } = await import('@etcd-ops/kubernetes/objects');
  if (await isInAny(sources, selectionOfObjects(selectObjects({ kinds: ['namespaces'], registryPrefixes })))) return;
  const given = registryPrefixes?.map((prefix) => prefix.replace(/\/$/, '')) ?? [];
  const clusters = [...(await findRegistries(sources))].map(prefixesOfCluster);
  // OpenShift uses two prefixes, and one of them has no namespaces. The user may have specified only that one.
  if (clusters.length === 0 || clusters.flat().some((prefix) => given.includes(prefix))) return;
  const flag = (say: Surface): string => say.option('registry-prefix', shellWord(clusters[0]!.join(',')));
  throw new SelectionError(
    {
      en: `No Kubernetes objects were found below the prefix that was searched. In this etcd, Kubernetes stores its objects below ${clusters.flat().join(', ')}`,
      zh: `这里的 Kubernetes 对象位于 ${clusters.flat().join('、')} 之下`,
    },
    (say) => ({ en: `Add ${flag(say)}.`, zh: `请加上 ${flag(say)}。` }),
  );
}

async function findRegistries(sources: readonly KeySource[]): Promise<Set<string>> {
  const prefixes = new Set<string>();
  for (const source of sources) {
    for await (const { key, value } of source({ ranges: [{}], isSelected: (one) => one.endsWith(REGISTRY_WITNESS) })) {
      const stored = await value();
      if (stored !== undefined && isStoredNamespace(stored)) {
        prefixes.add(key.toString().slice(0, -REGISTRY_WITNESS.length));
      }
    }
  }
  return prefixes;
}
