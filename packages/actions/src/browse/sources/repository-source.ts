import {
  type HistoryEntry,
  type Identities,
  type Inventory,
  keyAfter,
  type KeyHistoryOptions,
  type ObjectStore,
  openMoment,
  planRestoreFrom,
  type Proofs,
  readProofs,
  type RestoreTarget,
  sendWarnings,
  type StoredMoment,
} from '@etcd-ops/core';
import type { Activity, ActivityQuery, Cluster, Timeline } from '../schemas/timeline.ts';
import type { FindMomentQuery, Moment } from '../schemas/moments.ts';
import { findBeforeDelete } from '@etcd-ops/undo/deletions';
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

export interface RepositorySourceOptions {
  name: string;
  store: ObjectStore;
  /** Lists the repository again. */
  readInventory: () => Promise<Inventory>;
  identities: Identities | undefined;
  /** True for a converted copy of another tool's backups. It is temporary, so its moments are not cached. */
  isTranslated: boolean;
  flags: readonly string[];
  /** The retention rules, with which the timeline marks the fulls that are removed next. */
  retention?: Retention;
  /** Without it, no snapshot files are offered. */
  snapshotWriter?: SnapshotWriter;
}

/** Reuses a listing for this long, for the several requests of one page. */
const LISTING_MS = 2_000;
/** Maximum number of pins whose exact time is looked up, at one read each. Older pins get the end time of their delta. */
const TIMED_PINS_MAX = 50;
const NO_PROOFS: Proofs = { chains: [], edges: [], provenChains: [], damaged: [] };

/** Serves the console from one cluster's backup repository: its timeline, key histories, and moments (the key space at one revision). */
export class RepositorySource implements ClusterSource {
  readonly facts: Cluster;
  readonly flags: readonly string[];
  readonly snapshots?: NonNullable<ClusterSource['snapshots']>;
  readonly #options: RepositorySourceOptions;
  /** Caches the time of each moment. */
  readonly #times = new Map<string, { time?: string }>();
  #listing: { atMs: number; inventory: Promise<Inventory> } | undefined;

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
    const [inventory, proofs] = await Promise.all([this.#inventory(), this.#proofs()]);
    const timeline = describeTimeline(inventory, proofs, this.#options.retention);
    const pins = timeline.pins.slice(-TIMED_PINS_MAX).map(async (pin) => ({ ...pin, ...(await this.#timeOf(pin)) }));
    return { ...timeline, pins: [...timeline.pins.slice(0, -TIMED_PINS_MAX), ...(await Promise.all(pins))] };
  }

  async activity(query: ActivityQuery): Promise<Activity> {
    const { store, identities } = this.#options;
    return await countActivity(await this.#inventory(), query, { store, identities });
  }

  async findMoment({ revision, time, beforeDelete, timeline }: FindMomentQuery): Promise<Moment> {
    const { store, identities } = this.#options;
    const inventory = await this.#inventory();
    const only = timeline === undefined ? {} : { timeline };
    const deletion = await findBeforeDelete(store, inventory, { prefix: beforeDelete, timeline }, { identities });
    const target: RestoreTarget =
      deletion !== undefined
        ? { kind: 'revision', revision: deletion.revision, timeline: deletion.timeline }
        : revision !== undefined
          ? { kind: 'revision', revision, ...only }
          : time !== undefined
            ? { kind: 'time', timeMs: Date.parse(time), ...only }
            : { kind: 'latest', ...only };
    const plan = await planRestoreFrom(store, inventory, target, { identities, allowOlder: true });
    const place = { timeline: plan.timeline, revision: plan.revision };
    return { id: momentId(place), ...place, ...isoTime(plan.latestObservedMs), ...sendWarnings(plan.warnings) };
  }

  async open({ revision, timeline }: StateId, options: OpenOptions): Promise<StoredMoment> {
    const { store, identities, isTranslated } = this.#options;
    const cache = isTranslated ? { ...options.cache, bytesMax: 0 } : options.cache;
    const restoreTo = { kind: 'revision' as const, revision, timeline };
    return await openMoment({ ...options, cache, store, identities, restoreTo, inventory: await this.#inventory() });
  }

  async *history(key: Uint8Array, wanted: number | undefined): AsyncGenerator<HistoryEntry> {
    yield* this.#rows(wanted, { range: { from: key, to: keyAfter(key) } });
  }

  async *changesAt({ revision, timeline }: StateId): AsyncGenerator<HistoryEntry> {
    yield* this.#rows(timeline, { range: {}, after: revision - 1, to: revision });
  }

  async *#rows(wanted: number | undefined, options: KeyHistoryOptions): AsyncGenerator<HistoryEntry> {
    const { store, identities } = this.#options;
    const history = await openHistory({ store, identities, inventory: await this.#inventory() }, { timeline: wanted });
    yield* history.read(options);
  }

  /** Returns the time under which the pages show a moment; nothing if it cannot be read now. */
  async #timeOf({ revision, timeline }: StateId): Promise<{ time?: string }> {
    const id = momentId({ revision, timeline });
    if (!this.#times.has(id)) {
      const moment = await this.findMoment({ revision, timeline }).catch(() => undefined);
      if (moment?.id === id && moment.time !== undefined) this.#times.set(id, { time: moment.time });
    }
    return this.#times.get(id) ?? {};
  }

  async #snapshotSource() {
    const { name, store, identities } = this.#options;
    return { name, store, identities, flags: this.flags, inventory: await this.#inventory() };
  }

  async #proofs(): Promise<Proofs> {
    const { store, name, isTranslated } = this.#options;
    return isTranslated ? NO_PROOFS : await readProofs(store, name);
  }

  async #inventory(): Promise<Inventory> {
    const nowMs = Date.now();
    if (this.#listing === undefined || nowMs - this.#listing.atMs > LISTING_MS) {
      this.#listing = { atMs: nowMs, inventory: this.#options.readInventory() };
    }
    try {
      return await this.#listing.inventory;
    } catch (error) {
      this.#listing = undefined;
      throw error;
    }
  }
}
