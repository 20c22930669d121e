import type { ReadableMoment } from '@etcd-ops/actions/reads';
import { prefixRange } from '@etcd-ops/core';
import { normalPrefix, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { shellWord, type LocalizedText } from '@etcd-ops/texts';

export interface NoKubernetes {
  message: LocalizedText;
  remedy: LocalizedText;
}

/**
 * Finds the key prefix under which a backup holds its Kubernetes objects. Tries `prefixes` in order, and returns the first one that
 * contains namespaces. If `prefixes` holds only the default `/registry`, and the backup uses exactly one other prefix, returns that other
 * prefix. Otherwise returns an error message.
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
      message: {
        en: 'This etcd contained no Kubernetes data at the selected point in time',
        zh: '该时间点此 etcd 中没有 Kubernetes 数据',
      },
      remedy: {
        en: 'Check --cluster-name and the point in time. To read plain keys, use etcdctl or etcd-ops get.',
        zh: '请检查 --cluster-name 与时间点。普通的 key 可用 etcdctl 或 etcd-ops get 读取。',
      },
    };
  }
  if (found.length === 1 && given.join() === REGISTRY_PREFIX) return first;
  return {
    message: {
      en: `In this etcd, Kubernetes stores its objects under ${found.join(', ')}`,
      zh: `这里的 Kubernetes 对象位于 ${found.join('、')} 之下`,
    },
    remedy: {
      en: `Select the prefix, for example with --registry-prefix ${shellWord(first)}.`,
      zh: `请指定集群，如 --registry-prefix ${shellWord(first)}。`,
    },
  };
}
