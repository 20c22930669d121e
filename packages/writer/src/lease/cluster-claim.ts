import { clusterKey, clusterSpecs, fleetId, type ClusterSpec } from '@etcd-ops/bus';
import {
  describeError,
  isEtcdOpsError,
  responseTimeout,
  type ClockSkew,
  type ListedWriter,
  type RecordedMember,
  type WriterRecord,
} from '@etcd-ops/core';
import { RepositoryClaim, type Kinship, type WriterFacts } from './repository-claim.ts';
import { writerFacts } from './writer-facts.ts';
import type { Logger, ServiceContext } from '@etcd-ops/service-kit';

export interface ClusterClaimOptions {
  spec: ClusterSpec;
  context: Pick<ServiceContext, 'bus' | 'clock' | 'openStore'>;
  logger: Logger;
  content: RecordContent;
  /** Returns the interval between two renewals of the lease. */
  renewMs: () => number;
  /** Returns whether this process is the only watcher of its fleet, so that capture stops when the process exits. */
  isAlone: () => boolean;
}

/** The state of etcd at the start of a watch session. */
export interface ObservedCluster {
  clusterId: bigint;
  headRevision: number;
  /** Returns the names and addresses of the members, or undefined if the credentials do not permit that request. */
  members: () => Promise<RecordedMember[] | undefined>;
}

/** Supplies what the writer record says about the etcd cluster. The claim stores these fields with each renewal, and never reads them. */
export interface RecordContent {
  /** False until etcd has answered or an earlier record has been loaded. No record can be written before that. */
  readonly isKnown: boolean;
  /** Called when a session has connected to etcd. */
  noteConnected(seen: ObservedCluster): void;
  /** Called when a session has compared etcd with the backups, and has thereby found the timeline that it writes. */
  noteCompared(seen: ObservedCluster, history: { timeline: number; isNew: boolean }): { isNewTimeline: boolean };
  /** Called before each renewal, so that the content can continue from the stored record. */
  load(readStored: () => Promise<WriterRecord | undefined>): Promise<void>;
  /** Called before each write, so that the content can finish updates that need a request. */
  settle(): Promise<void>;
  fields(): Pick<Parameters<typeof writerFacts>[1], 'cluster' | 'seenAtMs'>;
}

/** A watch that continues from the last captured revision. */
interface Continuation {
  point: { timeline: number; revision: number };
  /** True if etcd has the same changes at that revision as the backups. */
  isCompared?: boolean;
}

/** A watch that starts from a new full snapshot. */
interface Beginning {
  cause: 'first' | 'fork' | 'gap';
  timeline: number;
}

/** The lease expires after this many renewal intervals. */
const MISSED_RENEWALS_MAX = 3;
/** The first renewal is made within the renewal interval divided by this number. */
const FIRST_RENEWAL_SHARE = 20;
const RETRIES_PER_RENEWAL = 3;
/** After a clean stop, a waiting daemon of another cluster does not take over for this long, which leaves time for an upgrade. */
const RESTART_MS_MAX = 120_000;
/** The store may be unreachable when the service stops. The lease then expires by itself. */
const END_TIMEOUT_MS = 3_000;

/**
 * Holds the lease on a repository on behalf of the watcher, and blocks capture while another writer that may back up a different etcd
 * cluster holds a lease. `RepositoryClaim` implements the protocol. This class decides when to acquire, renew and release the lease.
 *
 * Each watch session calls `poll`, then `enter`, and `admit` before it publishes its first change. `keep` renews the lease.
 */
export class ClusterClaim {
  readonly #options: ClusterClaimOptions;
  #claim: RepositoryClaim | undefined;
  #writer = '';
  /**
   * etcd's revision when another writer was first seen. If that writer stores later changes that this etcd has too, both back up the same
   * cluster. Earlier changes do not show that, because a clone has them too. After the history has diverged, the value is infinite until
   * the next session, because a restore may bring back those later changes.
   */
  #headAtConflict: number | undefined;
  #lost = new AbortController();
  #lastWrite: Promise<void> = Promise.resolve();
  #lastLoggedProblem = '';
  #failedRenewals = 0;
  #hasSteppedDown = false;
  #removal: Pick<WriterFacts, 'isRemoved' | 'isSuspended'> | undefined;

  constructor(options: ClusterClaimOptions) {
    this.#options = options;
  }

