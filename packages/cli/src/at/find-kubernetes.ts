import type { ReadableMoment } from '@etcd-ops/actions/reads';
import { prefixRange } from '@etcd-ops/core';
import { normalPrefix, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { shellWord, type LocalizedText } from '@etcd-ops/texts';

export interface NoKubernetes {
  message: LocalizedText;
  remedy: LocalizedText;
}

/**
 * Finds the key prefix (registry) of the Kubernetes objects in a backed-up state. It returns the first of `prefixes` that has namespaces.
 * If only the default `/registry` was given, and the data has exactly one other, it returns that one. Otherwise it returns an error text.
 */
export async function findKubernetes(
  moment: ReadableMoment,
  prefixes: readonly string[],
): Promise<string | NoKubernetes> {
  const given = prefixes.map(normalPrefix);
  for (const prefix of given) {
    for await (const _ of moment.keys(prefixRange(Buffer.from(`${prefix}/namespaces/`)))) return prefix;
  }
  const { findRegistries } = await import('@etcd-ops/undo/undelete');
  const found = await findRegistries(moment);
  const [first] = found;
  if (first === undefined) {
    return {
      message: { en: 'This etcd had no Kubernetes cluster at that moment', zh: '该时刻此 etcd 中没有 Kubernetes 集群' },
      remedy: {
        en: 'Check --cluster-name and the moment. etcdctl and etcd-ops get read plain keys.',
        zh: '请检查 --cluster-name 与时刻。普通的 key 可用 etcdctl 或 etcd-ops get 读取。',
      },
    };
  }
  if (found.length === 1 && given.join() === REGISTRY_PREFIX) return first;
  return {
    message: {
      en: `Kubernetes keeps its objects below ${found.join(', ')} here`,
      zh: `这里的 Kubernetes 对象位于 ${found.join('、')} 之下`,
    },
    remedy: {
      en: `Name the cluster, such as --registry-prefix ${shellWord(first)}.`,
      zh: `请指定集群，如 --registry-prefix ${shellWord(first)}。`,
    },
  };
}
