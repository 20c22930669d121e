import { comparePositions, isEtcdOpsError, type Clock, type DeltaEntry, type RestoreTarget } from '@etcd-ops/core';
import {
  type Checkpoint,
  type KeyMapping,
  liesAhead,
  type MirrorTarget,
  promotionState,
  skipsOn,
} from '@etcd-ops/etcd-client/mirror-records';
import type { ComparisonNeed } from './comparison-need.ts';
import { copyWhole, type CopyWholeOptions } from './copy-whole.ts';
import type { RepositorySource, SourcePoint } from './repository-source.ts';
import type { RevisionWriter } from './revision-writer.ts';
import type { SourceTtls } from './source-ttls.ts';
import { RequestsChanged } from './state-copier.ts';

/**
 * The maximum total size of deltas that are replayed revision by revision. Above this size, the mirror compares the target with the backup
 * and writes only the differences. That is faster than writing millions of old rows.
 */
const REPLAY_BYTES_MAX = 64 * 1024 * 1024;

export interface RepositoryFollowerOptions extends CopyWholeOptions {
  repository: RepositorySource;
  ttls: SourceTtls;
  newWriter: () => RevisionWriter;
  mapping: KeyMapping;
  /** How far the target is deliberately kept behind the source. */
  delayMs: number;
  clock: Clock;
  signal: AbortSignal;
}

/** The deltas that lead from one revision to another. */
interface Changes {
  deltas: DeltaEntry[];
  from: number;
  to: number;
}

/**
 * Updates a mirror's target from the source's backups. Where possible, it replays the deltas. Otherwise it copies the keys that differ
 * between a backup and the target.
 *
 * A *skip* is a change that the user told the mirror to leave out. Only a replay knows exactly which keys a skip affects.
 */
export class RepositoryFollower {
  readonly #options: RepositoryFollowerOptions;
  readonly #target: MirrorTarget;
  readonly #need: ComparisonNeed;

  constructor(options: RepositoryFollowerOptions) {
    this.#options = options;
    this.#target = options.target;
    this.#need = options.need;
  }

  /** Advances the target to the newest backed-up state that the delay allows, but never backwards. Returns whether it moved. */
  async catchUp(): Promise<boolean> {
    const { repository, signal, logger, metrics, clock, delayMs } = this.#options;
    let point: SourcePoint;
    try {
      point = await repository.find(this.#wantedState(), { signal, allowOlder: true });
    } catch (error) {
      // The backups do not have the wanted state yet, so the caller has to try again later.
      if (
        !isEtcdOpsError(error) ||
        !['NO_BACKUP', 'TIME_NOT_RESTORABLE', 'REVISION_NOT_RESTORABLE'].includes(error.code)
      ) {
        throw error;
      }
      logger.info('mirror-waits', { error });
      return false;
    }
    const { checkpoint } = this.#target;
    if (checkpoint !== undefined && checkpoint.copying !== true) {
      const { timeline, revision } = point.plan;
      if (timeline < checkpoint.source.timeline) return false;
      if (timeline === checkpoint.source.timeline && revision <= checkpoint.revision) {
        // Report the target as up to date only if the mirror is deliberately delayed. A mirror without a delay reads backups only when the
        // event stream is unavailable, so the source may have newer changes.
        if (delayMs > 0) metrics.reached(clock.now() - delayMs);
        return false;
      }
    }
    await this.moveTo(point, { mayEndEarlier: true });
    return true;
  }

  /** Returns the state to move to: that of a requested promotion, or else the newest state that the delay allows. */
  #wantedState(): RestoreTarget {
    const { delayMs, clock } = this.#options;
    const { requests } = this.#target;
    const requestedState = promotionState(requests);
    if (requestedState !== undefined) return requestedState;
    if (requests.promoteAt === 'latest' || delayMs === 0) return { kind: 'latest' };
    return { kind: 'time', timeMs: clock.now() - delayMs };
  }

