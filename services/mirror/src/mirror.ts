import type { Bus } from '@etcd-ops/bus';
import { firstFailure, isEtcdOpsError, monotonicMs, retry, type RestoreTarget } from '@etcd-ops/core';
import {
  type Checkpoint,
  endNotStored,
  endsOnLaterTimeline,
  hasReachedEnd,
  isRepairRequested,
  lacksHead,
  MirrorTarget,
  mustUndoPart,
  type NewCheckpoint,
  skipsOn,
} from '@etcd-ops/etcd-client/mirror-records';
import { claimRange, paused, refuseOccupied, refuseOther } from './claim-range.ts';
import { ClusterFollower } from './cluster-follower.ts';
import { ComparisonNeed } from './comparison-need.ts';
import { noteReached } from './copy-whole.ts';
import { eventFeed } from './follow-events.ts';
import { followLive } from './live-follower.ts';
import { LiveSource } from './live-source.ts';
import { MirrorLeases } from './mirror-leases.ts';
import type { MirrorOptions } from './mirror-options.ts';
import { RangeGuard } from './range-guard.ts';
import { isSameHistory, RepositoryFollower } from './repository-follower.ts';
import { loadTarget } from './restored-target.ts';
import { RevisionWriter } from './revision-writer.ts';
import { SourceSurvey } from './source-survey.ts';
import { SourceTtls } from './source-ttls.ts';
import { RequestsChanged, StateCopier } from './state-copier.ts';

const REQUESTS_POLL_MS = 1_000;
const RETRY_MS = 1_000;

/**
 * Keeps a key range of the target etcd equal to a key range of the source etcd. It reads the source's backups, and the source's event
 * stream if there is one. Two records at the target control the mirror. The *checkpoint* has the last source revision that was applied. In
 * it, `copying` marks an unfinished resync, and `part` marks a half-written revision. The user's *requests* are pause, skip,
 * repair and promote. A promotion ends the mirroring for a failover.
 */
export class Mirror implements Disposable {
  readonly #options: MirrorOptions;
  readonly #target: MirrorTarget;
  readonly #leases: MirrorLeases;
  readonly #guard: RangeGuard;
  readonly #resync: ComparisonNeed;
  readonly #ttls: SourceTtls;
  readonly #survey: SourceSurvey;
  /** Applies changes from the backups. It is undefined if the mirror has no repository. */
  readonly #backups: RepositoryFollower | undefined;
  /** Brings the target to a newer state of the source, which comes from the running source or else from the backups. */
  readonly #stateFollower: Pick<RepositoryFollower, 'catchUp' | 'compareAgain'>;
  /** The target's revision when the checkpoint was read. */
  #targetHead = 0;

