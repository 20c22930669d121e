import { loadUndelete, type Kubernetes, type SelectedPast } from '@etcd-ops/core';
import type { KubernetesOptions } from '../options/kubernetes-options.ts';
import { UsageError } from '@etcd-ops/messages';

export interface SelectionOptions extends KubernetesOptions {
  prefix?: string;
}

/**
 * Returns what the command line selects.
 * @throws UsageError when nothing is selected, or two ways are combined.
 */
export async function selectedPast(
  words: readonly string[],
  options: SelectionOptions,
  kubernetes: Pick<Kubernetes, 'selectObjects'>,
): Promise<SelectedPast> {
  const { namespace: namespaces, kind: kinds, objectName: names, registryPrefix: registryPrefixes } = options;
  // `KEY --prefix`, as in etcdctl.
  const isPrefix = options.prefix === '' && words.length === 1;
  const [prefix, keys] = isPrefix ? [words[0], []] : [options.prefix, words];
  const { selectPast } = await loadUndelete();
  const selected = selectPast({ keys, prefix, namespaces, kinds, names, registryPrefixes }, kubernetes);
  if (selected === undefined) throw ambiguous();
  return selected;
}

function ambiguous(): UsageError {
  return new UsageError([
    {
      message: { en: 'Nothing is selected to restore', zh: '未明确要恢复的内容' },
      remedy: {
        en: 'Name keys, or --prefix P, or objects by --namespace, --kind and --object-name.',
        zh: '请给出 key，或 --prefix P，或用 --namespace、--kind、--object-name 指定对象。',
      },
    },
  ]);
}
