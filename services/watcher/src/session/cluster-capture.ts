import { failureOf, onThisMachine, type CaptureFacts, type ClusterSpec, type EtcdFacts } from '@etcd-ops/bus';
import {
  describeError,
  EtcdOpsError,
  firstFailure,
  isEtcdOpsError,
  monotonicMs,
  responseTimeout,
} from '@etcd-ops/core';
import type { EtcdMember, MemberStatus } from '@etcd-ops/etcd-client';
import { retryDelayMs, type Pace, type ServiceContext } from '@etcd-ops/service-kit';
import { followFence, type RepositoryLeaseKeeper, type FenceKind } from '@etcd-ops/writer';
import { followAuth, type AuthAnswers } from './auth-follower.ts';
import { ClusterPoll } from './cluster-poll.ts';
import { HealthFollower } from './health-follower.ts';
import { CaptureMemory } from '../capture/capture-memory.ts';
import type { MemoryBudget } from '../capture/memory-budget.ts';
import { runCaptureSession } from './capture-session.ts';
import type { WatcherSettings } from '../settings.ts';
import type { PublishEnd } from '../capture/frame-publisher.ts';
import type { ClusterRecorder } from '../resume/cluster-recorder.ts';
import type { CaptureMetrics, CaptureTelemetry } from '../metrics.ts';
import type { OpeningSlots } from './opening-slots.ts';
import type { TtlBacklog } from '../leases/ttl-backlog.ts';
import { WrittenHours } from '../capture/written-hours.ts';
import { IdleTimes } from './idle-times.ts';
import { divergedError, MemberTracker } from './member-tracker.ts';
import { followRepository } from './repository-follower.ts';

export interface ClusterCaptureOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  settings: WatcherSettings;
  metrics: CaptureMetrics;
  /** Limits how many captures of this process start at the same time. */
  slots: OpeningSlots;
  budget: MemoryBudget;
  /** All clusters share these limiters: `later` for low-priority work, `authPace` for status requests, `pollPace` for other polls. */
  later: Pace;
  authPace: Pace;
  authAnswers: AuthAnswers;
  pollPace: Pace;
  /** The permission of this daemon or fleet to write to the repository. */
  repositoryLease: RepositoryLeaseKeeper;
  recorder: ClusterRecorder;
  fence: FenceKind;
  /** Returns true when the whole service stops, and no other watcher takes over. */
  isLast: () => boolean;
  /** Called when capture fails for a new reason. `facts` then returns that reason. */
  onFailure: () => void;
}

/** Interval for querying etcd's current revision, which a paused or closed watch does not report. */
const HEAD_POLL_MS = 2_000;
/** The longer query interval while the watch is open and everything is captured. The query then only detects a broken watch. */
const IDLE_HEAD_POLL_MS = 10_000;
/** Timeout for a status request. If it is exceeded, all members are queried. */
const STATUS_TIMEOUT_MS = 3_000;
/** Timeout for the final query of etcd's revision. It is short, because the service's shutdown waits for it. */
const LAST_HEAD_TIMEOUT_MS = 1_000;
/** The maximum length of the status text that is stored in NATS, in the KV key that names the cluster's owner. */
const DETAIL_LENGTH_MAX = 4_096;
/** An attempt to watch the cluster counts as successful once it has captured for this long. That resets the retry backoff. */
const GOOD_SESSION_MS = 10_000;

/**
 * Streams one cluster's changes into NATS until it is stopped. It works in sessions, each of which watches one member. When a session ends,
 * a new session starts after a backoff. This is the watcher's only retry loop. Alongside the sessions, this class polls the health of the
 * members, etcd's users and roles, and etcd's current revision (the head).
 */
