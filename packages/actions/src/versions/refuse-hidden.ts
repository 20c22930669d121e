import { clusterRecordKey, EtcdOpsError, readVersionsView, type VersionsView } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { describeChanges } from './describe-changes.ts';
import { ALLOW_VERSIONS, type VersionsContext } from './explain-by-versions.ts';

const NEW_NAME_ADVICE = {
  en: 'If you do want to start a new, empty cluster, use a different --cluster-name.',
  zh: '若确实要重新开始，请换一个 --cluster-name。',
};

/**
 * Refuses to start a new, empty etcd if the repository only appears to have no backups. In a versioned bucket, deleted backups are merely
 * hidden behind delete markers. If an empty etcd replaced a lost one, its clients would see all keys as deleted.
 * @returns a warning if the check is inconclusive.
 * @throws EtcdOpsError NO_BACKUP if old object versions contain backups; the store's error if they might, but cannot be listed.
 */
export async function refuseHiddenRepository(context: VersionsContext): Promise<LocalizedText[]> {
  const { store, cluster, signal } = context;
  const view = await readVersionsView(store, { cluster, nowMs: Date.now(), signal });
  if (view.kind === 'unversioned') return [];
  if (view.kind === 'unreadable') return await checkWithoutListing(context, view);
  const described = describeChanges(view);
  if (!view.hadBackups && described === undefined) return [];
  // The versions have backups, but none was deleted or replaced. `--store-as-of` must then select a time without them.
  const { what, remedy } = described ?? OTHER_TIME;
  throw new EtcdOpsError('NO_BACKUP', {
    message: {
      en: `Refusing to start a new, empty cluster. ${store.description} shows no backup of ${cluster}, but its old object versions contain backups: ${what.en}`,
      zh: `不会创建新集群：存储中看不到 ${cluster} 的备份，但其历史版本中有：${what.zh}`,
    },
    remedy: { en: `${remedy.en} ${NEW_NAME_ADVICE.en}`, zh: `${remedy.zh}${NEW_NAME_ADVICE.zh}` },
    facts: { cluster, versions: 'changed', storeAsOf: described?.asOf },
  });
}

const OTHER_TIME = {
  what: { en: 'those backups did not exist at the time that --store-as-of selects', zh: '它们属于其他时间' },
  remedy: {
    en: 'Give a different time in --store-as-of, or omit that flag.',
    zh: '请换一个 --store-as-of，或不指定。',
  },
};

/**
 * Decides from `cluster.json` whether a repository ever existed. This is the fallback if object versions cannot be listed. Bucket policies
 * that were written for earlier releases of etcd-ops do not allow that listing.
 */
async function checkWithoutListing(
  { store, cluster }: VersionsContext,
  { error, versioning }: Extract<VersionsView, { kind: 'unreadable' }>,
): Promise<LocalizedText[]> {
  const recordKey = clusterRecordKey(cluster);
  // If the store cannot report delete markers, `cluster.json` is assumed to be hidden behind one whenever the bucket is known to be
  // versioned.
  const isHidden = async (): Promise<boolean> =>
    (await store.versions?.isHidden(recordKey)) ?? versioning !== undefined;
  const isNew = error.code === 'STORE_DENIED' && (await store.stat(recordKey)) === undefined && !(await isHidden());
  if (isNew) {
    return [
      {
        en: `The bucket's object versions cannot be listed; the repository is treated as new, because ${recordKey} does not exist and is not known to have been deleted`,
        zh: `无法列出 bucket 的版本；${recordKey} 不存在，也没有它被删除的迹象，因此视为新仓库`,
      },
    ];
  }
  throw new EtcdOpsError(error.code, {
    message: {
      en: `Refusing to start a new, empty cluster, because backups of ${cluster} may be hidden in the bucket's old object versions. ${error.message}`,
      zh: `不会创建新集群：${cluster} 的备份可能隐藏在 bucket 的历史版本中，但无法列出这些版本`,
    },
    remedy: { en: `${ALLOW_VERSIONS.en} ${NEW_NAME_ADVICE.en}`, zh: `${ALLOW_VERSIONS.zh}${NEW_NAME_ADVICE.zh}` },
    cause: error.cause,
  });
}
