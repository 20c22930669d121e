import { clusterKey, clusterSpecs, fleetId, type ClusterSpec, type LeaseRefusal } from '@etcd-ops/bus';
import {
  backoffMs,
  describeError,
  isEtcdOpsError,
  isKeyOfWriter,
  responseTimeout,
  type ClockSkew,
  type ListedWriter,
  type RecordedMember,
  type WriterRecord,
} from '@etcd-ops/core';
import { RepositoryLease, type Kinship, type WriterFacts } from './repository-lease.ts';
import { writerFacts } from './writer-facts.ts';
import type { Logger, ServiceContext } from '@etcd-ops/service-kit';

export interface RepositoryLeaseKeeperOptions {
  spec: ClusterSpec;
  context: Pick<ServiceContext, 'bus' | 'clock' | 'openStore'>;
  logger: Logger;
  content: RecordContent;
  renewMs: () => number;
  /** Returns whether this process is the only watcher of its fleet, so that capture stops when the process exits. */
  isAlone: () => boolean;
}

/**
 * The state of etcd at the start of a watch session. A session is one run of the watcher's capture, from connecting to etcd until the watch
 * ends.
 */
export interface ObservedCluster {
  clusterId: bigint;
  headRevision: number;
  /** Returns the names and addresses of the members, or undefined if the credentials do not permit that request. */
  members: () => Promise<RecordedMember[] | undefined>;
}

/**
 * Supplies the fields that describe the etcd cluster in the writer record.
 * `RepositoryLeaseKeeper` stores these fields with each renewal of the lease, and never reads them.
 */
export interface RecordContent {
  /** False until etcd has answered or an earlier writer record has been loaded. While it is false, no writer record can be written. */
  readonly isKnown: boolean;
  /** Called each time the watcher has connected to etcd. */
  noteConnected(seen: ObservedCluster): void;
  /** Called when the watcher has compared etcd with the backups, and so knows which timeline it continues. */
  noteCompared(seen: ObservedCluster, history: { timeline: number; isNew: boolean }): { isNewTimeline: boolean };
  /** Called before each renewal, so that the fields can be initialised from the writer record in the store. */
  load(readStored: () => Promise<WriterRecord | undefined>): Promise<void>;
  /** Called before each write of the writer record. It waits for any network requests that are still updating the fields. */
  settle(): Promise<void>;
  fields(): Pick<Parameters<typeof writerFacts>[1], 'cluster' | 'seenAtMs'>;
}

/** A watch that continues from the last captured revision. */
interface Continuation {
  point: { timeline: number; revision: number };
  /** True if etcd has the same changes at the last captured revision as the backups. */
  isCompared?: boolean;
}

/** A watch that starts from a new full snapshot. */
interface Beginning {
  cause: 'first' | 'fork' | 'gap';
  timeline: number;
}

/** The lease expires after this many renewal intervals. */
const MISSED_RENEWALS_MAX = 3;
/** The first renewal of the lease is delayed by at most the renewal interval divided by this number. */
const FIRST_RENEWAL_DIVISOR = 20;
const RETRIES_PER_RENEWAL = 3;
/**
 * The maximum grace period after a clean stop. During this period, a daemon that backs up a different etcd cluster does not take over the
 * repository. That leaves time to upgrade the stopped daemon.
 */
const RESTART_MS_MAX = 120_000;
/** The timeout for releasing the lease. If the store is unreachable when the service stops, the lease expires by itself. */
const END_TIMEOUT_MS = 3_000;

/**
 * Holds the lease on a repository on behalf of the watcher, and blocks capture while another writer holds a lease, unless that writer is
 * known to back up the same etcd cluster. `RepositoryLease` implements the protocol. This class decides when to acquire, renew and release
 * the lease.
 *
 * Each watch session calls `poll` and then `enter`. It calls `admit` before it publishes its first change. `keep` renews the lease.
 */
