import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { findMajorityElsewhere, tryReadRecordedCluster } from '@etcd-ops/health/members';
import { clusterKey, clusterSpecs, fleetId, type ClusterSpec } from '@etcd-ops/bus';
import {
  authDiffers,
  describeError,
  isEtcdOpsError,
  membershipFields,
  monotonicMs,
  nextMembership,
  recordedCluster,
  RepositoryClaim,
  responseTimeout,
  type AuthState,
  type Kinship,
  type ListedWriter,
  type RecordedCluster,
  type RecordedMember,
  type SeenRevision,
  type WriterFacts,
  type ClockSkew,
} from '@etcd-ops/core';
import { writerFacts, type Logger, type ServiceContext } from '@etcd-ops/service-kit';
import { SeenHead } from './seen-head.ts';

export interface ClusterClaimOptions {
  spec: ClusterSpec;
  context: Pick<ServiceContext, 'bus' | 'clock' | 'openStore'>;
  logger: Logger;
  /** How often the record is renewed. */
  renewMs: () => number;
  /** Whether this process is the only watcher of its fleet: then nothing captures when it is gone. */
  isAlone: () => boolean;
}

/** Facts about the cluster that a session is connected to. */
export interface ObservedCluster {
  clusterId: bigint;
  headRevision: number;
  /** Names and addresses of the members; undefined if the credentials do not permit the request. */
  members: () => Promise<RecordedMember[] | undefined>;
}

/** A watch that continues from L, the last captured revision. */
interface Continuation {
  point: { timeline: number; revision: number };
  /** Whether the cluster holds the rows that were recorded for L. */
  isCompared?: boolean;
}

interface Beginning {
  cause: 'first' | 'fork' | 'gap';
  timeline: number;
}

type ClusterFacts = Pick<WriterFacts, 'clusterId' | 'timeline' | 'auth'>;

/** Renewals that may fail before others take the writer for dead. */
const MISSED_RENEWALS_MAX = 3;
/** The first renewal comes within the renewal interval divided by this number. Renewals out of turn keep that distance. */
const FIRST_RENEWAL_SHARE = 20;
const RETRIES_PER_RENEWAL = 3;
/** After a clean stop, a waiting daemon of another cluster does not take over for this long, which leaves time for an upgrade. */
const RESTART_MS_MAX = 120_000;
/** The store may be unavailable when the service stops; the record then expires. */
const END_TIMEOUT_MS = 3_000;

/**
 * Maintains the writer record, which shows others that this fleet writes to the cluster's repository. Blocks the capture while another
 * writer is active there that may back up a different cluster. `RepositoryClaim` has the protocol.
 *
 * The record works like a lease in the object store, and to hold it is to have the claim. Each watch session calls `poll`, then `enter`,
 * and `admit` before it first publishes. `keep` renews the record, which also carries the member list and the auth revision.
 */
export class ClusterClaim {
  readonly #options: ClusterClaimOptions;
  #claim: RepositoryClaim | undefined;
  #writer = '';
  #cluster: ClusterFacts | undefined;
  readonly #head: SeenHead;
  /** No renewal comes out of turn before this monotonic time. */
  #earlyRenewalMs = -Infinity;
  /**
   * The cluster's revision when another writer was first seen. If that writer has stored later rows that this cluster has too,
   * both back up the same cluster. Earlier rows prove nothing, because a clone shares them.
   * After a fork it is infinite until the next session, because a restore may bring those later rows.
   */
  #headAtConflict: number | undefined;
  #lost = new AbortController();
  #lastWrite: Promise<void> = Promise.resolve();
  #lastLoggedProblem = '';
  /** Counts the renewals that the store has failed. */
  #failures = 0;
  /** Whether the record of a process before this one was read. */
  #hasReadOwnRecord = false;
  #recorded: RecordedCluster | undefined;
  /** The member list of the last session, until it is compared with the recorded one. That waits, because it needs the store. */
  #listed: { clusterId: bigint; members: ReturnType<ObservedCluster['members']>; isNewHistory: boolean } | undefined;
  #hasEntered = false;
  #hasSteppedDown = false;
  #removal: Pick<WriterFacts, 'isRemoved' | 'isSuspended'> | undefined;