  /** Returns a signal for the next session. The signal is aborted when another writer has taken over. */
  watchLoss(): AbortSignal {
    if (this.#lost.signal.aborted) this.#lost = new AbortController();
    return this.#lost.signal;
  }

  get renewMs(): number {
    return this.#options.renewMs();
  }

  get clockSkew(): ClockSkew | undefined {
    return this.#claim?.clockSkew;
  }

  /** The last writer record that the store has accepted. */
  get stored(): WriterRecord | undefined {
    return this.#claim?.stored;
  }

  /** True while this installation may write to the repository. */
  get isHeld(): boolean {
    return this.#claim?.isHeld === true;
  }

  /** True if this writer has seen another active writer, or has stepped down, since it last held the lease. */
  get isOpposed(): boolean {
    return this.#headAtConflict !== undefined || this.#hasSteppedDown || this.#claim?.wasRefused === true;
  }

  /** Renews a held lease at once, to store new content. Never fails, because `keep` repeats the renewal and reports its failure. */
  async renewNow(signal: AbortSignal): Promise<void> {
    if (this.isHeld) await this.#renew(signal).catch(() => undefined);
  }

  /** Releases the lease to a daemon that can reach the cluster, until a session captures again. Never fails. */
  async stepDown(): Promise<void> {
    this.#hasSteppedDown = true;
    const claim = await this.#open().catch(() => undefined);
    await this.#serialize(async () => await claim?.end({ signal: responseTimeout(END_TIMEOUT_MS) })).catch(
      () => undefined,
    );
  }