export class ClusterCapture {
  readonly #options: ClusterCaptureOptions;
  readonly #telemetry: CaptureTelemetry;
  readonly #memory = new CaptureMemory();
  readonly #members: MemberTracker;
  /** Resolves when the first attempt to watch the cluster is allowed to start (see `OpeningSlots`). */
  readonly #firstTurn = Promise.withResolvers<void>();
  /** The error code with which the last attempt to watch the cluster failed. */
  #lastErrorCode = '';
  /** The timer for the next query of etcd's revision. It is set while the idle interval `IDLE_HEAD_POLL_MS` applies. */
  #idleHeadTimer: NodeJS.Timeout | undefined;
  #watching = false;
  #detail = 'starting';
  #lastErrorDescription = '';
  #failure: CaptureFacts['failure'];
  #failingSince: string | undefined;
  #repositoryGoneSince: string | undefined;
  readonly #written = new WrittenHours();
  readonly #idleTimes = new IdleTimes();
  #etcdFacts: EtcdFacts | undefined;
  /** The endpoints to watch while some members have diverged from the majority. */
  #preferredEndpoints: readonly string[] | undefined;
  /** The endpoints whose history was found to differ from the captured history. The set is cleared when capture runs again. */
  readonly #rejectedEndpoints = new Set<string>();
  /** The endpoint of the current session. Aborting `leave` ends that session. */
  #watched: { endpoint: string; leave: AbortController } | undefined;

  constructor(options: ClusterCaptureOptions) {
    this.#options = options;
    const { spec, context, metrics } = options;
    this.#telemetry = { cluster: spec.name, logger: context.logger.child({ cluster: spec.name }), metrics };
    const onWatchedDiverged = (reason: EtcdOpsError): void => this.#watched?.leave.abort(reason);
    this.#members = new MemberTracker({ ...options, logger: this.#telemetry.logger, onWatchedDiverged });
  }

  get watching(): boolean {
    return this.#watching;
  }

  /** The state of the capture, as one line of text for display. */
  get detail(): string {
    return this.#detail;
  }

