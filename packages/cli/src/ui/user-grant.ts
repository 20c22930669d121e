import { labelsOf } from '@etcd-ops/daemon';
import type { Grant } from '@etcd-ops/gateway';
import { type LocalizedText, UsageError } from '@etcd-ops/texts';
import type { UiUserOptions } from './ui-user-flags.ts';

type GrantOptions = Pick<UiUserOptions, 'role' | 'label' | 'removeLabel' | 'allClusters' | 'secrets'>;

const CHOOSE_CLUSTERS = {
  en: 'Add --label key=value for the clusters with that label, or --all-clusters.',
  zh: '请加上 --label key=value（带有该标签的集群）或 --all-clusters（全部集群）。',
};

/**
 * Returns a user's grant after the flags have changed it. Whatever no flag names stays as it is, and only --all-clusters gives a user all
 * clusters.
 * @param grants The user's current grants, which are empty for a new user.
 */
export function changedGrant(name: string, grants: readonly Grant[], options: GrantOptions): Grant {
  const { role, label, removeLabel = [], allClusters, secrets } = options;
  // Only a file that was edited by hand has several grants.
  if (grants.length > 1 && role === undefined) {
    throw usageError(
      { en: `${name} has several roles`, zh: `${name} 有多个角色` },
      {
        en: 'To replace them all, pass --role together with --label or --all-clusters.',
        zh: '要全部替换，请同时指定 --role 以及 --label 或 --all-clusters。',
      },
    );
  }
  const current = grants.length === 1 ? grants[0] : undefined;
  const kept = new Map(Object.entries(allClusters ? {} : (current?.clusters ?? {})));
  for (const key of removeLabel) {
    if (kept.delete(key)) continue;
    throw usageError(
      { en: `The role of ${name} has no label with the key ${key}`, zh: `${name} 的角色没有 key 为 ${key} 的标签` },
      { en: '`etcd-ops ui-user list` shows the labels.', zh: '`etcd-ops ui-user list` 可列出各标签。' },
    );
  }
  const clusters = { ...Object.fromEntries(kept), ...labelsOf(label) };
  const isLimited = Object.keys(clusters).length > 0;
  const hadAll = current !== undefined && Object.keys(current.clusters ?? {}).length === 0;
  if (!isLimited && !allClusters && !hadAll) {
    throw usageError(
      {
        en: `Without a label, ${name} would have access to all clusters`,
        zh: `没有标签时，${name} 将可以访问全部集群`,
      },
      CHOOSE_CLUSTERS,
    );
  }
  return {
    role: role ?? current?.role ?? 'viewer',
    ...(isLimited && { clusters }),
    ...((secrets ?? current?.secrets) === true && { secrets: true }),
  };
}

export function usageError(message: LocalizedText, remedy: LocalizedText): UsageError {
  return new UsageError([{ message, remedy }]);
}
