import { basename, dirname, posix, resolve } from 'node:path';
import { decodeClusterName, isEtcdOpsError, isKeyPart, listFolders, orError, type ObjectStore } from '@etcd-ops/core';
import { shellLine, type LocalizedText } from '@etcd-ops/texts';
import { isRepository } from '@etcd-ops/texts/parse';
import { DEFAULT_CLUSTER, type RepositoryOptions } from '../options/repository-options.ts';
import { openGivenStore } from './open-given-store.ts';
import { storeSpec } from './store-spec.ts';
import { describeStore, repositoriesIn, type Options } from './locations.ts';

export interface StoredCluster {
  name: string;
  /** The options that locate the cluster, if it is not directly in the given location. */
  store?: Options;
}

export interface StoreHost {
  openStore?: (options: Options) => Promise<ObjectStore & AsyncDisposable>;
}

/**
 * The maximum number of folders that are checked for backups. Each check costs one request. If a bucket has more folders than this, every
 * folder is assumed to hold a cluster's backups.
 */
const FOLDERS_MAX = 32;
const NAMES_SHOWN_MAX = 32;
/** Matches subfolders that identify a repository: `t00000001` and so on for etcd-ops, and `Backup-<date>` or `v2` for other tools. */
const REPOSITORY_SUBFOLDER = /^(?:t\d{8}|Backup-\d+|v2)$/;

/**
 * Opens the store, calls `read` and closes it. Returns undefined on a failure, because the command itself will run into the same failure
 * and report it.
 */
export async function fromStore<Result>(
  options: Options,
  { openStore = openNamedStore }: StoreHost,
  read: (store: ObjectStore) => Promise<Result>,
): Promise<Result | undefined> {
  const result = await orError(async () => {
    await using store = await openStore(options);
    return await read(store);
  });
  return isEtcdOpsError(result) ? undefined : result;
}

async function openNamedStore(options: Options): Promise<ObjectStore & AsyncDisposable> {
  // With --destination, --store-as-of applies to the destination, and not to this store.
  return await openGivenStore(
    storeSpec(options as RepositoryOptions),
    options['destination'] === undefined ? options : {},
  );
}

/** Returns the clusters that have backups in a bucket. The location may also be one cluster's folder, such as `s3://backups/prod`. */
export async function storedClusters(options: Options, host: StoreHost = {}): Promise<StoredCluster[]> {
  if (options['storageProvider'] === 'Local') {
    const bucket = resolve(String(options['bucket']));
    const names = repositoriesIn(bucket);
    if (names.length > 0 || !isRepository(bucket)) return names.toSorted().map((name) => ({ name }));
    // The directory is itself a repository, so its parent is the store.
    return [{ name: clusterNameOfFolder(basename(bucket)), store: { bucket: dirname(bucket) } }];
  }
  return (await fromStore(options, host, (store) => clustersIn(store, options))) ?? [];
}

/** Like `storedClusters`, for a remote store that is already open. */
export async function clustersIn(store: ObjectStore, options: Options): Promise<StoredCluster[]> {
  const folder = (options['storeFolder'] as string | undefined) ?? '';
  const requestedName = ((options['clusterName'] as string | undefined) ?? DEFAULT_CLUSTER).split('/')[0];
  const folders = await listFolders(store, '');
  // Timeline directories at the top mean that the location is itself one cluster's folder, so its parent is the store.
  if (folder !== '' && folders.some((one) => /^t\d{8}$/.test(one))) {
    const parent = posix.dirname(folder);
    return [
      {
        name: clusterNameOfFolder(posix.basename(folder)),
        store: { storeFolder: parent === '.' ? undefined : parent },
      },
    ];
  }
  const isCluster = async (one: string): Promise<boolean> =>
    clusterNameOfFolder(one) === requestedName ||
    folders.length > FOLDERS_MAX ||
    (await listFolders(store, `${one}/`)).some((inner) => REPOSITORY_SUBFOLDER.test(inner));
  const usable = folders.filter(isKeyPart);
  const isClusterByIndex = await Promise.all(usable.map(isCluster));
  return usable.filter((_, index) => isClusterByIndex[index]).map((one) => ({ name: clusterNameOfFolder(one) }));
}

/** Returns the cluster name of a folder. Folders that other tools wrote have names that are not encoded. */
function clusterNameOfFolder(folder: string): string {
  return decodeClusterName(folder) ?? folder;
}

/** Returns a hint that lists the clusters of a bucket, or gives the right flags if --bucket points into one cluster's folder. */
export function severalStored(stored: readonly StoredCluster[], store: Options): LocalizedText {
  if (stored[0]?.store !== undefined) {
    const flags = shellLine([
      '--bucket',
      describeStore({ ...store, ...stored[0].store }),
      '--cluster-name',
      stored[0].name,
    ]);
    return {
      en: `This location is the folder of one cluster, not the root of the backup store. Use ${flags}`,
      zh: `这是单个集群的目录，请给出 ${flags}`,
    };
  }
  const shown = stored.slice(0, NAMES_SHOWN_MAX).map(({ name }) => name);
  const [names, location] = [
    [...shown, ...(stored.length > NAMES_SHOWN_MAX ? ['...'] : [])].join(', '),
    describeStore(store),
  ];
  return {
    en: `${location} has the backups of ${names}. Select one with --cluster-name.`,
    zh: `${location} 中有 ${names} 的备份，请用 --cluster-name 指定。`,
  };
}
