import { loadKubernetes, selectionOfObjects, type KeySelection, type Kubernetes } from '@etcd-ops/core';
import type { KubernetesOptions } from '../options/kubernetes-options.ts';
import { UsageError } from '@etcd-ops/messages';
import { selectKeys, type SelectionOptions } from './key-selection.ts';

export interface WantedOptions extends SelectionOptions, KubernetesOptions {}

/** The selected keys, and how they were selected. */
export interface WantedKeys extends KeySelection {
  key?: string;
  prefix?: string;
  /** Set when Kubernetes objects were selected. */
  kubernetes?: Kubernetes;
}

/**
 * Returns the keys that a command line selects by key, prefix or Kubernetes object.
 * @throws UsageError when it names none, or combines two ways.
 */
export async function wantedKeys(options: WantedOptions, argument?: string, end?: string): Promise<WantedKeys> {
  if (!namesObjects(options, argument)) {
    const { range, ...words } = selectKeys(argument, end, options);
    return { ranges: [range], ...words };
  }
  const { namespace: namespaces, kind: kinds, objectName: names, registryPrefix: registryPrefixes } = options;
  const kubernetes = await loadKubernetes();
  const selector = kubernetes.selectObjects({ namespaces, kinds, names, registryPrefixes });
  return { ...selectionOfObjects(selector), kubernetes };
}

/** The same for a command that reads every key by default. */
export async function wantedOrAll(options: WantedOptions): Promise<WantedKeys> {
  return options.prefix === undefined && !namesObjects(options, undefined)
    ? { ranges: [{}] }
    : await wantedKeys(options);
}

/** @throws UsageError when the flags select both keys and objects. */
function namesObjects(
  { namespace, kind, objectName, prefix }: Partial<WantedOptions>,
  argument: string | undefined,
): boolean {
  const isByObject = (namespace ?? kind ?? objectName) !== undefined;
  const keys = argument ?? prefix;
  if (!isByObject || keys === undefined) return isByObject;
  throw new UsageError([
    {
      message: {
        en: `Both the key ${keys} and objects of Kubernetes are selected`,
        zh: `同时指定了 key ${keys} 与 Kubernetes 对象`,
      },
      remedy: {
        en: 'Name keys, or objects by --namespace, --kind and --object-name.',
        zh: '请给出 key，或用 --namespace、--kind、--object-name 指定对象。',
      },
    },
  ]);
}
