// Caches the object listing of each repository for long-running processes, because listing a large bucket is slow and costs money. A
// refresh lists only the ranges where new objects appear:
//
// - In the large folders, such as that of the deltas, names begin with a revision, so only the end of the folder is listed. Small folders
//   are listed completely.
// - The whole repository is listed periodically. The interval grows with the number of objects, so that the cost per hour stays constant.
// - The whole repository is also listed when a partial listing shows that an object was deleted, or that a new timeline has begun.
//
// The cache may therefore still show an old object that has been deleted. Restores, garbage collection, and code that writes pins and holds
// MUST list the store directly.
import type { ObjectInfo, ObjectStore } from '../../storage/common/object-store.ts';
import { witnessPrefix } from '../keys/evidence-key.ts';
import { noticesPrefix } from '../keys/notices-key.ts';
import {
  clusterPrefix,
  clusterRecordKey,
  parseObjectKey,
  timelinePrefix,
  timelineRecordKey,
} from '../keys/object-key.ts';
import { compareListings } from './compare-listings.ts';
import { ListingTurns } from './listing-turns.ts';
import { pack, PackedNames, unpack } from './packed-names.ts';

/**
 * How often a range of object keys is listed again in full. The interval grows with the number of objects, so that listing a range costs
 * about $0.26 a month at S3's prices for requests and egress.
 */
const RELIST_MS = { perObject: 300, min: 10 * 60_000, max: 6 * 3_600_000 };
/** A repository with up to this many objects is always listed completely, because that costs less than one more request. */
const SMALL_OBJECTS_MAX = 200;
/**
 * Each partial listing starts this many objects before the end of the cached listing, to detect whether those objects have disappeared. At
 * the default delta period, this is ten minutes of deltas.
 */
const END_OBJECTS = 60;
/** The minimum lifetime of a mark, which is the default grace period. A cache that lists marks less often may miss a deletion. */
const MARK_LIFE_MS = 15 * 60_000;
/** The maximum size of the compressed records that are cached for one cluster. Further records are read from the store each time. */
const RECORD_BYTES_MAX = 2 * 1024 * 1024;
const RECORD_KINDS = new Set(['manifest', 'proof', 'pin', 'mark', 'promise', 'timeline']);
/** A cache is dropped when it has not been used for this long, for example because its cluster was removed from the fleet. */
const UNUSED_MS = 2 * 3_600_000;
/** For this long after a process starts, all services in the process share one complete listing. */
const START_MS = 60_000;

const CLUSTER_FOLDERS = ['hold', 'mark', 'pin', 'promise', 'proof', 'writer'] as const;
const PARTS = [...CLUSTER_FOLDERS, 'deleted', 'delta', 'full', 'lease', 'timeline'] as const;
type Part = (typeof PARTS)[number];

/** The maximum age of each part of the listing, in milliseconds. `others` is the default for parts that have no entry. */
export type ListingAges = Partial<Record<Part | 'whole', number>> & { others: number };

const caches = new WeakMap<ObjectStore, Map<string, { cache: ListingCache; unused: NodeJS.Timeout }>>();

/** Returns the listing cache that all users of this store share. Call this function each time, and keep no reference to the result. */
export function listingCacheOf(store: ObjectStore, cluster: string): ListingCache {
  // Get or create the store's map. Each use restarts the timer that drops an unused cache.
  const ofStore = caches.get(store) ?? caches.set(store, new Map()).get(store)!;
  const entry = ofStore.get(cluster) ?? {
    cache: new ListingCache(store, cluster),
    unused: setTimeout(() => ofStore.delete(cluster), UNUSED_MS).unref(),
  };
  ofStore.set(cluster, entry);
  entry.unused.refresh();
  return entry.cache;
}

export function dropListingCache(store: ObjectStore, cluster: string): void {
  clearTimeout(caches.get(store)?.get(cluster)?.unused);
  caches.get(store)?.delete(cluster);
}

/**
 * Returns a cached view of the store that is suitable for finding the newest backup. The newest objects are listed again by this call. The
 * rest of the listing is at most a minute old.
 */
export async function withFreshEnd(store: ObjectStore, cluster: string, signal?: AbortSignal): Promise<ObjectStore> {
  const cache = listingCacheOf(store, cluster);
  return cache.isCheap ? store : await cache.view({ whole: START_MS, others: 0 }, signal);
}

