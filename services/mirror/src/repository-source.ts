import {
  chooseDeltas,
  EtcdOpsError,
  fetchDeltas,
  findDivergenceIn,
  openMoment,
  planRestoreFrom,
  targetOfPlan,
  type DeltaEntry,
  type Identities,
  type Inventory,
  type Moment,
  type MomentCacheOptions,
  type ObjectStore,
  type RestorePlan,
  type RestoreTarget,
} from '@etcd-ops/core';
import type {
  KeyMapping,
  MirrorTarget,
  KeyPast,
  ReadableState,
  SourceState,
} from '@etcd-ops/etcd-client/mirror-records';
import { RevisionReader, type SourceRevision } from './source-revision.ts';
import { noteTtls } from './source-ttls.ts';

export interface RepositorySourceOptions {
  store: ObjectStore;
  readInventory: (signal: AbortSignal) => Promise<Inventory>;
  identities?: Identities | undefined;
  cache: MomentCacheOptions;
  onProgress?: ((phase: string, done: number, total: number) => void) | undefined;
}

/** A state of the source that can be restored from its backups, together with the cluster that it belongs to. */
export interface SourcePoint {
  plan: RestorePlan;
  inventory: Inventory;
  clusterId: string;
}

/** Revisions with the TTLs of their leases, in seconds. */
export interface ReplayedRevisions {
  revisions: SourceRevision[];
  ttls: ReadonlyMap<bigint, number>;
}

export interface ReplayOptions {
  /** The replay starts after the revision `from`, and ends with the revision `to`. */
  from: number;
  to: number;
  mapping: KeyMapping;
  /**
   * The mirror's target. It is used to detect that source and target are the same cluster: the backups then contain the checkpoint that the
   * mirror wrote to the target. The replay is rejected in that case.
   */
  target: Pick<MirrorTarget, 'isOwnCheckpoint'>;
  signal: AbortSignal;
}

/** Reads the backups of the source. They provide the states and changes that are not in the event stream. */
export class RepositorySource {
  readonly #options: RepositorySourceOptions;

  constructor(options: RepositorySourceOptions) {
    this.#options = options;
  }

  /** @throws EtcdOpsError NO_BACKUP, REVISION_NOT_RESTORABLE, TIME_NOT_RESTORABLE, STORE_FAILED, CANCELLED */
  async find(
    target: RestoreTarget,
    { signal, allowOlder }: { signal: AbortSignal; allowOlder?: boolean },
  ): Promise<SourcePoint> {
    const { store, readInventory, identities } = this.#options;
    const inventory = await readInventory(signal);
    const plan = await planRestoreFrom(store, inventory, target, { identities, signal, allowOlder });
    return { plan, inventory, clusterId: plan.full.manifest.clusterId };
  }

  stateOf(point: SourcePoint): SourceState {
    const { clusterId, plan } = point;
    const { timeline, revision, latestObservedMs: observedMs } = plan;
    const open = async (signal: AbortSignal): Promise<ReadableState> => {
      const moment = await this.open(point, signal);
      return {
        range: (range) => moment.range(range),
        get: (key) => moment.get(key),
        keyAt: (key, at) => keyAt(moment, key, at),
        leaseTtlSeconds: (lease) => moment.leaseTtlSeconds(lease),
        [Symbol.asyncDispose]: () => moment[Symbol.asyncDispose](),
      };
    };
    return { clusterId, timeline, revision, observedMs, open };
  }

  /** Opens a backed-up state of the source for reading. The caller closes it. */
  async open({ plan, inventory }: SourcePoint, signal: AbortSignal): Promise<Moment> {
    const { store, identities, cache, onProgress } = this.#options;
    const restoreTo = targetOfPlan(plan);
    return await openMoment({ store, inventory, restoreTo, identities, cache, signal, onProgress });
  }

  /** Returns whether the backups from `revision` to the given state belong to several histories, which a replay could mix. */
  async hasDiverged(revision: number, { plan, inventory }: SourcePoint, signal: AbortSignal): Promise<boolean> {
    const { store, identities } = this.#options;
    const { deltas = [] } = inventory.timelines.find((one) => one.timeline === plan.timeline) ?? {};
    const span = { from: revision, to: plan.revision };
    return (await findDivergenceIn(store, deltas, span, { identities, signal })) !== undefined;
  }

  /** Returns the deltas from `revision` to `to`, in the timeline of the given state. Returns undefined if some deltas are missing. */
  deltasFrom(revision: number, to: number, { plan, inventory }: SourcePoint): DeltaEntry[] | undefined {
    const timeline = inventory.timelines.find((one) => one.timeline === plan.timeline);
    return chooseDeltas(timeline?.deltas ?? [], revision, to);
  }

  /**
   * Follows the deltas from `revision` until the first gap, and returns the revision reached. The result never exceeds the revision of the
   * given state.
   */
  deltasEnd(revision: number, { plan, inventory }: SourcePoint): number {
    const { deltas = [] } = inventory.timelines.find((one) => one.timeline === plan.timeline) ?? {};
    let end = revision;
    for (const { first, last } of deltas.toSorted((left, right) => left.first - right.first)) {
      if (first <= end + 1) end = Math.max(end, last);
    }
    return Math.min(end, plan.revision);
  }

  /**
   * Yields the revisions in order.
   * @throws EtcdOpsError MIRROR_ONTO_SOURCE when the source is the target itself.
   */
  async *replay(
    deltas: readonly DeltaEntry[],
    { from, to, mapping, target, signal }: ReplayOptions,
  ): AsyncGenerator<ReplayedRevisions, void, undefined> {
    const { store, identities } = this.#options;
    let reached = from;
    for await (const { entry, reader: delta } of fetchDeltas({ store, deltas, identities, signal })) {
      const reader = new RevisionReader(mapping, target);
      const ttls = new Map<bigint, number>();
      noteTtls(ttls, await delta.leases());
      const times = await delta.times();
      for await (const block of delta.rowBlocks({ fromRevision: reached + 1, toRevision: to, signal })) {
        const end = block.firstRowAbove(to);
        for (let row = block.firstRowAbove(reached); row < end;) {
          const observed = times.find(({ revision }) => revision >= block.main(row));
          const next = observed === undefined ? end : Math.min(end, block.firstRowAbove(observed.revision));
          yield { revisions: reader.add(block, row, next, observed?.observedMs ?? 0), ttls };
          row = next;
        }
      }
      yield { revisions: reader.end(), ttls };
      reached = Math.max(reached, Math.min(entry.last, to));
    }
    if (reached < to) {
      throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
        message: `The incremental backups (deltas) of the source end at revision ${reached}, but the mirror needs the changes up to revision ${to}`,
      });
    }
  }
}

async function keyAt(moment: Moment, key: Uint8Array, revision: number): Promise<KeyPast> {
  for await (const version of moment.versions(key)) {
    if (version.revision <= revision) return version.put === undefined ? 'absent' : version.revision;
  }
  const { compactRevision } = moment.facts;
  if (compactRevision <= 1) return 'never';
  return revision >= compactRevision ? 'absent' : 'unknown';
}
