import type { ClusterSpec } from '@etcd-ops/bus';
import { clusterPrefix, objectLocation } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';

/** Says how to delete the backups of a removed cluster. Each folder ends with a slash, because the prefix `prod` also matches `prod2`. */
export function explainDeletion({ name, store, destinations = [] }: ClusterSpec): LocalizedText {
  const folders = [store, ...destinations.map((one) => one.store)].map((one) => {
    const folder = objectLocation(one, clusterPrefix(name));
    return one.provider === 'Local' || one.endpoint === undefined ? folder : `${folder} (${one.endpoint})`;
  });
  return {
    en: `If you no longer need these backups, wait a minute after the removal for the last upload, and then delete ${folders.join(' and ')} with the store's own tools.`,
    zh: `若不再需要这些备份，请在移除后等待一分钟，让最后的变更上传完毕，再用存储自身的工具删除 ${folders.join(' 和 ')}。`,
  };
}