/** The cached listing and small records of one cluster's repository. Methods that call the store throw STORE_... and CANCELLED. */
export class ListingCache {
  readonly #store: ObjectStore;
  readonly #cluster: string;
  readonly #turns = new ListingTurns();
  readonly #folders = new Map<string, PackedNames>();
  /** When the last listing of each part began, by the monotonic clock. */
  readonly #listedMs = new Map<Part | 'whole' | 'chain', number>();
  /** The compressed content of small records, by key. */
  #records = new Map<string, string>();
  /** A complete listing that began before this time is outdated. */
  #expiredMs = -Infinity;
  /** The number of objects in the last complete listing. It is Infinity, and the timeline is 0, before the first. */
  #objectCount = Infinity;
  #newestTimeline = 0;
  #state = Symbol();

  constructor(store: ObjectStore, cluster: string) {
    this.#store = store;
    this.#cluster = cluster;
  }

  /** A token that is replaced whenever the repository changes, other than by new deltas that continue or merge existing ones. */
  get state(): symbol {
    return this.#state;
  }

  /** Whether the repository is small or local. Listing it is then cheap, and does not need to be rate-limited. */
  get isCheap(): boolean {
    return this.#isSmall || this.#store.localPath !== undefined;
  }

  get isWholeDue(): boolean {
    const listedMs = this.#listedAtMs('whole');
    return listedMs <= this.#expiredMs || performance.now() - listedMs > relistMs(this.#objectCount);
  }