  /**
   * Brings the target to a state of the source. It replays the changes if the deltas have them, and otherwise writes the keys that differ.
   * @param options With `mayEndEarlier`, the replay may stop at the end of the deltas, before it reaches the requested state. That state
   * can be a full snapshot that is newer than the last delta. The event stream then provides the remaining changes.
   */
  async moveTo(point: SourcePoint, { mayEndEarlier = false } = {}): Promise<void> {
    const { repository, signal } = this.#options;
    await this.#passSkipsBeforeFork(point);
    const { checkpoint } = this.#target;
    const canReplay =
      checkpoint !== undefined && checkpoint.copying !== true && !this.#need.isDue && isSameHistory(checkpoint, point);
    const changesAfter = (from: number): Changes | undefined => {
      const to = mayEndEarlier ? repository.deltasEnd(from, point) : point.plan.revision;
      const deltas = from < to ? repository.deltasFrom(from, to, point) : undefined;
      return deltas && { deltas, from, to };
    };
    const isReplayed = canReplay && !(await repository.hasDiverged(checkpoint.revision, point, signal));
    const changes = isReplayed ? changesAfter(checkpoint.revision) : undefined;
    if (changes !== undefined) {
      const bytes = changes.deltas.reduce((sum, delta) => sum + delta.bytes, 0);
      // Large deltas are still replayed if changes have to be skipped, because only a replay skips them exactly.
      if (bytes <= REPLAY_BYTES_MAX || this.#hasSkips(checkpoint!)) return await this.#replay(changes);
      return await this.#copy(point, 'deltas-too-large');
    }
    // A copy cannot always tell which keys a skip affects. So copy only the state just before the earliest of those changes.
    const pointBeforeSkip = await this.#beforeFirstSkip(point);
    const remainingChanges = pointBeforeSkip && changesAfter(pointBeforeSkip.plan.revision);
    await this.#copy(remainingChanges === undefined ? point : pointBeforeSkip!, 'deltas-missing');
    if (remainingChanges !== undefined) await this.#replay(remainingChanges);
  }

  /**
   * Prepares for the switch to a new timeline after a restore of the source. The new timeline may contain changes that the user asked to
   * skip, and a copy from it could not tell them apart. This method therefore first replays the old timeline until the mirror has passed all
   * of those changes.
   */
  async #passSkipsBeforeFork(point: SourcePoint): Promise<void> {
    const { checkpoint, requests } = this.#target;
    if (checkpoint === undefined || checkpoint.copying === true || this.#need.isDue) return;
    const { revision: from, source } = checkpoint;
    if (point.plan.timeline <= source.timeline || !this.#hasSkips(checkpoint)) return;
    // The last revision of each skip. A skip without an end lasts as long as the timeline.
    const skipEnds = skipsOn(source.timeline, requests).map((skip) =>
      'revision' in skip ? skip.revision : (skip.upTo?.revision ?? Infinity),
    );
    const oldTimelinePoint = {
      ...point,
      plan: { ...point.plan, timeline: source.timeline, revision: Math.max(...skipEnds) },
    };
    const { repository } = this.#options;
    const to = repository.deltasEnd(from, oldTimelinePoint);
    const deltas = from < to ? repository.deltasFrom(from, to, oldTimelinePoint) : undefined;
    if (deltas !== undefined) await this.#replay({ deltas, from, to });
  }

  async #copy(point: SourcePoint, fallbackReason: string): Promise<void> {
    const { repository } = this.#options;
    const base = await this.#baseOfCopy(point);
    await copyWhole(
      repository.stateOf(point),
      { ...this.#options, base: base && repository.stateOf(base) },
      fallbackReason,
    );
  }

  /**
   * Returns a source state whose differences from the target show which changes the mirror has skipped at the user's request. Returns
   * undefined for a repair, whose target has other differences too, and for a rollback, which makes the target exactly equal to the source.
   */
  async #baseOfCopy({ plan }: SourcePoint): Promise<SourcePoint | undefined> {
    const { checkpoint, requests } = this.#target;
    if (checkpoint === undefined || this.#need.isDue || (requests.skips ?? []).length === 0) return undefined;
    const { copying, skippedUpTo, source, revision } = checkpoint;
    const base = copying === true ? skippedUpTo : { timeline: source.timeline, revision };
    // The subtractions compare by timeline, and then by revision. A copy of a state that is not after the base is a rollback.
    if (base === undefined || comparePositions(plan, base) <= 0) return undefined;
    return await this.#findIfKept(base);
  }

  async #findIfKept(state: { timeline: number; revision: number }): Promise<SourcePoint | undefined> {
    const { repository, signal } = this.#options;
    try {
      return await repository.find({ kind: 'revision', ...state }, { signal });
    } catch (error) {
      if (isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') || isEtcdOpsError(error, 'NO_BACKUP')) return undefined;
      throw error;
    }
  }

  /** Returns the source's state just before the earliest pending skip up to the given revision, if there is such a skip. */
  async #beforeFirstSkip({ plan: { timeline, revision } }: SourcePoint): Promise<SourcePoint | undefined> {
    const { checkpoint, requests } = this.#target;
    if (checkpoint === undefined) return undefined;
    const pendingRevisions = skipsOn(timeline, requests).flatMap((skip) => {
      if (!('revision' in skip) || skip.revision > revision) return [];
      // Revisions of different timelines cannot be compared. On a timeline that the mirror has not entered, all of its own skips are
      // pending.
      const isAhead =
        checkpoint.source.timeline === timeline ? liesAhead(skip, checkpoint) : skip.timeline === timeline;
      return isAhead ? skip.revision : [];
    });
    return pendingRevisions.length === 0
      ? undefined
      : await this.#findIfKept({ timeline, revision: Math.min(...pendingRevisions) - 1 });
  }

  async #replay({ deltas, from, to }: Changes): Promise<void> {
    const { repository, ttls: sourceTtls, newWriter, mapping, signal, logger } = this.#options;
    const { timeline } = this.#target.checkpoint!.source;
    const writer = newWriter();
    const drain = async (): Promise<void> => {
      if ((await writer.drain(() => this.#need.judge())) === 'changed') throw new RequestsChanged();
    };
    const span = { from, to, mapping, target: this.#target, signal };
    for await (const { revisions, ttls } of repository.replay(deltas, span)) {
      for (const [lease, ttl] of ttls) sourceTtls.learn(lease, ttl);
      writer.add(revisions);
      if (writer.isFull) await drain();
    }
    await drain();
    logger.info('mirror-replayed', { timeline, revision: to });
  }

  /**
   * Resyncs the whole range with the source's state at the checkpoint, or with a later state if retention has removed that revision.
   * Returns `wait` if the repository has neither yet.
   */
  async compareAgain({ revision, source: { timeline } }: Checkpoint): Promise<'again' | 'wait'> {
    const { repository, signal } = this.#options;
    try {
      await this.moveTo(await repository.find({ kind: 'revision', revision, timeline }, { signal }));
      return 'again';
    } catch (error) {
      if (!isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE') && !isEtcdOpsError(error, 'NO_BACKUP')) throw error;
      return (await this.catchUp()) ? 'again' : 'wait';
    }
  }

  /** Returns whether the user asked to skip any changes after the checkpoint. */
  #hasSkips(checkpoint: Checkpoint): boolean {
    return skipsOn(checkpoint.source.timeline, this.#target.requests).some((skip) => liesAhead(skip, checkpoint));
  }
}

export function isSameHistory({ source }: Checkpoint, { plan, clusterId }: SourcePoint): boolean {
  return source.timeline === plan.timeline && source.clusterId === clusterId;
}
