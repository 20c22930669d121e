import {
  clusterPrefix,
  EtcdOpsError,
  folderView,
  isKeyPart,
  readForeignRepository,
  readInventory,
  withReadCache,
  type ForeignLayout,
  type ForeignRepository,
  type Inventory,
  type ObjectStore,
  type UnstoredChanges,
} from '@etcd-ops/core';
import type { LayoutOptions } from '../options/layout-options.ts';
import { findForeign } from './other-layout.ts';
import { openChosenStore, type ChosenStoreOptions } from '../store/chosen-store.ts';

export interface ReadLayout {
  store: ObjectStore;
  inventory: Inventory;
  /** Set if another tool wrote the repository. The list of backups is then derived from the object names alone. */
  foreign?: ForeignRepository;
  unstored?: UnstoredChanges | undefined;
}

/** Lists the backups. A command that lists them repeatedly passes its own function, which caches the object names. */
type ListBackups = (store: ObjectStore) => Promise<Inventory>;

/**
 * Opens the store and lists a cluster's backups. --layout says which tool wrote them: `native` (this program), `seed` (the earlier Go
 * etcd-ops) or `gardener` (etcd-backup-restore). `auto` prefers native backups, and otherwise looks for those of the other tools in the
 * folder with exactly the cluster's name.
 */
export async function readLayout(
  options: ChosenStoreOptions & LayoutOptions,
  signal?: AbortSignal,
  list: ListBackups = (store) => readInventory(store, options.clusterName, { signal }),
): Promise<ReadLayout> {
  const { layout, clusterName } = options;
  const store = withReadCache(await openChosenStore(options));
  if (layout === 'seed' || layout === 'gardener') {
    const foreign = await readForeignRepository(store, clusterName, { layout, signal });
    if (foreign !== undefined) return { store, inventory: foreign.inventory, foreign };
    throw noBackupsInLayout(layout, store, clusterName);
  }
  const inventory = await list(store);
  if (layout === 'native' || hasObjects(inventory)) return { store, inventory };
  // The layout is `auto`, and the cluster's own folder is empty. If both fallbacks find nothing, the empty inventory is returned.
  const copied = await readCopiedFolder(store, clusterName, list);
  if (copied !== undefined) return copied;
  const foreign = await findForeign(store, clusterName, signal);
  return foreign === undefined ? { store, inventory } : { store, inventory: foreign.inventory, foreign };
}

function hasObjects({ timelines, incomplete, damaged }: Inventory): boolean {
  return timelines.length + incomplete.length + damaged.length > 0;
}

/**
 * Reads a repository from the folder that has exactly the given name, without encoding the name first. A folder that was copied or renamed
 * by hand has an unencoded name (`prod.old` instead of `prod=2Eold`). A user may also type a name that is already encoded (`etcd=2Ebak`).
 */
async function readCopiedFolder(store: ObjectStore, name: string, list: ListBackups): Promise<ReadLayout | undefined> {
  const encodedPrefix = clusterPrefix(name);
  // There is no other folder to try if encoding leaves the name unchanged, or if the name is not valid as a folder name.
  if (encodedPrefix === `${name}/` || !isKeyPart(name)) return undefined;
  // The view makes the unencoded folder appear under the encoded prefix, where `list` looks for it.
  const view = folderView(store, { shown: encodedPrefix, real: `${name}/` });
  const inventory = await list(view);
  return hasObjects(inventory) ? { store: view, inventory } : undefined;
}

function noBackupsInLayout(layout: ForeignLayout, store: ObjectStore, folder: string): EtcdOpsError {
  const layoutPath = layout === 'seed' ? `${folder}/Backup-<date>/` : `${folder}/v2/`;
  return new EtcdOpsError('NO_BACKUP', {
    message: {
      en: `${store.description} contains no Full-... or Incr-... objects in ${layoutPath}`,
      zh: `${store.description} 的 ${layoutPath} 中没有 Full-... 或 Incr-...`,
    },
    remedy: {
      en: 'Check --bucket (the container) and --cluster-name (the prefix, without /v2 at its end).',
      zh: '请检查 --bucket（容器）与 --cluster-name（前缀，末尾不带 /v2）。',
    },
  });
}