export class RepositoryLeaseKeeper {
  readonly #options: RepositoryLeaseKeeperOptions;
  #lease: RepositoryLease | undefined;
  #writer = '';
  /**
   * The revision of the local etcd when a competing daemon or fleet was first seen. If the competitor uploads changes after this revision,
   * and the local etcd has the same changes, both back up the same cluster. Changes up to this revision prove nothing, because a clone has
   * them too.
   *
   * Once the histories have diverged, the value is Infinity until the watcher reconnects, so that no change counts as proof. A restore
   * could otherwise fake that proof, by copying the competitor's changes into the local etcd.
   */
  #headAtConflict: number | undefined;
  #lost = new AbortController();
  #lastWrite: Promise<void> = Promise.resolve();
  #lastLoggedProblem = '';
  /** Counts failed renewals, including those that the lease reports through `onProblem` instead of throwing. */
  #failedRenewals = 0;
  #hasSteppedDown = false;
  /** Set once the user has removed the cluster. These fields are then added to the writer record. */
  #removal: Pick<WriterFacts, 'isRemoved' | 'isSuspended'> | undefined;
  #stop: Pick<WriterFacts, 'stoppedAt'> | undefined;

  constructor(options: RepositoryLeaseKeeperOptions) {
    this.#options = options;
  }

  /**
   * Returns an abort signal for the watcher's next connection to etcd. It is aborted when another daemon or fleet has taken over the
   * repository.
   */
  watchLoss(): AbortSignal {
    if (this.#lost.signal.aborted) this.#lost = new AbortController();
    return this.#lost.signal;
  }

  get renewMs(): number {
    return this.#options.renewMs();
  }

  get clockSkew(): ClockSkew | undefined {
    return this.#lease?.clockSkew;
  }

  get refusal(): LeaseRefusal | undefined {
    return this.#lease?.refusal;
  }

  /** This installation's most recent writer record that the store has accepted. */
  get stored(): WriterRecord | undefined {
    return this.#lease?.stored;
  }

  /** True while this installation may write to the repository. */
  get isHeld(): boolean {
    return this.#lease?.isHeld === true;
  }

  /** True if another daemon or fleet was seen to be active, or if the lease was given up with `stepDown`. Acquiring the lease resets it. */
  get isOpposed(): boolean {
    return this.#headAtConflict !== undefined || this.#hasSteppedDown || this.#lease?.wasRefused === true;
  }

  /**
   * Renews the lease immediately if it is held, so that new fields are stored in the writer record. Errors are ignored here, because `keep`
   * repeats the renewal and reports its failure.
   */
  async renewNow(signal: AbortSignal): Promise<void> {
    if (this.isHeld) await this.#renew(signal).catch(() => undefined);
  }

  /**
   * Releases the lease, so that a daemon that can reach the cluster can take over. The lease is not acquired again until the watcher
   * resumes capturing changes. This method never fails.
   */
  async stepDown(): Promise<void> {
    this.#hasSteppedDown = true;
    const lease = await this.#openLease().catch(() => undefined);
    await this.#serialize(async () => await lease?.end({ signal: responseTimeout(END_TIMEOUT_MS) })).catch(
      () => undefined,
    );
  }

