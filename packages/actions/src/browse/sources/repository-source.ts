import {
  isEtcdOpsError,
  keyAfter,
  listingCacheOf,
  openMoment,
  readInventory,
  readProofs,
  sendWarnings,
  requirePin,
  resolveTime,
  type HistoryEntry,
  type Identities,
  type Inventory,
  type KeyHistoryOptions,
  type ListingAges,
  type ObjectStore,
  type Proofs,
  type StoredMoment,
  type UnstoredChanges,
} from '@etcd-ops/core';
import type { FlushOptions } from '@etcd-ops/bus';
import type { Activity, ActivityQuery, Cluster, Timeline } from '../schemas/timeline.ts';
import type { FindMomentQuery, Moment } from '../schemas/moments.ts';
import {
  type ClusterSource,
  isoTime,
  momentId,
  type OpenOptions,
  type SnapshotWriter,
  type StateId,
} from './cluster-source.ts';
import { countActivity } from './count-activity.ts';
import { describeTimeline, type Retention } from './describe-timeline.ts';
import { openHistory } from '../../reads/read-history.ts';
import { READ_FLUSH_MS, resolveMoment } from '../../moment/resolve-moment.ts';
import type { WantedMoment } from '../../restore/restore-request.ts';

export interface RepositorySourceOptions {
  name: string;
  store: ObjectStore;
  /** If set, this function is called instead of listing the store. It is used, for example, for backups converted from another tool. */
  readInventory?: () => Promise<Inventory>;
  /** Asks the daemon or fleet to flush its backlog. Absent if no daemon or fleet is known. */
  flush?: (options: FlushOptions) => Promise<UnstoredChanges | undefined>;
  identities: Identities | undefined;
  /** True for a converted copy of another tool's backups. The copy is temporary, so the states restored from it are not cached. */
  isTranslated: boolean;
  flags: readonly string[];
  /** The flags that `etcd-ops unpin` needs to find the repository. Without them, the console does not suggest that command. */
  storeFlags?: readonly string[];
  /** The retention policy. The console's time axis uses it to mark the full snapshots that will be deleted next. */
  retention?: Retention;
  /** Writes snapshot files for download. Without it, the console offers none. */
  snapshotWriter?: SnapshotWriter;
}

/**
 * The maximum age of the store's cached listing when a user makes a request. The limit is short, so that the listing is current. It is
 * still long enough for all requests from one page of the console to share one listing.
 */
const READ_AGES: ListingAges = { others: 2_000 };
/**
 * The maximum age of the store's cached listing for the console's time axis and activity chart, which a browser may poll all day. Most
 * limits match the intervals at which the restorer service lists the store anyway.
 */
const POLL_AGES: ListingAges = { delta: 65_000, pin: 120_000, full: 120_000, others: 11 * 60_000 };
/**
 * The maximum number of pins whose exact time is looked up. Each lookup costs one read from the store. The newest pins are looked up. Each
 * remaining pin is shown with the end time of the delta that contains its revision.
 */
const TIMED_PINS_MAX = 50;
const NO_PROOFS: Proofs = { chains: [], edges: [], provenChains: [], damaged: [] };

/** Answers the console's queries from one cluster's backups: restorable ranges, key histories, and the keys at any point in time. */
export class RepositorySource implements ClusterSource {
  readonly facts: Cluster;
  readonly flags: readonly string[];
  readonly snapshots?: NonNullable<ClusterSource['snapshots']>;
  readonly #options: RepositorySourceOptions;
  readonly #timeByMomentId = new Map<string, { time?: string }>();

