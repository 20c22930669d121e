import { EtcdOpsError, storeLocationKey } from '@etcd-ops/core';
import type { ClusterSpec } from './cluster-spec.ts';

/**
 * Returns a cluster's primary store, or the store of the named destination. `remedy` is the advice in the error for an unknown name.
 * @throws EtcdOpsError CONFIG_INVALID when the cluster has no such destination.
 */
export function storeOf(
  { name, store, destinations = [] }: ClusterSpec,
  destination: string | undefined,
  remedy = {
    en: 'Use one of the copy destinations of the cluster, or omit the destination to use the primary store.',
    zh: '请指定其中之一；不指定则使用主存储。',
  },
): ClusterSpec['store'] {
  if (destination === undefined) return store;
  const found = destinations.find((candidate) => candidate.name === destination);
  if (found !== undefined) return found.store;
  const choices =
    destinations.length === 0
      ? 'it has no copy destinations'
      : `its copy destinations are ${destinations.map((candidate) => candidate.name).join(', ')}`;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The cluster ${name} has no destination ${destination}; ${choices}`,
      zh: `集群 ${name} 没有名为 ${destination} 的复制目标；现有：${destinations.map((candidate) => candidate.name).join('、') || '无'}`,
    },
    remedy,
  });
}

/**
 * Returns the stores that are local directories, although the user probably meant a remote store. `mistakenFor` is that remote location,
 * such as `s3://etcd-backups`.
 */
export function mistakenFolders(
  spec: Pick<ClusterSpec, 'store' | 'destinations'>,
): { folder: string; mistakenFor: string }[] {
  return [spec, ...(spec.destinations ?? [])].flatMap(({ store }) =>
    store.provider === 'Local' && store.mistakenFor !== undefined
      ? [{ folder: store.bucket, mistakenFor: store.mistakenFor }]
      : [],
  );
}

/**
 * Returns a copy of a cluster's spec with `store` as its primary store. If the spec also lists `store` as a secondary store, that entry is
 * removed. This happens when the spec itself was read from the secondary store, because the spec that is saved there still describes the
 * original setup.
 */
export function storingIn(spec: ClusterSpec, store: ClusterSpec['store']): ClusterSpec {
  const destinations = spec.destinations?.filter(
    (candidate) => storeLocationKey(candidate.store) !== storeLocationKey(store),
  );
  return { ...spec, store, ...(destinations && { destinations }) };
}