  /** Checks for other active daemons or fleets when the watcher connects to etcd. `listed` has their writer records in the repository. */
  async poll(listed: readonly ListedWriter[], seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    const lease = await this.#openLease();
    this.#options.content.noteConnected(seen);
    if (lease.isHeld) return;
    const ownEntry = listed.find(({ key }) => isKeyOfWriter(key, this.#writer));
    const others = listed.some((entry) => entry !== ownEntry) ? await lease.others(signal) : [];
    // The watcher has reconnected since the divergence, so changes from here on count as proof again.
    if (this.#headAtConflict === Infinity) this.#headAtConflict = seen.headRevision;
    if (others.length > 0) {
      this.#headAtConflict ??= seen.headRevision;
    } else if (ownEntry !== undefined && !lease.wasRefused && !this.#hasSteppedDown) {
      // Continue this fleet's existing lease without a request to the store. When a watcher dies, hundreds of clusters move to other
      // watchers at once, and each would need a request.
      lease.adopt(this.#ageMs(ownEntry, listed));
    }
  }

  /**
   * Acquires the repository's lease before the watcher publishes any change. There is one exception: while another daemon or fleet is
   * active, the watcher may watch an idle cluster without holding the lease. `admit` then tries to acquire the lease when the first change
   * arrives.
   * @throws EtcdOpsError REPOSITORY_IN_USE; STORE_..., CANCELLED.
   */
  async enter(next: Continuation | Beginning, seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    this.#hasSteppedDown = false;
    await ('point' in next ? this.#continueHistory(next, seen, signal) : this.#beginHistory(next, seen, signal));
  }

  /**
   * Acquires the lease, unless it is already held.
   * @throws EtcdOpsError REPOSITORY_IN_USE while another writer is active and may be backing up a different cluster.
   */
  async admit(signal: AbortSignal): Promise<void> {
    if (!this.isHeld) await this.#acquire('unproven', signal);
  }

  /**
   * Renews the lease until the signal is aborted, also while etcd is unreachable or the watch is down.
   * @param isOurs Returns whether this watcher, and not another one of its fleet, is responsible for the renewal.
   */
  async keep(signal: AbortSignal, isOurs: () => boolean = () => true): Promise<void> {
    const { context, renewMs, logger, content } = this.#options;
    // Make the first renewal early, because the writer record in the store may still say that this installation has stopped. A random delay
    // keeps the clusters of a fleet from renewing at the same time.
    const firstMs = renewMs() / FIRST_RENEWAL_DIVISOR;
    for (let attempt = 1, pauseMs = firstMs * Math.random(); !signal.aborted; attempt++) {
      await context.clock.sleep(pauseMs, signal).catch(() => undefined);
      if (signal.aborted) return;
      // Until the record's content is known, no renewal is possible, so it is tried again sooner.
      pauseMs = content.isKnown ? renewMs() : backoffMs(attempt, { firstMs, maxMs: renewMs() });
      if (!isOurs()) continue;
      const failedBefore = this.#failedRenewals;
      try {
        await this.#renew(signal);
      } catch (error) {
        if (signal.aborted) return;
        if (isEtcdOpsError(error, 'REPOSITORY_IN_USE')) this.#lost.abort(error);
        else {
          this.#failedRenewals++;
          logger.debug('writer-record-late', { reason: describeError(error) });
        }
      }
      // Retry a failed renewal early. After an outage of the store, a clone or a standby waits for only one renewal interval before it
      // takes over.
      if (this.#failedRenewals > failedBefore) pauseMs = Math.min(pauseMs, renewMs() / RETRIES_PER_RENEWAL);
    }
  }

  /**
   * Called when this watcher stops handling the cluster. The lease belongs to the whole fleet, so it is released only if `isLast` says that
   * the fleet is shutting down. `stoppedAt` is set if the capture ends for good while etcd still responds.
   */
  async leave({ isLast, stoppedAt }: { isLast: boolean; stoppedAt?: string | undefined }): Promise<void> {
    this.#stop = stoppedAt === undefined ? undefined : { stoppedAt };
    const lease = this.#lease;
    if (lease?.isHeld !== true) return;
    const { bus } = this.#options.context;
    // Also release the lease if NATS has restarted without its data. The fleet then gets a new id, and would otherwise have to wait until
    // the lease under its old id expires.
    const hasNewFleetId = !isLast && (await fleetId(bus).catch(() => this.#writer)) !== this.#writer;
    // The cluster has moved to another watcher or was removed, so the lease stays.
    if (!isLast && !hasNewFleetId) return await this.#recordRemoval().catch(() => undefined);
    const graceMs = hasNewFleetId ? 0 : Math.min(2 * this.#options.renewMs(), RESTART_MS_MAX);
    const signal = responseTimeout(END_TIMEOUT_MS);
    await this.#serialize(() => lease.end({ graceMs, signal })).catch(() => undefined);
  }

  async #continueHistory(next: Continuation, seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    const { timeline, revision } = next.point;
    this.#options.content.noteCompared(seen, { timeline, isNew: false });
    if (this.isHeld) return;
    const headAtConflict = this.#headAtConflict;
    // If the local etcd has changes that the competitor captured after the conflict began, both back up the same cluster. Otherwise the
    // lease is needed now, unless there is a conflict and etcd has no new changes to capture.
    if (headAtConflict !== undefined && next.isCompared === true && revision > headAtConflict) {
      await this.#acquire('same-cluster', signal);
    } else if (headAtConflict === undefined || seen.headRevision > revision) {
      await this.admit(signal);
    }
  }

  async #beginHistory({ cause, timeline }: Beginning, seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    const { isNewTimeline } = this.#options.content.noteCompared(seen, { timeline, isNew: true });
    if (cause === 'fork' && this.#headAtConflict !== undefined) this.#headAtConflict = Infinity;
    const wasHeld = this.isHeld;
    await this.#acquire(cause === 'gap' ? 'unproven' : 'other-history', signal);
    // Acquiring a lease that is already held writes nothing, so the new timeline is recorded with a renewal.
    if (wasHeld && isNewTimeline) await this.#lease?.renew(signal);
  }

  /**
   * Notes in the writer record that the user has removed the cluster. Otherwise the removal would be recorded only in NATS, which may lose
   * its data. The lease is kept, because the last delta still has to be uploaded.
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
    const lease = await this.#openLease();
    await this.#serialize(() => lease.take(kinship, signal));
    this.#headAtConflict = undefined;
  }

  async #renew(signal: AbortSignal): Promise<void> {
    // While another writer is active, or after `stepDown`, a renewal must not acquire the lease. In those cases, the lease is acquired only
    // when the watcher is about to capture changes.
    if (this.#headAtConflict !== undefined || this.#hasSteppedDown) return;
    const { content } = this.#options;
    const lease = await this.#openLease();
    await content.load(() => lease.own(signal));
    if (content.isKnown) await this.#serialize(() => lease.renew(signal));
  }

  /** Runs the uploads of the writer record one after the other, so that an older state cannot overwrite a newer one. */
  async #serialize(write: () => Promise<void>): Promise<void> {
    const done = this.#lastWrite.then(() => this.#options.content.settle()).then(write);
    this.#lastWrite = done.catch(() => undefined);
    await done;
  }

  /** Returns the age of a record. The current time is the later of this host's clock and the newest time in the listing. */
  #ageMs(ownEntry: ListedWriter, listed: readonly ListedWriter[]): number {
    const nowMs = Math.max(this.#options.context.clock.now(), ...listed.map(({ modifiedAtMs }) => modifiedAtMs));
    return nowMs - ownEntry.modifiedAtMs;
  }

  /** Returns the lease for the fleet's current id. That id changes when NATS loses its data. */
  async #openLease(): Promise<RepositoryLease> {
    const { spec, context, logger, renewMs, isAlone, content } = this.#options;
    const writer = await fleetId(context.bus);
    if (this.#lease !== undefined && writer === this.#writer) return this.#lease;
    await this.#lease?.end();
    this.#writer = writer;
    this.#lease = new RepositoryLease({
      store: await context.openStore(spec.store),
      facts: () => {
        const { cluster, seenAtMs } = content.fields();
        const installation = { writer: this.#writer, isAlone: isAlone() };
        return writerFacts(spec, {
          ...installation,
          seenAtMs,
          cluster: { ...cluster, ...this.#removal, ...this.#stop },
        });
      },
      ttlMs: () => MISSED_RENEWALS_MAX * renewMs(),
      clock: context.clock,
      onProblem: (error) => {
        this.#failedRenewals++;
        const reason = describeError(error);
        // Remove the request id from the reason. The id differs for each request, so every repetition of a failure would be logged as a new
        // failure.
        const problem = reason.replace(/, request \S+/, '');
        if (problem !== this.#lastLoggedProblem) logger.warn('writer-record-refused', { reason });
        this.#lastLoggedProblem = problem;
      },
    });
    return this.#lease;
  }
}
