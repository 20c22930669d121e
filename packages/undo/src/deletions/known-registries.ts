import { locateObject, OPENSHIFT_PREFIXES, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';

/** Maximum number of folders in an API server's prefix. Most have one or two, such as `/registry` or `/tenants/a`. */
const DEPTH_MAX = 4;
const LEARNED_MAX = 1_000;
const DEFAULT_PREFIXES = [REGISTRY_PREFIX, ...OPENSHIFT_PREFIXES];

/**
 * Tracks the registries of an etcd: the prefixes, such as `/registry`, below which Kubernetes API servers store objects. A non-default
 * prefix is recognised only if a value under it is a Kubernetes object. The key alone is not enough: `/app/events/1` may belong to any
 * program, and its deletion must not be dismissed as that of a Kubernetes Event.
 */
export class KnownRegistries {
  readonly #learned: Set<string>;
  /** Caches the result for the last folder, because consecutive lookups are mostly for neighbouring keys. */
  #last: { folder: string; registry: string | undefined } | undefined;

  constructor(learned: Iterable<string> = []) {
    this.#learned = new Set(learned);
  }

  get learned(): string[] {
    return [...this.#learned];
  }

  /** Returns the registry that a key is in, or undefined for a plain key. */
  of(key: string): string | undefined {
    const folder = key.slice(0, key.lastIndexOf('/') + 1);
    if (this.#last?.folder !== folder) {
      const registry = prefixesOf(folder).find(
        (prefix) => this.#learned.has(prefix) || DEFAULT_PREFIXES.includes(prefix),
      );
      this.#last = { folder, registry };
    }
    return this.#last.registry;
  }

  /** Records the API server's key prefix that a key begins with. @param key A key whose value is a Kubernetes object. */
  learn(key: string): void {
    // An unknown prefix is the first one after which the rest of the key names a built-in kind.
    const prefix = this.of(key) ?? prefixesOf(key).find((one) => locateObject(key, one)?.kind !== undefined);
    if (prefix !== undefined && this.#learned.size < LEARNED_MAX) this.#learned.add(prefix);
    this.#last = undefined;
  }
}

/** Returns the leading folders of a key, such as `/a` and `/a/b` for `/a/b/c`. */
function prefixesOf(key: string): string[] {
  const prefixes: string[] = [];
  if (!key.startsWith('/')) return prefixes;
  for (let end = key.indexOf('/', 1); end !== -1 && prefixes.length < DEPTH_MAX; end = key.indexOf('/', end + 1)) {
    prefixes.push(key.slice(0, end));
  }
  return prefixes;
}