  get #isSmall(): boolean {
    return this.#objectCount <= SMALL_OBJECTS_MAX;
  }

  /** Returns whether the whole repository has been listed since `timeMs`, which is a value of `performance.now()`. */
  isListedSince(timeMs: number): boolean {
    return this.#listedAtMs('whole') >= timeMs;
  }

  /** Expires the cache, so that the next call of `view` lists the whole repository and reads the cached records again. */
  expire(): void {
    this.#expiredMs = performance.now();
    this.#records = new Map();
  }

  /** Refreshes the parts that are older than `ages` allows. Returns a read-only store with listings and small records in memory. */
  async view(ages: ListingAges, signal?: AbortSignal): Promise<ObjectStore> {
    const askedMs = performance.now();
    using turn = await this.#turns.take(signal);
    const isOlder = (part: Part | 'whole', ageMs = Infinity): boolean => askedMs - this.#listedAtMs(part) >= ageMs;
    const due = PARTS.filter((part) => isOlder(part, ages[part] ?? ages.others));
    // Also list everything if that is cheap, if no timeline is known to list parts of, or if a mark may have come and gone unseen.
    const needsWhole =
      this.isWholeDue ||
      isOlder('whole', ages.whole) ||
      (due.length > 0 && (this.isCheap || this.#newestTimeline === 0)) ||
      (due.includes('mark') && isOlder('mark', MARK_LIFE_MS));
    if (!needsWhole && due.length === 0) return this.#asStore();
    await turn.run(async () => {
      if (!needsWhole) await settleAll(due.map((part) => this.#listPart(part, signal)));
      // Listing the parts may have found a deletion or a new timeline, which makes a complete listing due.
      if (needsWhole || this.isWholeDue) await this.#listWhole(signal);
    });
    return this.#asStore();
  }

  /** Lists the deltas, lease objects and deletion summaries of one timeline again, starting at the revision `first`. */
  async listFrom({ timeline, first }: { timeline: number; first: number }, signal?: AbortSignal): Promise<void> {
    using turn = await this.#turns.take(signal);
    const folders = ['deleted', 'delta', 'lease'].map((name) => `${timelinePrefix(this.#cluster, timeline)}${name}/`);
    await turn.run(() =>
      settleAll(folders.map((folder) => this.#listFolder(folder, this.#startOf(folder, first), signal))),
    );
  }

  /**
   * Checks individual cached objects against the store. One check costs a twelfth as much as a listing request. If `deltasFrom` is given,
   * the method also lists the newest deltas, and occasionally all deltas from that revision on. If it finds a difference, the `state` token
   * changes.
   */
  async probe(keys: readonly string[], deltasFrom: number | undefined, signal: AbortSignal): Promise<void> {
    using turn = await this.#turns.take(signal);
    await turn.run(async () => {
      if (this.#isSmall) return await this.#listWhole(signal);
      const listing = deltasFrom === undefined ? [] : [this.#listChain(deltasFrom, signal)];
      await settleAll([...listing, ...keys.map((key) => this.#checkObject(key, signal))]);
    });
  }

  /** Returns the last revision in the cached deltas of one timeline, or 0 if there are none. */
  deltasTo(timeline: number): number {
    const objects = this.#names(`${timelinePrefix(this.#cluster, timeline)}delta/`).last();
    const names = objects.map(({ key }) => parseObjectKey(key));
    return Math.max(0, ...names.map((name) => (name?.kind === 'delta' ? name.last : 0)));
  }

  async #listWhole(signal: AbortSignal | undefined): Promise<void> {
    const beganMs = performance.now();
    const options = { isIgnored: (key: string) => !this.#isCached(folderOf(key)), ...(signal && { signal }) };
    const objects = await Array.fromAsync(
      this.#store.list(clusterPrefix(this.#cluster), { ...options, readsAll: true }),
    );
    const byFolder = Map.groupBy(objects, ({ key }) => folderOf(key));
    this.#newestTimeline = 0;
    // Update every folder that was or is present, and find the highest timeline in names such as `<cluster>/t00000002/delta/`.
    for (const folder of new Set([...this.#folders.keys(), ...byFolder.keys()])) {
      if (!this.#isCached(folder)) continue;
      const found = byFolder.get(folder);
      this.#storeListing(folder, '', found ?? []);
      if (found === undefined) this.#folders.delete(folder);
      else this.#newestTimeline = Math.max(this.#newestTimeline, Number(/^[^/]+\/t(\d{8})\//.exec(folder)?.[1] ?? 0));
    }
    this.#objectCount = objects.length;
    this.#listedMs.clear();
    this.#listedMs.set('whole', beganMs);
  }

  async #listPart(part: Part, signal: AbortSignal | undefined): Promise<void> {
    const beganMs = performance.now();
    if (part === 'timeline') {
      const records = [clusterRecordKey(this.#cluster), timelineRecordKey(this.#cluster, this.#newestTimeline)];
      await settleAll([this.#lookForTimeline(signal), ...records.map((key) => this.#checkObject(key, signal))]);
    } else if (CLUSTER_FOLDERS.some((name) => name === part)) {
      await this.#listFolder(`${clusterPrefix(this.#cluster)}${part}/`, '', signal);
    } else {
      const folder = `${timelinePrefix(this.#cluster, this.#newestTimeline)}${part}/`;
      await this.#listFolder(folder, this.#startOf(folder), signal);
    }
    this.#listedMs.set(part, beganMs);
  }

  /** Lists the deltas from revision `first` on if that is due, and otherwise only the newest deltas. */
  async #listChain(first: number, signal: AbortSignal): Promise<void> {
    const beganMs = performance.now();
    const folder = `${timelinePrefix(this.#cluster, this.#newestTimeline)}delta/`;
    const after = this.#startOf(folder, first);
    const isDue = this.isCheap || beganMs - this.#listedAtMs('chain') > relistMs(this.#names(folder).countAfter(after));
    if (!isDue) return await this.#listPart('delta', signal);
    await this.#listFolder(folder, after, signal);
    this.#listedMs.set('chain', beganMs).set('delta', beganMs);
  }

  /** Returns the key after which a partial listing of a folder starts. The listing goes back at least to the revision `first`. */
  #startOf(folder: string, first = Number.MAX_SAFE_INTEGER): string {
    const wanted = folder + String(first).padStart(20, '0');
    // Consider only names that etcd-ops wrote, whose revisions are padded with zeros, because other objects may sort after them.
    const ownNames = this.#names(folder)
      .last()
      .filter(({ key }) => key.startsWith(`${folder}0000`));
    const nearEnd = ownNames.at(-END_OBJECTS - 1)?.key ?? '';
    return nearEnd < wanted ? nearEnd : wanted;
  }

  async #listFolder(folder: string, after: string, signal: AbortSignal | undefined): Promise<void> {
    const listing = this.#store.list(folder, { ...(after !== '' && { after }), ...(signal && { signal }) });
    const objects = (await Array.fromAsync(listing)).filter(({ key }) => folderOf(key) === folder);
    if (this.#storeListing(folder, after, objects).hasRemovals) this.#expiredMs = performance.now();
  }

  /** Expires the cache if the next timeline has any object. */
  async #lookForTimeline(signal: AbortSignal | undefined): Promise<void> {
    for await (const _ of this.#store.list(
      timelinePrefix(this.#cluster, this.#newestTimeline + 1),
      signal && { signal },
    )) {
      return this.expire();
    }
  }

  /** Compares one cached object with the store. A different size, or a missing object, expires the cache. */
  async #checkObject(key: string, signal: AbortSignal | undefined): Promise<void> {
    const folder = folderOf(key);
    const [known, found] = [this.#names(folder).find(key), await this.#store.stat(key)];
    if (found?.bytes !== known?.bytes) {
      this.#state = Symbol();
      this.expire();
    } else if (folder.endsWith('/full/') && secondOf(found) !== secondOf(known)) {
      // The folder is listed again to confirm the difference, because a server may report different dates in headers and in listings.
      await this.#listFolder(folder, '', signal);
    }
  }

  /** Replaces the cached names after `after` in one folder with a fresh listing, and drops whatever depended on the old names. */
  #storeListing(folder: string, after: string, objects: readonly ObjectInfo[]): { hasRemovals: boolean } {
    const names = this.#names(folder);
    const before = names.after(after);
    const change = compareListings(before, objects);
    if (change.gone.length > 0 || objects.length > before.length) names.replaceAfter(after, objects);
    // The copy through a buffer keeps the map from holding on to the longer string from which `folder` was sliced.
    this.#folders.set(Buffer.from(folder).toString(), names);
    if (change.isUnusual) this.#state = Symbol();
    if (change.gone.length > 0) {
      // Replace the map instead of changing it. A read that is still in progress will then add its outdated result to the discarded map.
      this.#records = new Map(this.#records);
      for (const key of change.gone) this.#records.delete(key);
    }
    return change;
  }

  #asStore(): ObjectStore {
    const store = this.#store;
    const refuse = (): Promise<never> => Promise.reject(new Error('A cached listing is only for reading'));
    return {
      description: store.description,
      capabilities: store.capabilities,
      asOfMs: store.asOfMs,
      list: (prefix, options) => (this.#isCached(prefix) ? this.#list(prefix, options) : store.list(prefix, options)),
      get: (key, options) => this.#get(key, options),
      stream: (key, options) => store.stream(key, options),
      stat: (key) => store.stat(key),
      put: refuse,
      putFile: refuse,
      putStream: refuse,
      delete: refuse,
    };
  }

  async *#list(prefix: string, { after = '' }: { after?: string } = {}): AsyncGenerator<ObjectInfo> {
    yield* [...this.#folders]
      .flatMap(([folder, names]) => (folder.startsWith(prefix) ? names.after(after) : []))
      .sort((left, right) => (left.key < right.key ? -1 : 1));
  }

  async #get(key: string, options: Parameters<ObjectStore['get']>[1] = {}): Promise<Buffer> {
    // Only whole records are cached, and not ranges of them.
    const isRecord =
      RECORD_KINDS.has(parseObjectKey(key)?.kind ?? '') && (options.offset ?? options.length) === undefined;
    if (!isRecord || this.#store.localPath !== undefined) return await this.#store.get(key, options);
    const records = this.#records;
    const known = records.get(key);
    if (known !== undefined) return unpack(known);
    const body = await this.#store.get(key, options);
    if ([...records.values()].reduce((sum, { length }) => sum + length, 0) < RECORD_BYTES_MAX) {
      records.set(key, pack(body));
    }
    return body;
  }

  /** Returns whether the objects under a prefix are cached. `witness`, `notices` and `facts` are not, because an inventory omits them. */
  #isCached(prefix: string): boolean {
    const isBelow = (folder: (cluster: string) => string): boolean => prefix.startsWith(folder(this.#cluster));
    return isBelow(clusterPrefix) && !isBelow(witnessPrefix) && !isBelow(noticesPrefix) && !prefix.endsWith('/facts/');
  }

  #names(folder: string): PackedNames {
    return this.#folders.get(folder) ?? new PackedNames();
  }

  /** A part that has not been listed on its own is as old as the last complete listing. */
  #listedAtMs(part: Part | 'whole' | 'chain'): number {
    return this.#listedMs.get(part) ?? this.#listedMs.get('whole') ?? -Infinity;
  }
}

function relistMs(objects: number): number {
  return Math.min(Math.max(objects * RELIST_MS.perObject, RELIST_MS.min), RELIST_MS.max);
}

function folderOf(key: string): string {
  return key.slice(0, key.lastIndexOf('/') + 1);
}

/** Returns the modification time in whole seconds, which is the precision of the Last-Modified header. */
function secondOf(object: ObjectInfo | undefined): number {
  return Math.floor((object?.modifiedAtMs ?? 0) / 1_000);
}

/** Waits for all requests before it reports a failure, so that no request is still running when the next caller starts to list. */
async function settleAll(requests: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(requests);
  await Promise.all(requests);
}