  constructor(options: ClusterClaimOptions) {
    this.#options = options;
    this.#head = new SeenHead(options.context.clock, options.spec.snapshots.deltaPeriodMs);
  }

  /** Returns a signal for the next session; it is aborted when another writer has taken over. */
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

  /** Whether this fleet may write to the repository now. */
  get isHeld(): boolean {
    return this.#claim?.isHeld === true;
  }

  /** Whether another writer was found at work since this one last held the claim, or was left the repository. */
  get isOpposed(): boolean {
    return this.#headAtConflict !== undefined || this.#hasSteppedDown || this.#claim?.wasRefused === true;
  }

  /** Records the revision that etcd has just reported. */
  noteSeen(headRevision: number): void {
    this.#head.note(headRevision);
  }

  /** Records how far the watch has got, which is often further than etcd's last answer to a query. */
  noteCaptured({ timeline, revision }: Continuation['point']): void {
    const isOfRecord = timeline === (this.#cluster?.timeline ?? timeline);
    if (isOfRecord && revision > (this.seen?.revision ?? 0)) this.#head.note(revision);
  }

  get seen(): SeenRevision | undefined {
    return this.#head.last;
  }

  /** Stores a new revision of etcd out of turn while the capture stands still, because this host may be lost next. Never fails. */
  async noteStalled(signal: AbortSignal): Promise<void> {
    const { context, renewMs } = this.#options;
    const due = this.#head.noteStalled();
    const isRecorded = (due?.revision ?? 0) <= (this.#claim?.stored?.due?.revision ?? 0);
    if (isRecorded || !this.isHeld || monotonicMs(context.clock) < this.#earlyRenewalMs) return;
    this.#earlyRenewalMs = Infinity;
    // `keep` repeats the renewal, and reports its failure.
    await this.#renew(signal).catch(() => undefined);
    this.#earlyRenewalMs = monotonicMs(context.clock) + renewMs() / FIRST_RENEWAL_SHARE;
  }

  /**
   * Keeps the state of users and roles in the record, so that a restore can warn of a change that no full has. Never fails.
   * `isUrgent`: a new state is stored at once, instead of with the next renewal.
   */
  async noteAuth(state: AuthState, { isUrgent, signal }: { isUrgent: boolean; signal: AbortSignal }): Promise<void> {
    const { authRevision, authEnabled } = state;
    const known = this.#cluster?.auth;
    if (this.#cluster === undefined || !hasAuthChanged(state, known)) return;
    const since = new Date(this.#options.context.clock.now()).toISOString();
    const auth = {
      ...(authRevision === undefined ? {} : { authRevision }),
      ...(authEnabled === undefined ? {} : { authEnabled }),
      since,
    };
    this.#cluster = { ...this.#cluster, auth };
    // `keep` repeats the renewal, and reports its failure.
    if (isUrgent && this.isHeld) await this.#renew(signal).catch(() => undefined);
  }

  /** The members that are known without a request to the store. */
  get lastRecorded(): RecordedCluster | undefined {
    return this.#recorded;
  }

  /** Returns the members as this process saw them last, or else as the repository has them. Never fails. */
  async recorded(): Promise<RecordedCluster | undefined> {
    if (this.#recorded !== undefined) return this.#recorded;
    const { context, spec } = this.#options;
    const store = await context.openStore(spec.store).catch(() => undefined);
    const stored = store && (await tryReadRecordedCluster(store, spec.name));
    return (this.#recorded ??= stored);
  }

  /** Records the list of a member that has a quorum. A change is stored at once, and `keep` repeats a write that fails. */
  async noteMembers(clusterId: bigint, list: readonly RecordedMember[], signal: AbortSignal): Promise<void> {
    if (this.#cluster?.clusterId !== clusterId.toString(16) || !this.#hasEntered) return;
    const before = this.#recorded?.members;
    this.#setMembers(clusterId, list);
    if (this.isHeld && !isDeepStrictEqual(before, this.#recorded?.members)) {
      await this.#renew(signal).catch(() => undefined);
    }
  }

  /** Leaves the repository to a daemon that reaches the cluster, until a session captures again. Never fails. */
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
    this.noteSeen(seen.headRevision);
    this.#cluster ??= { timeline: 1, clusterId: seen.clusterId.toString(16) };
    if (claim.isHeld) return;
    const own = listed.find(({ writer }) => writer === this.#writer);
    const others = listed.some((one) => one !== own) ? await claim.others(signal) : [];
    if (this.#headAtConflict === Infinity) this.#headAtConflict = seen.headRevision;
    if (others.length > 0) this.#headAtConflict ??= seen.headRevision;
    // The own record is adopted without a request, because hundreds of clusters move at once when a watcher dies.
    else if (own !== undefined && !claim.wasRefused && !this.#hasSteppedDown) claim.adopt(this.#ageOf(own, listed));
  }

  /**
   * Acquires the claim before a session publishes anything. Beside another writer, a cluster without new revisions may be watched
   * without the claim, and `admit` decides when the first change arrives.
   * @throws EtcdOpsError REPOSITORY_IN_USE; STORE_..., CANCELLED.
   */
  async enter(next: Continuation | Beginning, seen: ObservedCluster, signal: AbortSignal): Promise<void> {
    const { headRevision } = seen;
    const clusterId = seen.clusterId.toString(16);
    if (clusterId !== this.#cluster?.clusterId) this.#cluster = { timeline: 1, clusterId };
    this.#listed = { clusterId: seen.clusterId, members: seen.members(), isNewHistory: !('point' in next) };
    this.#hasEntered = true;
    this.#hasSteppedDown = false;
    if ('point' in next) {
      const { timeline, revision } = next.point;
      this.#head.noteCompared({ isNewTimeline: this.#setTimeline(timeline) });
      if (this.#claim?.isHeld === true) return;
      const first = this.#headAtConflict;
      if (first !== undefined && next.isCompared === true && revision > first) {
        return await this.#acquire('same-cluster', signal);
      }
      if (first === undefined || headRevision > revision) await this.admit(signal);
      return;
    }
    if (next.cause === 'fork' && this.#headAtConflict !== undefined) this.#headAtConflict = Infinity;
    const wasHeld = this.#claim?.isHeld === true;
    const isNewTimeline = this.#setTimeline(next.timeline);
    this.#head.noteCompared({ isNewTimeline });
    await this.#acquire(next.cause === 'gap' ? 'unproven' : 'other-history', signal);
    if (wasHeld && isNewTimeline) await this.#claim?.renew(signal);
  }

  /** @throws EtcdOpsError REPOSITORY_IN_USE while another writer is at work that may back up another cluster. */
  async admit(signal: AbortSignal): Promise<void> {
    if (this.#claim?.isHeld !== true) await this.#acquire('unproven', signal);
  }

  /** Renews the record until the signal is aborted, also while etcd or the watch is away. `isOurs`: whether this process is to do it. */
  async keep(signal: AbortSignal, isOurs: () => boolean = () => true): Promise<void> {
    const { context, renewMs, logger } = this.#options;
    // The first renewal comes early, as the record may still say that the writer has ended. Jitter spreads those of a fleet.
    let soonMs = renewMs() / FIRST_RENEWAL_SHARE;
    for (let pauseMs = soonMs * Math.random(); !signal.aborted;) {
      await context.clock.sleep(pauseMs, signal).catch(() => undefined);
      if (signal.aborted) return;
      // Nothing can be written before a session or the first full has reached the cluster.
      pauseMs = this.#cluster === undefined ? Math.min(soonMs, renewMs()) : renewMs();
      soonMs *= 2;
      if (!isOurs()) continue;
      const failures = this.#failures;
      try {
        await this.#renew(signal);
      } catch (error) {
        if (signal.aborted) return;
        if (isEtcdOpsError(error, 'REPOSITORY_IN_USE')) this.#lost.abort(error);
        else {
          this.#failures++;
          logger.debug({ reason: describeError(error) }, 'Could not renew the writer record');
        }
      }
      // After an outage, a clone or a standby waits for just one renewal.
      if (this.#failures > failures) pauseMs = Math.min(pauseMs, renewMs() / RETRIES_PER_RENEWAL);
    }
  }

  /** Releases the claim. `isLast` means that the whole fleet is shutting down, so that another writer may take over. */
  async leave({ isLast }: { isLast: boolean }): Promise<void> {
    const claim = this.#claim;
    if (claim?.isHeld !== true) return;
    const { bus } = this.#options.context;
    // NATS came back without its data: this fleet has another id now, and would wait for its own old record.
    const hasNewFleetId = !isLast && (await fleetId(bus).catch(() => this.#writer)) !== this.#writer;
    if (!isLast && !hasNewFleetId) return await this.#recordRemoval().catch(() => undefined);
    const graceMs = hasNewFleetId ? 0 : Math.min(2 * this.#options.renewMs(), RESTART_MS_MAX);
    const signal = responseTimeout(END_TIMEOUT_MS);
    await this.#serialize(() => claim.end({ graceMs, signal })).catch(() => undefined);
  }

  /** Only NATS knows that a cluster was removed on purpose, and it may be lost. The claim stays for the last delta. */
  async #recordRemoval(): Promise<void> {
    const { context, spec } = this.#options;
    const specs = clusterSpecs(context.bus);
    const key = clusterKey(spec.name);
    if (!context.bus.connected || !(await specs.wasDeleted(key))) return;
    this.#removal = { isRemoved: true, ...((await specs.isSuspended(key)) && { isSuspended: true }) };
    await this.#renew(responseTimeout(END_TIMEOUT_MS));
  }

  /** Takes the claim. `kinship` says whether this etcd is proven to be the one in the backups, has another history, or neither is known. */
  async #acquire(kinship: Kinship, signal: AbortSignal): Promise<void> {
    const claim = await this.#open();
    await this.#serialize(() => claim.take(kinship, signal));
    this.#headAtConflict = undefined;
  }

  async #renew(signal: AbortSignal): Promise<void> {
    // While another writer is active, or after stepping down, only a session may acquire the claim.
    if (this.#headAtConflict !== undefined || this.#hasSteppedDown) return;
    const claim = await this.#open();
    // Without deltas, the uploader records the members with each full.
    if (this.#options.spec.snapshots.deltaPeriodMs === 0) await this.#reread(claim, signal);
    else if (!this.#hasReadOwnRecord) await this.#readOwnRecord(claim, signal);
    if (this.#cluster !== undefined) await this.#serialize(() => claim.renew(signal));
  }

  /** Continues the record of the process before this one. One that has ended stays as it is until etcd answers. */
  async #readOwnRecord(claim: RepositoryClaim, signal: AbortSignal): Promise<void> {
    const own = await claim.own(signal);
    if (own === undefined || own.state === 'claims') return;
    const isOwn = own.renewal === undefined || own.host === hostname();
    this.#head.inherit(own, isOwn);
    if (own.state === 'ended' && (this.seen === undefined || !isOwn)) return;
    const { clusterId, timeline, auth } = own;
    this.#cluster = { clusterId, timeline, ...(auth && own.state === 'writes' && { auth }), ...this.#cluster };
    this.#hasReadOwnRecord = true;
  }

  async #reread(claim: RepositoryClaim, signal: AbortSignal): Promise<void> {
    const record = await claim.own(signal);
    if (record?.state !== 'writes') return;
    this.#cluster = { clusterId: record.clusterId, timeline: record.timeline };
    this.#recorded = recordedCluster([{ record }]);
  }

  #setMembers(clusterId: bigint, list: readonly RecordedMember[]): void {
    const { endpoints } = this.#options.spec;
    const timeline = this.#cluster?.timeline ?? 1;
    this.#listed = undefined;
    this.#recorded = {
      clusterId,
      timeline,
      endpoints,
      localEndpoints: endpoints,
      ...nextMembership(this.#recorded, list),
    };
  }

  /**
   * Updates the recorded member list. A member that was started with `--force-new-cluster` continues the history, but its list must not
   * replace a majority that still runs.
   */
  async #reconcileMembers(): Promise<void> {
    const listed = this.#listed;
    if (listed === undefined && this.#hasReadOwnRecord && this.#hasEntered) return;
    const [before, list] = await Promise.all([this.recorded(), listed?.members]);
    if (listed === undefined || list === undefined) return;
    const { endpoints } = this.#options.spec;
    const isPartitioned =
      !listed.isNewHistory &&
      before !== undefined &&
      (await findMajorityElsewhere(before, list, { endpoints })).length > 0;
    if (!isPartitioned && this.#listed === listed) this.#setMembers(listed.clusterId, list);
  }

  /** Until a session has compared the cluster with the backups, the record repeats what the repository knew. */
  #clusterFacts(): Parameters<typeof writerFacts>[1]['cluster'] {
    const own = this.#cluster ?? { clusterId: '0', timeline: 1 };
    const recorded = this.#recorded;
    if (recorded === undefined) return own;
    const clusterId = recorded.clusterId.toString(16);
    const isOutdated = this.#hasEntered || own.timeline > recorded.timeline;
    const cluster = isOutdated ? own : { ...own, clusterId, timeline: recorded.timeline };
    return cluster.clusterId === clusterId ? { ...cluster, ...membershipFields(recorded) } : cluster;
  }

  /** Sets the timeline, and returns whether it has changed. */
  #setTimeline(timeline: number): boolean {
    const isNew = this.#cluster !== undefined && this.#cluster.timeline !== timeline;
    if (isNew) this.#cluster = { ...this.#cluster!, timeline };
    return isNew;
  }

  /** Serializes the writes of the record, so that an older state cannot overwrite a newer one. */
  async #serialize(work: () => Promise<void>): Promise<void> {
    const done = this.#lastWrite.then(() => this.#reconcileMembers()).then(work);
    this.#lastWrite = done.catch(() => undefined);
    await done;
  }

  /** Age of one of our own records, by the later of this host's clock and the store's times. */
  #ageOf(own: ListedWriter, listed: readonly ListedWriter[]): number {
    const nowMs = Math.max(this.#options.context.clock.now(), ...listed.map(({ modifiedAtMs }) => modifiedAtMs));
    return nowMs - own.modifiedAtMs;
  }

  async #open(): Promise<RepositoryClaim> {
    const { spec, context, logger, renewMs, isAlone } = this.#options;
    const writer = await fleetId(context.bus);
    if (this.#claim !== undefined && writer === this.#writer) return this.#claim;
    await this.#claim?.end();
    this.#writer = writer;
    this.#claim = new RepositoryClaim({
      store: await context.openStore(spec.store),
      facts: () => {
        const known = this.#clusterFacts();
        const { seenAtMs, ...head } = this.#head.fields(known.timeline);
        const cluster = { ...known, ...head, ...this.#removal };
        return writerFacts(spec, { writer: this.#writer, isAlone: isAlone(), seenAtMs, cluster });
      },
      ttlMs: () => MISSED_RENEWALS_MAX * renewMs(),
      clock: context.clock,
      onProblem: (reason) => {
        this.#failures++;
        // A store names each request anew.
        const problem = reason.replace(/, request \S+/, '');
        if (problem !== this.#lastLoggedProblem) logger.warn({ reason }, 'Could not store the writer record');
        this.#lastLoggedProblem = problem;
      },
    });
    return this.#claim;
  }
}

function hasAuthChanged(state: AuthState, known: AuthState | undefined): boolean {
  if (known === undefined || authDiffers(known, state)) return true;
  return known.authRevision === undefined && state.authRevision !== undefined;
}
