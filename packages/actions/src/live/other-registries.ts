import { isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import { isStoredNamespace, REGISTRY_WITNESS } from '@etcd-ops/kubernetes/objects';
import type { LiveEtcd } from './live-etcd.ts';
import { liveTree } from './live-tree.ts';

const SLASH = 0x2f;
const CACHE_MS = 60_000;
const CACHED_MAX = 1_000;
/** The maximum number of path segments in an API server's `--etcd-prefix`. Prefixes are seldom deeper than `/registry` or `/tenants/a`. */
const DEPTH_MAX = 4;
/** Maximum number of folders to search below a prefix. */
const FOLDERS_MAX = 100;
const SEARCH_MS_MAX = 1_000;

/**
 * Finds Kubernetes data under a non-default `--etcd-prefix`, which the code calls a registry. A key prefix is a registry if
 * `<prefix>/namespaces/default` contains a Namespace, because every Kubernetes cluster has that object.
 */
export class OtherRegistries {
  readonly #etcd: Pick<LiveEtcd, 'read' | 'moment'>;
  readonly #cache = new Map<string, { atMs: number; isRegistry: Promise<boolean> }>();

  constructor(etcd: Pick<LiveEtcd, 'read' | 'moment'>) {
    this.#etcd = etcd;
  }

  /** Returns the prefix of the API server that owns this key. API servers start every prefix with a slash. */
  async above(key: string): Promise<string | undefined> {
    if (!key.startsWith('/')) return undefined;
    // The candidates are the key's parent folders: `/a/b/c` gives '', `/a` and `/a/b`.
    const names = key.split('/', DEPTH_MAX + 2).slice(0, -1);
    return await this.#firstRegistry(names.map((_name, index) => names.slice(0, index + 1).join('/')));
  }

  /** Searches the first few sub-prefixes of `prefix` for the data of an API server, and returns that server's prefix. */
  async below(prefix: Uint8Array): Promise<string | undefined> {
    if (prefix.length > 0 && prefix[0] !== SLASH) return undefined;
    const wanted = { prefix: Buffer.from(prefix), after: undefined, limit: FOLDERS_MAX };
    const { items } = await liveTree(await this.#etcd.moment(), wanted, { pageMsMax: SEARCH_MS_MAX });
    // Only a folder has a `node`, which is its prefix in base64url. `slice` removes the final slash.
    const folders = items.flatMap(({ node }) =>
      node === undefined ? [] : [Buffer.from(node, 'base64url').toString('latin1').slice(0, -1)],
    );
    return await this.#firstRegistry(folders.filter((folder) => folder.startsWith('/')));
  }

  async #firstRegistry(folders: readonly string[]): Promise<string | undefined> {
    const found = await Promise.all(folders.map(async (folder) => await this.#isRegistry(folder)));
    return folders.find((_folder, index) => found[index]);
  }

  async #isRegistry(folder: string): Promise<boolean> {
    const nowMs = monotonicMs();
    const known = this.#cache.get(folder);
    if (known !== undefined && nowMs - known.atMs < CACHE_MS) return await known.isRegistry;
    if (this.#cache.size >= CACHED_MAX) this.#cache.clear();
    const isRegistry = this.#hasNamespace(folder);
    this.#cache.set(folder, { atMs: nowMs, isRegistry });
    // A failed read is not cached.
    isRegistry.catch(() => this.#cache.delete(folder));
    return await isRegistry;
  }

  async #hasNamespace(folder: string): Promise<boolean> {
    try {
      // `REGISTRY_WITNESS` is `/namespaces/default`.
      const { pair } = await this.#etcd.read(Buffer.from(folder + REGISTRY_WITNESS, 'latin1'));
      return pair !== undefined && isStoredNamespace(pair.value);
    } catch (error) {
      // A user may have permission to write one folder, but not to read the keys next to it.
      if (isEtcdOpsError(error, 'ETCD_AUTH')) return false;
      throw error;
    }
  }
}
