import { isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import type { LiveValue } from './schemas/live.ts';
import { describeLocation, locateIn, OPENSHIFT_PREFIXES, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { LiveEtcd } from './live-etcd.ts';
import { OtherRegistries } from './other-registries.ts';

/** The usual `--etcd-prefix` values of API servers: the default, and the two that OpenShift uses. */
const REGISTRIES = [REGISTRY_PREFIX, ...OPENSHIFT_PREFIXES];
/** How long to cache whether a cluster contains Kubernetes data. */
const CACHE_MS = 60_000;

/**
 * Determines which keys belong to Kubernetes API servers, so that the console can refuse to write them. API servers cache, validate and
 * encode their objects, so writing directly to etcd can break those objects. The code calls an API server's `--etcd-prefix` a registry.
 */
export class KeyOwners {
  readonly #etcd: LiveEtcd;
  readonly #others: OtherRegistries;
  #cached: { atMs: number; registries: Promise<string[]> } | undefined;

  constructor(etcd: LiveEtcd) {
    this.#etcd = etcd;
    this.#others = new OtherRegistries(etcd);
  }

  /** Returns the common `--etcd-prefix` values that are in use. Those have the namespace `default`, as every Kubernetes cluster does. */
  async registries(): Promise<string[]> {
    const nowMs = monotonicMs();
    if (this.#cached === undefined || nowMs - this.#cached.atMs > CACHE_MS) {
      const registries = this.#findRegistries();
      this.#cached = { atMs: nowMs, registries };
      // A failed search is not cached.
      registries.catch(() => (this.#cached = undefined));
    }
    return await this.#cached.registries;
  }

  /** Returns undefined if no API server owns the key. Otherwise returns the object's kubectl commands, or `{}` for an unknown kind. */
  async ownerOf(key: Uint8Array): Promise<LiveValue['owner']> {
    const name = Buffer.from(key).toString('latin1');
    const commonRegistry = (await this.registries()).find((one) => name.startsWith(`${one}/`));
    // `above` looks for a registry with another name among the key's parent folders.
    const registry = commonRegistry ?? (await this.#others.above(name));
    if (registry === undefined) return undefined;
    const location = locateIn(name, [registry]);
    // The console may write custom resources. They are plain JSON, and after their CRD is deleted they can be changed only in etcd.
    if (location !== undefined && location.kind === undefined && location.group !== '') return undefined;
    if (location?.kind === undefined) return {};
    const { namespace } = location;
    const object = [describeLocation(location), ...(namespace === undefined ? [] : ['-n', namespace])];
    return { edit: ['kubectl', 'edit', ...object], delete: ['kubectl', 'delete', ...object] };
  }

  /** Returns whether keys with this prefix may belong to an API server. `first` is the first key with the prefix. */
  async ownsSome(prefix: Uint8Array, first: Uint8Array | undefined): Promise<boolean> {
    if (first === undefined) return false;
    const name = Buffer.from(prefix).toString('latin1');
    const firstName = Buffer.from(first).toString('latin1');
    const commonRegistry = (await this.registries()).find(
      (one) => `${one}/`.startsWith(name) || name.startsWith(`${one}/`),
    );
    // The prefix may lie inside a registry (`above`), or contain one (`below`).
    const registry = commonRegistry ?? (await this.#others.above(firstName)) ?? (await this.#others.below(prefix));
    if (registry === undefined) return false;
    if ((await this.ownerOf(first)) !== undefined) return true;
    // The first key with the prefix is a custom resource, which the console may write. The other keys with the prefix may be written too,
    // but only if the prefix covers nothing but this kind of custom resource.
    const location = locateIn(firstName, [registry]);
    return location === undefined || !name.startsWith(location.kindPrefix);
  }

  async #findRegistries(): Promise<string[]> {
    const found = await Promise.all(
      REGISTRIES.map(async (registry) => {
        const key = Buffer.from(`${registry}/namespaces/default`);
        try {
          return (await this.#etcd.read(key)).pair !== undefined;
        } catch (error) {
          // This user is not allowed to read the key, but might still be allowed to write below the prefix. To be safe, assume that an API
          // server uses the prefix.
          if (isEtcdOpsError(error) && error.code === 'ETCD_AUTH') return this.#etcd.user !== undefined;
          throw error;
        }
      }),
    );
    return REGISTRIES.filter((_registry, index) => found[index]);
  }
}