  /** Checks for other writers when a session begins. `listed` has the writer records in the repository. */
  async poll(listed: readonly ListedWriter[], seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    const claim = await this.#open();
    this.#options.content.noteConnected(seen);
    if (claim.isHeld) return;
    const own = listed.find(({ writer }) => writer === this.#writer);
    const others = listed.some((one) => one !== own) ? await claim.others(signal) : [];
    if (this.#headAtConflict === Infinity) this.#headAtConflict = seen.headRevision;
    if (others.length > 0) {
      this.#headAtConflict ??= seen.headRevision;
    } else if (own !== undefined && !claim.wasRefused && !this.#hasSteppedDown) {
      // The existing lease is adopted without a request, because hundreds of clusters move at once when a watcher dies.
      claim.adopt(this.#ageMs(own, listed));
    }
  }

  /**
   * Acquires the lease before a session publishes anything. While another writer is active, a cluster without new revisions may be
   * watched without the lease, and `admit` decides when the first change arrives.
   * @throws EtcdOpsError REPOSITORY_IN_USE; STORE_..., CANCELLED.
   */
  async enter(next: Continuation | Beginning, seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    this.#hasSteppedDown = false;
    await ('point' in next ? this.#continueHistory(next, seen, signal) : this.#beginHistory(next, seen, signal));
  }

  /** @throws EtcdOpsError REPOSITORY_IN_USE while another writer is active that may back up another cluster. */
  async admit(signal: AbortSignal): Promise<void> {
    if (!this.isHeld) await this.#acquire('unproven', signal);
  }

  /**
   * Renews the lease until the signal is aborted, also while etcd is unreachable or the watch is down.
   * @param isOurs Returns whether this watcher, and not another one of its fleet, is responsible for the renewal.
   */
  async keep(signal: AbortSignal, isOurs: () => boolean = () => true): Promise<void> {
    const { context, renewMs, logger, content } = this.#options;
    // The first renewal comes early, because the record may still say that the writer has ended. Jitter spreads the renewals of a fleet.
    let soonMs = renewMs() / FIRST_RENEWAL_SHARE;
    for (let pauseMs = soonMs * Math.random(); !signal.aborted;) {
      await context.clock.sleep(pauseMs, signal).catch(() => undefined);
      if (signal.aborted) return;
      pauseMs = content.isKnown ? renewMs() : Math.min(soonMs, renewMs());
      soonMs *= 2;
      if (!isOurs()) continue;
      const failedBefore = this.#failedRenewals;
      try {
        await this.#renew(signal);
      } catch (error) {
        if (signal.aborted) return;
        if (isEtcdOpsError(error, 'REPOSITORY_IN_USE')) this.#lost.abort(error);
        else {
          this.#failedRenewals++;
          logger.debug({ reason: describeError(error) }, 'Could not renew the writer record');
        }
      }
      // A failed renewal is retried early, because a clone or a standby waits for only one interval after an outage of the store.
      if (this.#failedRenewals > failedBefore) pauseMs = Math.min(pauseMs, renewMs() / RETRIES_PER_RENEWAL);
    }
  }

  /** Ends this watcher's part. The lease is released only if `isLast` says that the whole fleet is shutting down. */
  async leave({ isLast }: { isLast: boolean }): Promise<void> {
    const claim = this.#claim;
    if (claim?.isHeld !== true) return;
    const { bus } = this.#options.context;
    // If NATS came back without its data, this fleet has a new id, and would wait for its own old lease to expire.
    const hasNewFleetId = !isLast && (await fleetId(bus).catch(() => this.#writer)) !== this.#writer;
    if (!isLast && !hasNewFleetId) return await this.#recordRemoval().catch(() => undefined);
    const graceMs = hasNewFleetId ? 0 : Math.min(2 * this.#options.renewMs(), RESTART_MS_MAX);
    const signal = responseTimeout(END_TIMEOUT_MS);
    await this.#serialize(() => claim.end({ graceMs, signal })).catch(() => undefined);
  }

  async #continueHistory(next: Continuation, seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    const { timeline, revision } = next.point;
    this.#options.content.noteCompared(seen, { timeline, isNew: false });
    if (this.isHeld) return;
    const conflict = this.#headAtConflict;
    if (conflict !== undefined && next.isCompared === true && revision > conflict) {
      await this.#acquire('same-cluster', signal);
    } else if (conflict === undefined || seen.headRevision > revision) {
      await this.admit(signal);
    }
  }

  async #beginHistory({ cause, timeline }: Beginning, seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    const { isNewTimeline } = this.#options.content.noteCompared(seen, { timeline, isNew: true });
    if (cause === 'fork' && this.#headAtConflict !== undefined) this.#headAtConflict = Infinity;
    const wasHeld = this.isHeld;
    await this.#acquire(cause === 'gap' ? 'unproven' : 'other-history', signal);
    if (wasHeld && isNewTimeline) await this.#claim?.renew(signal);
  }

  /**
   * Notes in the writer record that the user has removed the cluster. Otherwise only NATS would know that, and its data may be lost.
   * The lease is kept, because the last delta is still to be uploaded.
   */
  async #recordRemoval(): Promise<void> {
    const { context, spec } = this.#options;
    const specs = clusterSpecs(context.bus);
    const key = clusterKey(spec.name);
    if (!context.bus.connected || !(await specs.wasDeleted(key))) return;
    this.#removal = { isRemoved: true, ...((await specs.isSuspended(key)) && { isSuspended: true }) };
    await this.#renew(responseTimeout(END_TIMEOUT_MS));
  }

  async #acquire(kinship: Kinship, signal: AbortSignal): Promise<void> {
    const claim = await this.#open();
    await this.#serialize(() => claim.take(kinship, signal));
    this.#headAtConflict = undefined;
  }

  async #renew(signal: AbortSignal): Promise<void> {
    // While another writer is active, or after stepping down, only a session may acquire the lease.
    if (this.#headAtConflict !== undefined || this.#hasSteppedDown) return;
    const { content } = this.#options;
    const claim = await this.#open();
    await content.load(() => claim.own(signal));
    if (content.isKnown) await this.#serialize(() => claim.renew(signal));
  }

  /** Runs the writes of the record one after the other, so that an older state cannot overwrite a newer one. */
  async #serialize(write: () => Promise<void>): Promise<void> {
    const done = this.#lastWrite.then(() => this.#options.content.settle()).then(write);
    this.#lastWrite = done.catch(() => undefined);
    await done;
  }

  /** Returns the age of a record. The current time is the later of this host's clock and the newest time in the listing. */
  #ageMs(own: ListedWriter, listed: readonly ListedWriter[]): number {
    const nowMs = Math.max(this.#options.context.clock.now(), ...listed.map(({ modifiedAtMs }) => modifiedAtMs));
    return nowMs - own.modifiedAtMs;
  }

  /** Returns the claim under the fleet's current id. That id changes when NATS loses its data. */
  async #open(): Promise<RepositoryClaim> {
    const { spec, context, logger, renewMs, isAlone, content } = this.#options;
    const writer = await fleetId(context.bus);
    if (this.#claim !== undefined && writer === this.#writer) return this.#claim;
    await this.#claim?.end();
    this.#writer = writer;
    this.#claim = new RepositoryClaim({
      store: await context.openStore(spec.store),
      facts: () => {
        const { cluster, seenAtMs } = content.fields();
        const own = { writer: this.#writer, isAlone: isAlone() };
        return writerFacts(spec, { ...own, seenAtMs, cluster: { ...cluster, ...this.#removal } });
      },
      ttlMs: () => MISSED_RENEWALS_MAX * renewMs(),
      clock: context.clock,
      onProblem: (reason) => {
        this.#failedRenewals++;
        // The request id is removed, because it would make each repetition of a failure look new.
        const problem = reason.replace(/, request \S+/, '');
        if (problem !== this.#lastLoggedProblem) logger.warn({ reason }, 'Could not store the writer record');
        this.#lastLoggedProblem = problem;
      },
    });
    return this.#claim;
  }
}
