import {
  type Checkpoint,
  liesAhead,
  mayHaveSkipped,
  type MirrorTarget,
  type Skip,
  skipsOn,
  type SourceState,
} from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';
import type { ComparisonNeed } from './comparison-need.ts';
import type { MirrorMetrics } from './metrics.ts';
import type { StateCopier } from './state-copier.ts';

export interface CopyWholeOptions {
  /**
   * The source's state at the mirror's checkpoint. If this state is given, the copy leaves out the changes up to that revision that the
   * user told the mirror to skip.
   */
  base?: SourceState | undefined;
  target: MirrorTarget;
  copier: StateCopier;
  /** Tracks whether a resync is due, and checks for writes by other clients. */
  need: ComparisonNeed;
  logger: Logger;
  metrics: MirrorMetrics;
}

/**
 * Makes a mirror's target equal to a state of the source by writing all differences, and updates the log and the metrics. Only a rollback
 * applies changes that the user told the mirror to skip.
 * @param fallbackReason Why the changes up to this state cannot be replayed one by one. It is logged if the copy has no other reason.
 */
export async function copyWhole(state: SourceState, options: CopyWholeOptions, fallbackReason: string): Promise<void> {
  const { target, copier, need, logger, metrics, base } = options;
  const { timeline, revision } = state;
  const { checkpoint } = target;
  metrics.state('copying');
  const reason = copyReason(state, options) ?? fallbackReason;
  logger.info('mirror-compared', { timeline, revision, reason });
  // A copy of an earlier state is a rollback, which makes the target exactly equal to that state. An interrupted copy may have been a repair.
  const isRollback = !need.isDue && checkpoint?.copying !== true && !isAfter(state, checkpoint);
  // Restoring the source begins a new timeline. The new timeline may contain changes that the user asked to skip on the old timeline, so
  // use the skip requests of both.
  const skips = [...new Set([timeline, checkpoint?.source.timeline ?? timeline])].flatMap((one) =>
    skipsOn(one, target.requests).filter((skip) => base === undefined || isBeyond(skip, one, base)),
  );
  const toLookUp = base === undefined ? (target.requests.skips ?? []) : skips;
  const written = await copier.copy(state, base, isRollback ? [] : toLookUp);
  const isRepair = need.isDue;
  need.isDue = false;
  noteReached(target, metrics);
  logger.info('mirror-equal', { timeline, revision, written });
  if (!isRepair && mayHaveSkipped(skips, revision)) {
    logger.warn(isRollback ? 'mirror-skips-undone' : 'mirror-keys-kept', { timeline, revision });
  }
  // Checks whether other clients wrote to the range during the copy.
  await need.judge();
}

function isAfter({ timeline, revision }: SourceState, checkpoint: Checkpoint | undefined): boolean {
  // The subtractions compare by timeline, and then by revision.
  return checkpoint !== undefined && (timeline - checkpoint.source.timeline || revision - checkpoint.revision) > 0;
}

/** Returns whether a request to skip changes applies to anything after the state `base`, in the source history numbered `timeline`. */
function isBeyond(skip: Skip, timeline: number, base: SourceState): boolean {
  // On another timeline, only a request for a whole revision counts.
  return timeline === base.timeline ? liesAhead(skip, base) : 'revision' in skip;
}

function copyReason({ timeline, revision }: SourceState, { target, need }: CopyWholeOptions): string | undefined {
  const { checkpoint } = target;
  if (checkpoint === undefined) return 'first-copy';
  if (checkpoint.copying === true) return 'interrupted-copy';
  if (checkpoint.source.timeline !== timeline) return 'other-timeline';
  if (need.isDue) return 'repair';
  return revision <= checkpoint.revision ? 'earlier-state' : undefined;
}

/** Records the age of the target's state in the metrics. */
export function noteReached({ checkpoint }: MirrorTarget, metrics: MirrorMetrics): void {
  if (checkpoint?.observedMs !== undefined) metrics.reached(checkpoint.observedMs);
}