  /** Returns the state of the capture. It is published for `status` in the NATS KV key that names the cluster's owner. */
  facts(): CaptureFacts {
    const nowMs = this.#options.context.clock.now();
    const lag = this.#memory.lag.at(monotonicMs(this.#options.context.clock));
    if (lag !== undefined) this.#written.note(lag, nowMs);
    const written = this.#written.at(nowMs);
    const { deltaPeriodMs } = this.#options.spec.snapshots;
    const idle = lag !== undefined && this.#watching ? this.#idleTimes.note(lag, nowMs, deltaPeriodMs) : undefined;
    if (lag !== undefined && this.#watching) this.#options.recorder.noteCaptured(lag);
    const { clockSkew } = this.#options.repositoryLease;
    const { seen } = this.#options.recorder;
    // Omit an old failure while capture is not watching, because readers would treat it as the current failure.
    const failure = this.#watching || this.#failingSince !== undefined ? this.#failure : undefined;
    return {
      at: new Date(nowMs).toISOString(),
      watching: this.#watching,
      ...(this.#watching ? {} : { waitsFor: this.#detail.slice(0, DETAIL_LENGTH_MAX) }),
      ...lag,
      ...(seen === undefined ? {} : { seen }),
      ...ttlCounts(this.#memory.ttls),
      ...(this.#etcdFacts === undefined ? {} : { etcd: this.#etcdFacts }),
      ...(written === undefined ? {} : { written }),
      ...(idle === undefined ? {} : { idle }),
      ...(clockSkew === undefined ? {} : { clockSkew }),
      ...(this.#failingSince === undefined ? {} : { failingSince: this.#failingSince }),
      ...(this.#repositoryGoneSince === undefined ? {} : { repositoryGoneSince: this.#repositoryGoneSince }),
      ...(failure === undefined ? {} : { failure }),
    };
  }

  async run(signal: AbortSignal): Promise<void> {
    const { spec, context, repositoryLease, fence, settings, authPace, pollPace } = this.#options;
    using members = this.#members;
    const stop = new AbortController();
    const background = AbortSignal.any([signal, stop.signal]);
    const leaseAndFence = Promise.all([
      repositoryLease.keep(background),
      followFence({ spec, context, repositoryLease, fence, signal: background }),
    ]);
    const { logger, metrics } = this.#telemetry;
    const onFacts = (facts: EtcdFacts): void => void (this.#etcdFacts = facts);
    const onDiverged = (endpoints: readonly string[]): void => this.#avoidDiverged(endpoints);
    using health = new HealthFollower({
      spec,
      context,
      logger,
      metrics: metrics.health,
      members,
      signal: background,
      onFacts,
      onDiverged,
      watched: () => this.#watched?.endpoint,
    });
    const poll = new ClusterPoll({
      statusEveryMs: settings.authPollMs,
      pace: authPace,
      askStatus: async () => {
        const onStatuses = this.#askingStatus();
        await using loan = await context.etcd.borrow(spec, { signal: background });
        const status = await loan.cluster.anyStatus({ signal: background, timeoutMs: STATUS_TIMEOUT_MS });
        onStatuses([status]);
        return status;
      },
      readMembers: () =>
        pollPace.turn(background).then(
          async () => {
            const onStatuses = this.#askingStatus();
            const reading = await health.read();
            onStatuses(reading.statuses);
            return reading;
          },
          () => ({ statuses: [], pauseMs: 0 }),
        ),
      onStatus: (status) => this.#confirmHead(status),
      clock: context.clock,
      signal: background,
    });
    // Start polling only once this cluster's capture is allowed to start. The first poll reads the recorded members from the store, and
    // must not delay other clusters whose capture has not started yet.
    const polling = this.#firstTurn.promise.then(() => poll.run());
    const auth = followAuth({
      ...this.#options,
      telemetry: this.#telemetry,
      nextStatus: () => poll.nextStatus(),
      signal: background,
    });
    const onChange = (goneSince: string | undefined): void => void (this.#repositoryGoneSince = goneSince);
    const repository = followRepository({ spec, context, logger, signal: background, onChange });
    let wasWatching = false;
    signal.addEventListener('abort', () => (wasWatching = this.#watching), { once: true, signal: stop.signal });
    try {
      await this.#runSessions(signal);
    } finally {
      stop.abort();
      this.#firstTurn.resolve();
      await auth;
      await polling;
      await repository;
      await leaseAndFence;
      await this.#leave(wasWatching);
    }
  }

  /** Gives up the cluster. If the capture ends for good while etcd responds, a restore must learn that later writes may be missing. */
  async #leave(wasWatching: boolean): Promise<void> {
    const { spec, context, settings, recorder, repositoryLease, isLast } = this.#options;
    const stoppedAt = new Date(context.clock.now()).toISOString();
    // DISK_FAILED means that capture is paused for lack of disk space.
    const isPaused = this.#lastErrorCode === 'DISK_FAILED';
    const isForGood = settings.isOneOff !== true && (isLast() || context.clusters.get(spec.name) === undefined);
    const head = isPaused || (isForGood && wasWatching) ? await this.#readLastHead().catch(() => undefined) : undefined;
    // No watch has reported the latest writes while capture is paused.
    if (isPaused && head !== undefined) recorder.noteSeen(head);
    await repositoryLease.leave({
      isLast: isLast(),
      stoppedAt: isForGood && head !== undefined ? stoppedAt : undefined,
    });
  }

  async #readLastHead(): Promise<number> {
    const { spec, context } = this.#options;
    const signal = responseTimeout(LAST_HEAD_TIMEOUT_MS);
    await using loan = await context.etcd.borrow(spec, { signal });
    return (await loan.cluster.chooseForWatch({ signal, among: this.#preferredEndpoints })).head.revision;
  }

  /**
   * Moves the watch away from members whose data differs from the majority's. Full snapshots come from the majority, so changes captured
   * from a diverged member would not match the snapshots.
   */
  #avoidDiverged(diverged: readonly string[]): void {
    const others = this.#endpoints().filter((endpoint) => !diverged.includes(endpoint));
    this.#preferredEndpoints = diverged.length === 0 || others.length === 0 ? undefined : others;
    const { endpoint = '', leave } = this.#watched ?? {};
    if (this.#preferredEndpoints === undefined || !diverged.includes(endpoint)) return;
    leave?.abort(divergedError([endpoint]));
  }

  #endpoints(): readonly string[] {
    const { context, spec } = this.#options;
    return context.etcd.fallbackEndpoints(spec) ?? spec.endpoints;
  }

  /** Chooses fallback endpoints after a failure of etcd, and returns to the configured ones when they work again. */
  async #chooseEndpoints(signal: AbortSignal): Promise<void> {
    const before = this.#endpoints();
    // Compare hashes only after the members were found to have different data. Some differences show only in hashes, but hashing is too
    // expensive to repeat at every retry during an outage.
    const hash = this.#lastErrorCode === 'PROOF_FAILED' ? 'auto' : 'never';
    // Choose again after an error of etcd or of its data, and while fallback endpoints are in use.
    if (hash === 'auto' || this.#lastErrorCode.startsWith('ETCD_') || before !== this.#options.spec.endpoints) {
      await this.#members.reroute(hash, signal);
    }
    this.#lastErrorCode = '';
    // Drop a preference for endpoints that are no longer in use.
    if (this.#preferredEndpoints?.some((endpoint) => this.#endpoints().includes(endpoint)) === false) {
      this.#preferredEndpoints = undefined;
    }
  }

  /**
   * Ensures that a new timeline begins only if no other member continues the captured history. The first member that responded may be
   * damaged, or on the wrong side of a split brain.
   * @throws EtcdOpsError ETCD_WRONG_CLUSTER if one side of a split brain has not been tried yet, and the errors of `requireMajority`.
   */
  async #tryOtherSides(endpoint: string, signal: AbortSignal): Promise<void> {
    const { facts, equal, majority } = await this.#members.requireMajority(endpoint, signal);
    this.#rejectedEndpoints.add(endpoint);
    // The candidates are the sides of a split brain, or else the majority if the members' data differs.
    const groups = facts.sides?.map(({ members }) => members) ?? (equal.value === 'no' ? [majority] : []);
    const untried = groups
      .map((members) =>
        members.flatMap((member) => member.endpoint ?? []).filter((candidate) => this.#endpoints().includes(candidate)),
      )
      .find(
        (endpoints) => endpoints.length > 0 && !endpoints.some((candidate) => this.#rejectedEndpoints.has(candidate)),
      );
    if (untried === undefined) return;
    this.#preferredEndpoints = untried;
    throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
      message: `The cluster has a split brain, and the data at ${endpoint} does not match the changes that were captured so far. Trying ${untried.join(', ')}`,
    });
  }

  async #runSessions(signal: AbortSignal): Promise<void> {
    const { context, settings } = this.#options;
    for (let attempt = 1; !signal.aborted; attempt++) {
      const startedMs = monotonicMs(context.clock);
      await this.#runSession(signal);
      if (signal.aborted) return;
      if (monotonicMs(context.clock) - startedMs > GOOD_SESSION_MS) attempt = 1;
      const delayMs = retryDelayMs(attempt, {
        delayMs: settings.reconnectDelayMs,
        delayMsMax: settings.reconnectDelayMsMax,
      });
      await context.clock.sleep(delayMs, signal).catch(() => undefined);
    }
  }

  async #runSession(signal: AbortSignal): Promise<void> {
    const { spec, context, settings, slots, budget, later, repositoryLease, recorder } = this.#options;
    const { logger, metrics, cluster } = this.#telemetry;
    metrics.sessions.add({ cluster });
    const leave = new AbortController();
    const mustLeave = AbortSignal.any([repositoryLease.watchLoss(), leave.signal]);
    using slot = await slots.take(signal);
    this.#firstTurn.resolve();
    // Fallback endpoints are searched only at the first failure. If some are found, that failure is not reported.
    const mayFallBack = this.#failingSince === undefined && context.etcd.fallbackEndpoints(spec) === undefined;
    try {
      await this.#chooseEndpoints(signal);
      await using loan = await context.etcd.borrow(spec, { signal });
      const askedMs = context.clock.now();
      const { member, head } = await loan.cluster
        .chooseForWatch({ signal, among: this.#preferredEndpoints })
        .catch(explainNewClusterId);
      this.#memory.pauses.connected({ revision: head.revision, atMs: askedMs });
      this.#watched = { endpoint: member.endpoint, leave };
      await member.requireWholeKeySpace({ signal });
      // The writer record in the store must show that etcd responds, even while capture is waiting for free disk space.
      recorder.noteSeen(head.revision);
      // Throw if the disk has no space for the event stream.
      await context.requireStreamSpace?.(spec.name, 0);
      using _head = this.#followHead(member);
      const end = await runCaptureSession({
        spec,
        context,
        settings,
        telemetry: this.#telemetry,
        memory: this.#memory,
        budget,
        repositoryLease,
        recorder,
        member,
        head,
        later,
        beforeNewHistory: () => this.#tryOtherSides(member.endpoint, signal),
        onWatching: () => {
          this.#rejectedEndpoints.clear();
          this.#members.noteWatching();
          // The start is over, so the next cluster may start.
          slot[Symbol.dispose]();
          this.#setWatching(true, 'watching');
          this.#lastErrorDescription = '';
          this.#failingSince = undefined;
        },
        onWaiting: (what) => this.#setWatching(false, what),
        signal: AbortSignal.any([signal, mustLeave]),
      });
      mustLeave.throwIfAborted();
      this.#setWatching(false, 'the watch ended');
      if (!signal.aborted) this.#logEnd(end);
    } catch (thrown) {
      // The watch may have been aborted because this daemon may no longer write to the repository, or may no longer use the member. Report
      // that cause, instead of the errors that followed.
      const error: unknown = mustLeave.aborted && !signal.aborted ? mustLeave.reason : firstFailure(thrown);
      this.#setWatching(false, describeError(onThisMachine(error)));
      const needsFallback = mayFallBack && !signal.aborted && isEtcdOpsError(error, 'ETCD_UNREACHABLE');
      if (needsFallback && (await this.#members.findFallback(signal))) return;
      context.peers?.noteFailure(spec.name, error);
      this.#failure = { ...failureOf(error), at: new Date(context.clock.now()).toISOString() };
      this.#lastErrorCode = this.#failure.code;
      this.#failingSince ??= this.#failure.at;
      // A different cluster responds at this address. Drop the connection, so that the cluster is identified again.
      if (isEtcdOpsError(error, 'ETCD_WRONG_CLUSTER')) context.etcd.forget(spec.name);
      if (signal.aborted) return;
      void recorder.noteStalled(signal);
      // Log one warning per outage. Later attempts that fail in the same way are logged at a lower level.
      const description = describeError(error);
      if (description !== this.#lastErrorDescription && isEtcdOpsError(error, 'REPOSITORY_IN_USE')) {
        logger.error('repository-in-use', { error });
      } else logger[description === this.#lastErrorDescription ? 'debug' : 'warn']('capture-reopened', { error });
      if (description !== this.#lastErrorDescription) this.#options.onFailure();
      this.#lastErrorDescription = description;
    }
  }

  /** Returns a function that passes the answers to a status request to the pause detector. A member without a leader may be outdated. */
  #askingStatus(): (statuses: readonly MemberStatus[]) => void {
    const onHead = this.#memory.pauses.asking(this.#options.context.clock.now());
    return (statuses) => {
      const revisions = statuses.filter(({ leaderId }) => leaderId !== 0n).map(({ revision }) => revision);
      if (revisions.length > 0) onHead(Math.max(...revisions));
    };
  }

  /** Postpones the next query of etcd's revision if a status shows that the member has a leader and that everything is captured. */
  #confirmHead({ leaderId, revision }: MemberStatus): void {
    const captured = this.#memory.lag.at(monotonicMs(this.#options.context.clock))?.revision;
    if (!this.#watching || leaderId === 0n || revision !== captured) return;
    this.#options.recorder.noteSeen(revision);
    this.#idleHeadTimer?.refresh();
  }

  /** Polls etcd's revision, so that the reported lag grows while the capture waits for NATS or for a full snapshot. */
  #followHead(member: EtcdMember): Disposable {
    const labels = { cluster: this.#telemetry.cluster };
    const { metrics } = this.#telemetry;
    const ended = new AbortController();
    const poll = async (): Promise<void> => {
      this.#idleHeadTimer = undefined;
      await this.#options.pollPace.turn(ended.signal);
      const onHead = this.#memory.pauses.asking(this.#options.context.clock.now());
      const { revision } = await member.linearizableRead();
      onHead(revision);
      this.#options.recorder.noteSeen(revision);
      this.#memory.headRevision = revision;
      this.#memory.lag.noteHead(revision, monotonicMs(this.#options.context.clock));
      // An open watch updates these metrics itself, and 0 means that nothing has been captured yet.
      const captured = this.#memory.capturedRevision;
      if (this.#watching || captured === 0) return;
      metrics.headRevision.set(labels, revision);
      metrics.lagRevisions.set(labels, Math.max(0, revision - captured));
    };
    let timer: NodeJS.Timeout | undefined;
    const scheduleNextPoll = (): void => {
      const isIdle = this.#watching && this.#memory.lag.at(monotonicMs(this.#options.context.clock))?.lagMs === 0;
      const continuePolling = (): void => {
        if (!ended.signal.aborted) scheduleNextPoll();
      };
      timer = setTimeout(
        () => void poll().then(continuePolling, continuePolling),
        isIdle ? IDLE_HEAD_POLL_MS : HEAD_POLL_MS,
      );
      this.#idleHeadTimer = isIdle ? timer : undefined;
    };
    scheduleNextPoll();
    return {
      [Symbol.dispose]: () => {
        ended.abort();
        this.#idleHeadTimer = undefined;
        clearTimeout(timer);
      },
    };
  }

  #logEnd(end: PublishEnd): void {
    const { logger } = this.#telemetry;
    if (end.kind === 'hole') {
      logger.error('watch-hole', { hole: end.hole });
    } else if (end.kind === 'overtaken') {
      logger.warn('watch-compacted', { first: end.first });
    } else if (end.kind === 'given-up' && end.reason === 'hole') {
      logger.error('stream-not-durable');
    } else if (end.kind === 'given-up') {
      logger.warn('watch-spared', { reason: end.reason });
    } else if (end.end.kind === 'error') {
      logger.warn('watch-broken', { error: end.end.error });
    } else logger.warn('watch-ended', { end: end.end });
  }

  #setWatching(watching: boolean, detail: string): void {
    // A new watch shows that etcd responds again. Clear the outage now, because the next poll of the members may be a minute away.
    if (watching && !this.#watching && this.#etcdFacts?.silentSince !== undefined) this.#etcdFacts = undefined;
    this.#watching = watching;
    this.#detail = detail;
    this.#telemetry.metrics.watching.set({ cluster: this.#telemetry.cluster }, watching ? 1 : 0);
  }
}

function ttlCounts({ asking, waiting }: TtlBacklog): Pick<CaptureFacts, 'ttlsAsked' | 'ttlsWaiting'> {
  return { ...(asking === 0 ? {} : { ttlsAsked: asking }), ...(waiting === 0 ? {} : { ttlsWaiting: waiting }) };
}

/**
 * Replaces the advice in the error for a changed cluster id. The usual advice is to correct the endpoints. That does not apply here,
 * because the same endpoints led to the right cluster when the connection was made.
 */
function explainNewClusterId(error: unknown): never {
  if (!isEtcdOpsError(error, 'ETCD_WRONG_CLUSTER')) {
    throw error;
  }
  throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: { en: 'etcd reports a new cluster id', zh: 'etcd 返回了新的集群 ID' },
    remedy: {
      en: 'This is expected after a restore.',
      zh: '恢复之后出现此情况属于正常。',
    },
    cause: error,
  });
}