  constructor(options: RepositorySourceOptions) {
    this.#options = options;
    this.facts = { name: options.name, source: 'repository', place: options.store.description };
    this.flags = options.flags;
    const writer = options.snapshotWriter;
    if (writer === undefined) return;
    this.snapshots = {
      plan: async (state, safeBump) => {
        const [source, { restoreMs }] = await Promise.all([this.#snapshotSource(), this.#proofs()]);
        return await writer.plan(state, safeBump, { ...source, restoreMs });
      },
      write: async (path, state, wanted) =>
        await writer.write(path, state, { ...wanted, ...(await this.#snapshotSource()) }),
    };
  }

  async repository(): ReturnType<NonNullable<ClusterSource['repository']>> {
    const { store, identities, isTranslated } = this.#options;
    return isTranslated ? undefined : { store, identities, inventory: await this.#inventory() };
  }

  async timeline(): Promise<Timeline> {
    const [inventory, proofs] = await Promise.all([this.#inventory(POLL_AGES), this.#proofs()]);
    const timeline = describeTimeline(inventory, proofs, this.#options.retention);
    const { storeFlags } = this.#options;
    if (storeFlags !== undefined) {
      for (const pin of timeline.pins) pin.unpinCommand = ['etcd-ops', 'unpin', pin.id, ...storeFlags];
    }
    // Only the newest pins get their exact time.
    const timedPins = timeline.pins
      .slice(-TIMED_PINS_MAX)
      .map(async (pin) => ({ ...pin, ...(await this.#timeOf(pin, inventory)) }));
    return { ...timeline, pins: [...timeline.pins.slice(0, -TIMED_PINS_MAX), ...(await Promise.all(timedPins))] };
  }

  async activity(query: ActivityQuery): Promise<Activity> {
    const { store, identities } = this.#options;
    return await this.#withInventory(POLL_AGES, (inventory) => countActivity(inventory, query, { store, identities }));
  }

  async findMoment(query: FindMomentQuery): Promise<Moment> {
    const to = momentOfQuery(query);
    const { flush } = this.#options;
    // The console often asks for a revision that it has already shown, so the cached listing is tried first.
    if (flush === undefined || to.kind === 'revision') {
      try {
        return await this.#withInventory(READ_AGES, (inventory) => this.#findToShow(inventory, to));
      } catch (error) {
        if (flush === undefined || !isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) throw error;
      }
    }
    // The point in time may still be in the backlog. Flush it, and then list the deltas and pins again (an age of 0).
    const unstored = await flush({ upTo: to, timeoutMs: READ_FLUSH_MS });
    return await this.#withInventory({ ...READ_AGES, delta: 0, pin: 0 }, (inventory) =>
      this.#findToShow(inventory, to, unstored),
    );
  }

  /** Finds a point in time, and checks whether its time selects it again. Revisions that were captured together share one time. */
  async #findToShow(inventory: Inventory, to: WantedMoment, unstored?: UnstoredChanges): Promise<Moment> {
    const { store, identities } = this.#options;
    const moment = await this.#findIn(inventory, to, unstored);
    if (to.kind === 'time' || moment.time === undefined) return moment;
    const selected = await resolveTime(store, inventory, Date.parse(moment.time), { identities }).catch(
      (error: unknown) => (isEtcdOpsError(error, 'TIME_NOT_RESTORABLE') ? undefined : Promise.reject(error as Error)),
    );
    return selected !== undefined && momentId(selected) === moment.id ? moment : { ...moment, isTimeAmbiguous: true };
  }

  async #findIn(inventory: Inventory, to: WantedMoment, unstored?: UnstoredChanges): Promise<Moment> {
    const { store, identities } = this.#options;
    // `momentOfQuery` passes a pin's name as a snapshot key. The console may name only pins, so an unknown pin throws here.
    if (to.kind === 'snapshot') requirePin(inventory.retention?.pins ?? [], to.key);
    const { plan } = await resolveMoment({ store, inventory, identities, unstored }, to, { allowOlder: true });
    const position = { timeline: plan.timeline, revision: plan.revision };
    return { id: momentId(position), ...position, ...isoTime(plan.latestObservedMs), ...sendWarnings(plan.warnings) };
  }

  async open({ revision, timeline }: StateId, options: OpenOptions): Promise<StoredMoment> {
    const { store, identities, isTranslated } = this.#options;
    const cache = isTranslated ? { ...options.cache, bytesMax: 0 } : options.cache;
    const restoreTo = { kind: 'revision' as const, revision, timeline };
    return await openMoment({ ...options, cache, store, identities, restoreTo, inventory: await this.#inventory() });
  }

  async *history(key: Uint8Array, timeline: number | undefined): AsyncGenerator<HistoryEntry> {
    yield* this.#rows(timeline, { range: { from: key, to: keyAfter(key) } });
  }

  async *changesAt({ revision, timeline }: StateId): AsyncGenerator<HistoryEntry> {
    yield* this.#rows(timeline, { range: {}, after: revision - 1, to: revision });
  }

  async *#rows(timeline: number | undefined, options: KeyHistoryOptions): AsyncGenerator<HistoryEntry> {
    const { store, identities } = this.#options;
    const history = await openHistory({ store, identities, inventory: await this.#inventory() }, { timeline });
    yield* history.read(options);
  }

  /** Returns the time that the console shows for a revision, or an empty object if the time cannot be read. */
  async #timeOf({ revision, timeline }: StateId, inventory: Inventory): Promise<{ time?: string }> {
    const id = momentId({ revision, timeline });
    if (!this.#timeByMomentId.has(id)) {
      const moment = await this.#findIn(inventory, { kind: 'revision', revision, timeline }).catch(() => undefined);
      // `#findIn` may fall back to an older revision, whose time would be wrong for this one.
      if (moment?.id === id && moment.time !== undefined) this.#timeByMomentId.set(id, { time: moment.time });
    }
    return this.#timeByMomentId.get(id) ?? {};
  }

  async #snapshotSource() {
    const { name, store, identities } = this.#options;
    return { name, store, identities, flags: this.flags, inventory: await this.#inventory() };
  }

  async #proofs(): Promise<Proofs> {
    const { name, isTranslated } = this.#options;
    return isTranslated
      ? NO_PROOFS
      : await readProofs(await this.#cachedStore(POLL_AGES), name, { readsOpenEdges: true });
  }

  async #inventory(ages = READ_AGES): Promise<Inventory> {
    return await (this.#options.readInventory?.() ?? readInventory(await this.#cachedStore(ages), this.#options.name));
  }

  /** Runs `read` with the cached listing. If retention has since deleted an object, it retries once with a complete new listing. */
  async #withInventory<Result>(ages: ListingAges, read: (inventory: Inventory) => Promise<Result>): Promise<Result> {
    try {
      return await read(await this.#inventory(ages));
    } catch (error) {
      if (!isEtcdOpsError(error, 'STORE_NOT_FOUND')) throw error;
      return await read(await this.#inventory({ ...ages, whole: 0 }));
    }
  }

  /** Returns a view of the store whose listings come from the cache, and are at most as old as `ages`. */
  async #cachedStore(ages: ListingAges): Promise<ObjectStore> {
    const cache = listingCacheOf(this.#options.store, this.#options.name);
    // A small or local repository is cheap to list, so polling gets a current listing too.
    return await cache.view(cache.isCheap && ages === POLL_AGES ? READ_AGES : ages);
  }
}

function momentOfQuery({ revision, time, pin, beforeDelete, timeline }: FindMomentQuery): WantedMoment {
  const inTimeline = timeline === undefined ? {} : { timeline };
  if (pin !== undefined) return { kind: 'snapshot', key: pin };
  if (beforeDelete !== undefined) return { kind: 'before-delete-prefix', prefix: beforeDelete, ...inTimeline };
  if (revision !== undefined) return { kind: 'revision', revision, ...inTimeline };
  return time === undefined
    ? { kind: 'latest', ...inTimeline }
    : { kind: 'time', timeMs: Date.parse(time), ...inTimeline };
}