  constructor(options: MirrorOptions) {
    this.#options = options;
    const { keys, name, clock, signal, logger, leases, repository, live, mapping, heartbeat } = options;
    this.#survey = new SourceSurvey(mapping, logger);
    this.#target = new MirrorTarget(keys, {
      name,
      signal,
      onWritten: (revision, repeated) => this.#guard.claim(revision, repeated),
      onRetry: ({ error, delayMs }) => {
        heartbeat?.failed(error);
        // The first, quick retries are not logged.
        if (delayMs >= RETRY_MS) logger.warn('mirror-target-failed', { error, delayMs });
      },
    });
    this.#guard = new RangeGuard(this.#target, { ...options, hasLostLeases: () => this.#leases.checkLost() });
    const onError = (error: unknown): void => {
      if (!signal.aborted) logger.warn('mirror-leases-failed', { error });
    };
    const onRenewed = (source: bigint): void => void this.#ttls.check(source);
    this.#leases = new MirrorLeases(keys, { name, mode: leases, clock, signal, onError, onRenewed });
    const copier = new StateCopier({
      ...options,
      target: this.#target,
      leases: this.#leases,
      leaseMode: leases,
      beforeBegin: async (state) => {
        if (this.#target.checkpoint === undefined) await this.#survey.beforeFirstCopy(state);
        await this.#checkRange();
        await heartbeat?.start();
      },
      onPlanned: (differences) => this.#surveyChanges(differences),
      onBegun: () => this.#guard.watch(),
    });
    this.#resync = new ComparisonNeed(this.#guard, this.#leases, logger);
    this.#ttls = new SourceTtls({ ...options, onLearned: (lease, ttl) => this.#leases.learn(lease, ttl) });
    const parts = { target: this.#target, copier, need: this.#resync };
    this.#backups =
      repository &&
      new RepositoryFollower({
        ...options,
        ...parts,
        repository,
        ttls: this.#ttls,
        newWriter: () => this.#newWriter(),
      });
    this.#stateFollower = live === undefined ? this.#backups! : new ClusterFollower(live, { ...options, ...parts });
  }

  /** Returns the mirror's position, as stored at the target. */
  get checkpoint(): Checkpoint | undefined {
    return this.#target.checkpoint;
  }

  [Symbol.dispose](): void {
    this.#guard[Symbol.dispose]();
  }

  /**
   * Sets the target to the backed-up state that `restoreTo` selects, which may be earlier or later than the target's current state. Returns
   * false if the target already has that state.
   *
   * If `restoreTo` selects the newest backup and the user has requested a promotion, this method promotes the target instead.
   * @throws EtcdOpsError USAGE if the mirror is paused and `restoreTo` selects the newest backup.
   */
  async bringTo(restoreTo: RestoreTarget, { allowOlder = false } = {}): Promise<boolean> {
    await this.#begin();
    if (this.#target.requests.paused === true && restoreTo.kind === 'latest') throw paused(this.#options.name);
    if (this.#target.requests.promoteAt !== undefined && restoreTo.kind === 'latest') {
      return await this.#runUntilPromoted();
    }
    const point = await this.#options.repository!.find(restoreTo, { signal: this.#options.signal, allowOlder });
    // `judge` checks whether other clients wrote to the range, up to the given revision of the target.
    await this.#resync.judge(this.#targetHead);
    const { checkpoint } = this.#target;
    const canBeUpToDate = checkpoint !== undefined && isAtWholeRevision(checkpoint) && !this.#resync.isDue;
    if (canBeUpToDate && checkpoint.revision === point.plan.revision && isSameHistory(checkpoint, point)) return false;
    if (checkpoint !== undefined) await this.#options.heartbeat?.start();
    await this.#backups!.moveTo(point);
    await this.#resync.judge(this.#target.checkpointRevision);
    this.#resync.noteLostLeases();
    // Resync if a lease expired or another client changed keys in the meantime. The mirror's next run would not notice these changes,
    // because it checks only changes made after this point.
    if (this.#resync.isDue) await this.#backups!.moveTo(point);
    return true;
  }

  /** Runs until the requested promotion, and throws if its revision is not in the backups. Returns whether the target changed. */
  async #runUntilPromoted(): Promise<boolean> {
    const before = this.#target.checkpointRevision;
    for (;;) {
      const outcome = await this.#step();
      if (outcome === 'promoted') return this.#target.checkpointRevision !== before;
      if (outcome === 'wait') throw endNotStored(this.#target.requests);
      await this.#resync.reload();
    }
  }

  /** Follows the source until the signal is aborted, or until the target is promoted. */
  async run(): Promise<'promoted' | 'stopped'> {
    const { signal, logger, clock, heartbeat } = this.#options;
    await this.#begin();
    if (this.#target.checkpoint !== undefined) await heartbeat?.start();
    const ended = new AbortController();
    const renewing = this.#leases.run(AbortSignal.any([signal, ended.signal]));
    try {
      while (!signal.aborted) {
        try {
          const outcome = await this.#step();
          if (outcome === 'promoted') return outcome;
          if (outcome === 'wait') await this.#waitForRequests();
          await this.#resync.reload();
        } catch (thrown) {
          const error = firstFailure(thrown);
          if (signal.aborted) break;
          if (error instanceof RequestsChanged) {
            await this.#resync.reload();
            continue;
          }
          if (!isOutage(error)) throw error;
          heartbeat?.failed(error);
          logger.warn('mirror-source-failed', { error });
          await clock.sleep(RETRY_MS, signal).catch(() => undefined);
        }
      }
      return 'stopped';
    } finally {
      ended.abort();
      await renewing;
    }
  }

  /** Runs one iteration of `run`, as the checkpoint and the user's commands determine. `wait` means that there is nothing to do for now. */
  async #step(): Promise<'promoted' | 'wait' | 'again'> {
    const { requests, checkpoint } = this.#target;
    const { metrics, delayMs, clock, signal, heartbeat } = this.#options;
    // Check that the checkpoint at the target belongs to this mirror. A different mirror may have started under the same name at the same
    // time.
    if (checkpoint !== undefined) refuseOther(checkpoint, this.#options);
    if (requests.promotedMs !== undefined) return 'promoted';
    // During an unfinished copy, the target is at no revision of the source.
    const position = checkpoint !== undefined && checkpoint.copying !== true ? checkpoint : undefined;
    const isAtPromotion = position !== undefined && hasReachedEnd(requests, position);
    // Check for writes by other clients only while the mirror has not reached the revision of the promotion. From that revision on, clients
    // are allowed to write to the target.
    if (!isAtPromotion) await this.#resync.judge();
    if (!isAtPromotion && (await this.#boundSkips())) return 'again';
    metrics.state(requests.paused === true ? 'paused' : 'following');
    if (requests.paused === true) {
      heartbeat?.progress();
      return 'wait';
    }
    this.#resync.noteLostLeases();
    if (isRepairRequested(this.#target) || this.#hasOtherLeaseMode) this.#resync.isDue = true;
    // A large revision is written in several transactions. Rolling back a partly written revision needs a resync, because only a backup has
    // the earlier values.
    if (position !== undefined && this.#backups && mustUndoPart(requests, position)) this.#resync.isDue = true;
    // A due resync comes first, unless a promotion has already waited too long for it.
    const mustResyncFirst = this.#resync.isDue && !(isAtPromotion && this.#resync.isOverdue(monotonicMs(clock)));
    if (position !== undefined && mustResyncFirst) return await this.#compareAgain(position);
    // The promotion needs neither NATS nor the repository, because the source may be lost.
    if (isAtPromotion) return await this.#promote();
    // A delayed mirror reads only the backups, until a promotion needs the newest changes.
    const liveOrigin = delayMs === 0 || requests.promoteAt !== undefined ? await this.#liveOrigin() : undefined;
    if (position !== undefined && liveOrigin !== undefined && !endsOnLaterTimeline(requests, position)) {
      const outcome = await this.#follow(liveOrigin, position);
      if (outcome === 'reached') return await this.#promote();
      if (outcome === 'changed') return 'again';
    }
    // The live changes are not available, or do not continue the target's position, so the mirror catches up from a state of the source.
    const hasMoved = await this.#stateFollower.catchUp();
    // Report progress if the target has advanced, or if the mirror is deliberately delayed. Finding no newer backup does not count as
    // progress by itself, because the source may have changes that are not backed up yet.
    if (hasMoved || delayMs > 0) heartbeat?.progress();
    if (hasMoved) return 'again';
    if (liveOrigin !== undefined) await clock.sleep(RETRY_MS, signal);
    // Without an event stream, the newest backup is the latest available state, so the promotion can happen now.
    else if (position !== undefined && requests.promoteAt === 'latest') return await this.#promote();
    return liveOrigin === undefined ? 'wait' : 'again';
  }

  /**
   * Gives each of the user's requests to skip deletions an upper limit, which is the source's current revision. The limit cannot be a time,
   * because watch events have no timestamps. Returns whether a request was changed.
   */
  async #boundSkips(): Promise<boolean> {
    const { live } = this.#options;
    const { requests, checkpoint } = this.#target;
    if (live === undefined || requests.skips?.some(lacksHead) !== true) return false;
    const { timeline, revision } = await live.newest(checkpoint);
    const skips = requests.skips.map((skip) => (lacksHead(skip) ? { ...skip, upTo: { timeline, revision } } : skip));
    await this.#target.writeRequests({ ...requests, skips });
    return true;
  }

  /**
   * Resyncs the mirrored key range with the source. The resync has to open a backup, which is slow, and the mirror may be restarted
   * meanwhile. This method therefore first sets `mustCompare` in the stored checkpoint, so that a restarted mirror also resyncs.
   */
  async #compareAgain(position: Checkpoint): Promise<'wait' | 'again'> {
    // `advance` sets the version and the writer itself. With no changes, it writes only the checkpoint.
    const { version: _, writer: __, ...rest } = position;
    const isFlagStored = position.mustCompare === true;
    if (!isFlagStored && (await this.#target.advance([], { ...rest, mustCompare: true })) !== 'done') {
      throw new RequestsChanged();
    }
    const outcome = await this.#stateFollower.compareAgain(position);
    if (outcome === 'again') this.#options.heartbeat?.progress();
    return outcome;
  }

  /** Throws if copying the source's keys would overwrite keys that other clients wrote to the target. */
  async #checkRange(): Promise<void> {
    const { signal, clock } = this.#options;
    if (this.#target.checkpoint === undefined) await retry(() => refuseOccupied(this.#options), { signal, clock });
    else await this.#resync.judge(await this.#target.head(), { isPatient: true });
  }

  /** Checks that the mirror may write to its key range at the target, and starts to watch that range for writes by other clients. */
  async #begin(): Promise<void> {
    this.#targetHead = await loadTarget(this.#target, this.#options.keys);
    const { mustCompare } = await claimRange(this.#target, this.#options);
    this.#resync.isDue = mustCompare;
    await this.#leases.load();
    await this.#resync.begin(this.#targetHead, this.#options);
    const { checkpoint } = this.#target;
    if (checkpoint === undefined || checkpoint.copying === true) return;
    noteReached(this.#target, this.#options.metrics);
    // The rest updates the stored checkpoint if necessary. `changedKey` is dropped, because `claimRange` has dealt with that write.
    const { version: _, writer: __, changedKey, part, ...rest } = checkpoint;
    // A revision may have been only partly written. If the changes come from an etcd watch, write that revision again from its start,
    // because a watch numbers the changes within a revision differently than the NATS event stream does.
    const mustRepeat = part !== undefined && this.#options.live !== undefined;
    const { leases } = this.#options;
    const isOtherMode = this.#hasOtherLeaseMode;
    // Resync if the `leases` option has changed. No resync is needed if the option changed to `none` and the target has no mirrored leases.
    if (isOtherMode && (leases === 'keep' || [...this.#leases.sources].length > 0)) this.#resync.isDue = true;
    const { isDue } = this.#resync;
    const isResyncRecorded = !isDue || rest.mustCompare === true;
    if (changedKey === undefined && !mustRepeat && !isOtherMode && isResyncRecorded) return;
    const next: NewCheckpoint = { ...rest, leases, ...(part === undefined ? {} : { part: mustRepeat ? 0 : part }) };
    await this.#target.advance([], isDue ? { ...next, mustCompare: true } : next);
  }

  /** Whether the previous run of the mirror wrote keys with leases and this run does not, or the reverse. */
  get #hasOtherLeaseMode(): boolean {
    const { leases } = this.#options;
    return (this.#target.checkpoint?.leases ?? leases) !== leases;
  }

  /** Returns the source of live changes, or undefined while there are only backups. */
  async #liveOrigin(): Promise<LiveSource | Bus | undefined> {
    return this.#options.live ?? (await this.#options.events?.());
  }

  async #follow(origin: LiveSource | Bus, from: Checkpoint): Promise<'behind' | 'reached' | 'changed'> {
    const { clock, metrics, signal } = this.#options;
    return await followLive({
      clock,
      metrics,
      signal,
      writer: this.#newWriter(),
      feed: origin instanceof LiveSource ? origin : eventFeed(origin, this.#target, this.#options),
      from: { ...from.source, revision: from.revision },
      until: this.#target.requests.promoteAt,
      onTtl: (lease, ttlSeconds) => this.#ttls.learn(lease, ttlSeconds),
      onCaughtUp: () => this.#options.heartbeat?.progress(),
      mustEnd: async () => {
        await this.#resync.judge();
        return this.#resync.isDue || this.#leases.hasLost;
      },
      hasNewRequests: async () => (await this.#target.hasChanged()) || (await this.#liveOrigin()) !== origin,
    });
  }

  async #promote(): Promise<'promoted' | 'again'> {
    const { clock, logger, metrics } = this.#options;
    // Renew every lease, so that clients have the whole TTL to reconnect after the failover to the target. If a lease has already expired,
    // etcd has deleted its keys, so the mirror first writes those keys again.
    if (await this.#leases.checkLost()) return 'again';
    if ((await this.#leases.moveRegranted(this.#target)) === 'changed') throw new RequestsChanged();
    if ((await this.#target.writeRequests({ ...this.#target.requests, promotedMs: clock.now() })) === 'changed') {
      throw new RequestsChanged();
    }
    metrics.state('promoted');
    const facts = { revision: this.#target.checkpoint?.revision, isComplete: !this.#resync.isDue };
    logger.info('mirror-promoted', facts);
    return 'promoted';
  }

  #newWriter(): RevisionWriter {
    const { mapping, clock, metrics } = this.#options;
    return new RevisionWriter({
      target: this.#target,
      leases: this.#leases,
      mapping,
      clock,
      skips: skipsOn(this.#target.checkpoint!.source.timeline, this.#target.requests),
      ttlOf: (lease, arrivedMs) => this.#ttls.of(lease, arrivedMs),
      onPlanned: ({ changes }) => this.#surveyChanges(changes),
      onWritten: (transaction) => {
        metrics.written(transaction, clock.now());
        this.#options.heartbeat?.progress();
      },
    });
  }

  /** Passes the planned changes to the survey, which warns if the mirror would make encrypted Kubernetes values unreadable. */
  #surveyChanges(changes: readonly { key: Buffer; value: Buffer | undefined }[]): void {
    for (const { key, value } of changes) this.#survey.see(key, value);
  }

  /** Waits, and returns early when the user has given a new command. */
  async #waitForRequests(): Promise<void> {
    const { clock, signal, pollMs } = this.#options;
    for (let waitedMs = 0; waitedMs < pollMs; waitedMs += REQUESTS_POLL_MS) {
      await clock.sleep(Math.min(REQUESTS_POLL_MS, pollMs - waitedMs), signal);
      if (await this.#target.hasChanged()) return;
    }
  }
}

function isAtWholeRevision({ copying, part }: Checkpoint): boolean {
  return copying !== true && part === undefined;
}

/** Returns whether an error is a temporary failure of NATS or of the store. */
function isOutage(error: unknown): boolean {
  return isEtcdOpsError(error) && (error.retriable || error.code === 'BUS_FAILED');
}
