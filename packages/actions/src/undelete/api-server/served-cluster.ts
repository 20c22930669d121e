import { EtcdOpsError, latin1KeyText, prefixRange, type KeyRange, type KeyValue, type Moment } from '@etcd-ops/core';
import { isKubernetesError, type ObjectApi } from '@etcd-ops/kubernetes/api';
import {
  isCustom,
  jsonValue,
  locateObject,
  normalPrefix,
  REGISTRY_PREFIX,
  REGISTRY_WITNESS,
  selectObjects,
  textIn,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { findRegistries, type LiveKey, type ReadableStore } from '@etcd-ops/undo/undelete';
import type { KeysRequest } from '../../selection/select-keys.ts';
import { SelectionError } from '../../selection/selection-error.ts';
import { collectionPath, eachOf, objectPath, readRefused, refusalInPlan, type ServedObject } from './object-paths.ts';
import { asStored } from './same-manifest.ts';
import { discoverKinds, type Discovery, type ServedKind } from './served-kinds.ts';

/** The page size of lists, which is the same as kubectl's. */
const PAGE_OBJECTS = 500;

export type ServedPair = KeyValue & { key: Buffer; value: Buffer };

/** A read that the API server rejected. If the read was for a whole kind, the key ends with `*`. */
interface Refused {
  key: string;
  location: ObjectLocation;
  message: string;
}

interface ReadScope {
  /** The namespaces to list. Other namespaces are listed only with `triesAll`, and only if the user has permission. */
  namespaces?: readonly string[] | undefined;
  triesAll?: boolean;
  /** If true, a rejected read throws. Otherwise the rejection is recorded, and the objects are treated as absent. */
  isStrict?: boolean;
}

/**
 * Presents the objects of an API server under the keys that they have in etcd. A value is the object as JSON, and its revision is the
 * resourceVersion. Each kind is listed once, when it is first needed. Key names are latin1 text.
 */
export class ServedCluster {
  readonly api: ObjectApi;
  readonly root: string;
  readonly #discovery: Discovery;
  readonly #scope: ReadScope;
  /** Maps each key or prefix whose read was refused to the API server's error message. */
  readonly #refusals: Map<string, string>;
  /** Caches the listings by revision and prefix. */
  readonly #listings = new Map<string, ReadonlyMap<string, ServedPair>>();

  /**
   * @param backup The backed-up state, from which the API server's key prefix and the custom kinds are read.
   * @throws EtcdOpsError KUBERNETES_FAILED; SelectionError
   */
  static async open(
    api: ObjectApi,
    backup: Pick<Moment, 'get' | 'keys'>,
    { registryPrefix, ...scope }: ReadScope & { registryPrefix?: readonly string[] | undefined },
  ): Promise<ServedCluster> {
    const root = await findRegistryRoot(backup, registryPrefix);
    return new ServedCluster(api, root, await discoverKinds(api, { root, backup }), scope);
  }

  private constructor(api: ObjectApi, root: string, discovery: Discovery, scope: ReadScope) {
    this.api = api;
    this.root = root;
    this.#discovery = discovery;
    this.#scope = scope;
    this.#refusals = new Map(discovery.refusals);
  }

  /** Returns a view with an empty cache that reads all namespaces, and throws if the API server refuses a read. */
  strict(): ServedCluster {
    return new ServedCluster(this.api, this.root, this.#discovery, { isStrict: true });
  }

  /** Returns whether the API server can show if this key exists. False for a key that is not an object, or whose read was rejected. */
  shows(name: string): boolean {
    return this.isObject(name) && ![...this.#refusals.keys()].some((refusedKey) => covers(refusedKey, name));
  }

  isObject(name: string): boolean {
    const location = locateObject(name, this.root);
    if (location === undefined) return false;
    const { kind, kindPrefix } = location;
    // The kind is built in, has a CRD in the backups, or is served now.
    return kind !== undefined || this.#discovery.defined.has(kindPrefix) || this.#kindOf(location) !== undefined;
  }

  /** Returns the reads that the API server has rejected so far, among the kinds and namespaces of a selection. */
  refusalsAmong({ namespace: namespaces, kind }: Pick<KeysRequest, 'namespace' | 'kind'>): Refused[] {
    const kinds = kind?.map((word) => word.replace(/\/.*/s, ''));
    const selector = selectObjects({ namespaces, kinds, registryPrefixes: [this.root] });
    return [...this.#refusals].flatMap(([refusedKey, message]) => {
      // Build a sample key that the selector can test. A kind that was refused at discovery has no namespace, so a selected one is added.
      const needsNamespace = this.#discovery.refusals.has(refusedKey) && namespaces !== undefined;
      const key = refusedKey.endsWith('/') ? `${refusedKey}${needsNamespace ? `${namespaces[0]}/` : ''}*` : refusedKey;
      const location = selector.select(key);
      return location === undefined ? [] : { location, key, message };
    });
  }

  /** Returns the current revision of etcd, which the API server reports in every list response. */
  async revision(): Promise<number> {
    const namespace = this.#scope.namespaces?.[0] ?? 'default';
    let refusal: unknown;
    // Do not take the revision from a list of events. Events may be stored in a separate etcd, which has different revisions.
    for (const { apiVersion, plural, isNamespaced, kind } of this.#discovery.kinds) {
      if (!isNamespaced || kind === 'Event') continue;
      try {
        const list = await this.api.get<ServedObject>(
          `${collectionPath(apiVersion, { plural, namespace, name: '' })}?limit=1`,
        );
        if (list !== undefined) return Number(list.metadata.resourceVersion);
      } catch (error) {
        refusal ??= refusalInPlan(error);
      }
    }
    return readRefused(refusal);
  }

  /** Yields the objects in the order of their keys. The `revision` 0 means the current revision. */
  async *range({ from, to }: KeyRange, revision = 0): AsyncGenerator<ServedPair, void, undefined> {
    const [first = '', end] = [from, to].map((key) => key && Buffer.from(key).toString('latin1'));
    const overlaps = (prefix: string): boolean => first < endOf(prefix) && (end === undefined || prefix < end);
    // The kinds are sorted by prefix, so sorting within each kind gives the order of the keys.
    for (const kind of this.#discovery.kinds.filter(({ kindPrefix }) => overlaps(kindPrefix))) {
      const listings = await this.#listKind(kind, onlyNamespace(kind, first, end), revision);
      const found = listings
        .flatMap((one) => [...one])
        .filter(([name]) => first <= name && (end === undefined || name < end));
      for (const [, pair] of found.toSorted(([left], [right]) => (left < right ? -1 : 1))) yield pair;
    }
  }

  /** Reads one object. The `revision` 0 means the current revision. Throws ETCD_COMPACTED for a compacted one. */
  async get(key: Uint8Array, revision = 0): Promise<ServedPair | undefined> {
    const name = Buffer.from(key).toString('latin1');
    const location = locateObject(name, this.root);
    const kind = location && this.#kindOf(location);
    if (kind === undefined || kind.isNamespaced !== (location!.namespace !== undefined)) return undefined;
    const { namespace, name: objectName } = location!;
    // Use a cached listing of the whole kind or of the namespace, if there is one.
    const listing = [kind.kindPrefix, `${kind.kindPrefix}${namespace}/`]
      .map((prefix) => this.#listings.get(`${revision} ${prefix}`))
      .find((one) => one !== undefined);
    if (listing !== undefined) return listing.get(name);
    return await this.#unlessRefused(name, async () => {
      if (revision === 0) {
        const object = await this.api.get<ServedObject>(objectPath(kind.apiVersion, location!));
        return object && pairOf(kind, object);
      }
      // Only a list request can read at an exact revision.
      const text = Buffer.from(objectName, 'latin1').toString();
      const fieldSelector = `metadata.name=${text.replaceAll(/[\\,=]/g, '\\$&')}`;
      return (await this.#readList(kind, namespace, revision, { fieldSelector })).get(name);
    });
  }

  async below(prefix: Buffer, revision = 0): Promise<ServedPair[]> {
    return await Array.fromAsync(this.range(prefixRange(prefix), revision));
  }

  async getAll(keys: readonly Buffer[], revision = 0): Promise<ServedPair[]> {
    const found: ServedPair[] = [];
    await eachOf(keys, async (key) => {
      const pair = await this.get(key, revision);
      if (pair !== undefined) found.push(pair);
    });
    return found;
  }

  get store(): ReadableStore {
    const byName = (pairs: readonly ServedPair[]) =>
      new Map(
        pairs.map(({ key, value, modRevision }): [string, LiveKey] => [
          key.toString('latin1'),
          { value, modRevision, lease: 0n },
        ]),
      );
    const below = (prefix: Buffer) => this.below(prefix);
    return {
      read: async (keys) => byName(await this.getAll(keys)),
      scan: async function* (prefix) {
        yield byName(await below(prefix));
      },
      names: async (prefix) => (await below(prefix)).map(({ key }) => key),
    };
  }

  /** Presents the live objects through the interface of a backed-up state (`Moment`). `valueOf` can replace an object's value. */
  moment(revision: number, valueOf = async ({ value }: ServedPair): Promise<Uint8Array> => value): Moment {
    const range = (keys: KeyRange = {}) => this.range(keys);
    const unused = (): never => {
      throw new TypeError('an API server shows no history');
    };
    return {
      facts: { source: this.api.server, revision, compactRevision: revision, leasesUnknown: [], warnings: [] },
      get: async (key) => {
        const pair = await this.get(key);
        return pair && { ...pair, value: await valueOf(pair) };
      },
      keys: async function* (keys) {
        for await (const { key, modRevision } of range(keys)) yield { key, modRevision, storedBytes: 0 };
      },
      range: async function* (keys) {
        for await (const pair of range(keys)) yield { ...pair, value: await valueOf(pair) };
      },
      versions: unused,
      at: unused,
      leaseTtlSeconds: () => undefined,
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
  }

  #kindOf(location: ObjectLocation): ServedKind | undefined {
    if (location.kind === undefined && !isCustom(location)) return undefined;
    return this.#discovery.kinds.find(({ kindPrefix }) => kindPrefix === location.kindPrefix);
  }

  /** Lists a kind in the namespaces of the scope, or in the one namespace `only`. Refused listings are left out. */
  async #listKind(
    kind: ServedKind,
    only: string | undefined,
    revision: number,
  ): Promise<ReadonlyMap<string, ServedPair>[]> {
    const { namespaces, triesAll = false } = this.#scope;
    // Undefined means the whole cluster.
    const listedNamespaces = !kind.isNamespaced ? undefined : only === undefined ? namespaces : [only];
    if (listedNamespaces === undefined || (triesAll && only === undefined)) {
      const whole = await this.#list(kind, undefined, revision);
      if (whole !== undefined || listedNamespaces === undefined) return whole === undefined ? [] : [whole];
      // The attempt to list all namespaces was optional, so its refusal is forgotten.
      this.#refusals.delete(kind.kindPrefix);
    }
    const parts = [];
    for (const namespace of new Set(listedNamespaces)) parts.push(await this.#list(kind, namespace, revision));
    return parts.filter((one) => one !== undefined);
  }

  /** Lists the objects of a kind. Returns undefined if the API server rejects the request. */
  async #list(kind: ServedKind, namespace: string | undefined, revision: number) {
    const prefix = namespace === undefined ? kind.kindPrefix : `${kind.kindPrefix}${namespace}/`;
    const known = this.#listings.get(`${revision} ${prefix}`);
    const listing = known ?? (await this.#unlessRefused(prefix, () => this.#readList(kind, namespace, revision)));
    if (listing !== undefined) this.#listings.set(`${revision} ${prefix}`, listing);
    return listing;
  }

  async #readList(
    kind: ServedKind,
    namespace: string | undefined,
    revision: number,
    filter: { fieldSelector?: string } = {},
  ): Promise<ReadonlyMap<string, ServedPair>> {
    const path = collectionPath(kind.apiVersion, { plural: kind.plural, namespace, name: '' });
    const pairs = new Map<string, ServedPair>();
    // The first page asks for the revision, and each later page only passes the `continue` token.
    let position: object | undefined =
      revision === 0 ? {} : { resourceVersion: revision, resourceVersionMatch: 'Exact' };
    while (position !== undefined) {
      const query = new URLSearchParams({ limit: String(PAGE_OBJECTS), ...filter, ...position });
      const page = await this.api.get<{ items: ServedObject[] | null; metadata: { continue?: string } }>(
        `${path}?${query.toString()}`,
      );
      for (const pair of page?.items?.map((item) => pairOf(kind, item)) ?? []) {
        pairs.set(pair.key.toString('latin1'), pair);
      }
      const next = page?.metadata.continue ?? '';
      position = next === '' ? undefined : { continue: next };
    }
    return pairs;
  }

  /** Runs a read. If the API server refuses it, this records the refusal and returns undefined, or throws in strict mode. */
  async #unlessRefused<Value>(refusedKey: string, read: () => Promise<Value>): Promise<Value | undefined> {
    try {
      return await read();
    } catch (error) {
      // 410 Gone means that the requested revision is compacted.
      if (isKubernetesError(error, 410)) {
        throw new EtcdOpsError('ETCD_COMPACTED', {
          message: `${latin1KeyText(refusedKey)}: ${error.message}`,
        });
      }
      if (this.#scope.isStrict === true) readRefused(error);
      this.#refusals.set(refusedKey, refusalInPlan(error).message);
      return undefined;
    }
  }
}

function pairOf({ apiVersion, kind, kindPrefix }: ServedKind, object: ServedObject): ServedPair {
  const { namespace, name, resourceVersion } = object.metadata;
  const path = [textIn(namespace), textIn(name)].filter((part) => part !== '').join('/');
  return {
    key: Buffer.concat([Buffer.from(kindPrefix, 'latin1'), Buffer.from(path)]),
    // The items of a list do not include their kind.
    value: jsonValue(asStored({ apiVersion, kind, ...object })),
    modRevision: Number(resourceVersion),
    createRevision: 0,
    version: 0,
    lease: 0n,
  };
}

/** Returns the namespace that contains the whole key range, if there is one. */
function onlyNamespace({ kindPrefix }: ServedKind, first: string, end: string | undefined): string | undefined {
  const [namespace] = first.slice(kindPrefix.length).split('/');
  const folder = `${kindPrefix}${namespace}/`;
  return first.startsWith(folder) && end !== undefined && end <= endOf(folder) ? namespace : undefined;
}

function covers(refusedKey: string, name: string): boolean {
  return refusedKey.endsWith('/') ? name.startsWith(refusedKey) : name === refusedKey;
}

/** Returns the end of the key range for a prefix that ends with a slash. In ASCII, `0` follows `/`. */
function endOf(prefix: string): string {
  return `${prefix.slice(0, -1)}0`;
}

/** Returns the API server's key prefix: the first given one that has the namespace `default`, or else the only one in the backup. */
async function findRegistryRoot(
  backup: Pick<Moment, 'get' | 'keys'>,
  given: readonly string[] = [REGISTRY_PREFIX],
): Promise<string> {
  for (const root of given.map(normalPrefix)) {
    if ((await backup.get(Buffer.from(root + REGISTRY_WITNESS))) !== undefined) return root;
  }
  const found = await findRegistries(backup);
  if (found.length === 1) return found[0]!;
  if (found.length === 0) {
    throw new SelectionError(
      { en: 'The backups contain no Kubernetes objects', zh: '备份中没有 Kubernetes 对象' },
      {
        en: 'Specify the endpoints of etcd instead of --kubeconfig.',
        zh: '请改为指定 etcd 的 endpoints，不要使用 --kubeconfig。',
      },
    );
  }
  throw new SelectionError(
    {
      en: `The backups contain several Kubernetes clusters: ${found.join(', ')}`,
      zh: `备份中有多个 Kubernetes 集群：${found.join('、')}`,
    },
    {
      en: 'Use --registry-prefix to select the cluster that the kubeconfig points to.',
      zh: '请用 --registry-prefix 指定 kubeconfig 对应的集群。',
    },
  );
}
