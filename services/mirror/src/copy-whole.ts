import {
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
 * Makes a mirror's target equal to a state of the source by writing all differences, and updates the log and the metrics. Warns if the copy
 * may have applied changes that the user told the mirror to skip.
 * @param fallbackReason Why the changes up to this state cannot be replayed one by one. It is logged if the copy has no other reason.
 */
export async function copyWhole(state: SourceState, options: CopyWholeOptions, fallbackReason: string): Promise<void> {
  const { target, copier, need, logger, metrics, base } = options;
  const { timeline, revision } = state;
  metrics.state('copying');
  const reason = copyReason(state, options) ?? fallbackReason;
  logger.info('mirror-compared', { timeline, revision, reason });
  // Restoring the source begins a new timeline. The new timeline may contain changes that the user asked to skip on the old timeline, so
  // use the skip requests of both.
  // With `base`, the copy honours the skips up to that state, so only the later ones can be undone.
  const skips = [...new Set([timeline, target.checkpoint?.source.timeline ?? timeline])].flatMap((one) =>
    skipsOn(one, target.requests).filter((skip) => base === undefined || isBeyond(skip, one, base)),
  );
  // An interrupted copy without a base may have been a repair.
  const isRepair = need.isDue || (target.checkpoint?.copying === true && base === undefined);
  const written = await copier.copy(state, base, isRepair);
  need.isDue = false;
  noteReached(target, metrics);
  logger.info('mirror-equal', { timeline, revision, written });
  if (!isRepair && mayHaveSkipped(skips, revision)) {
    logger.warn('mirror-skips-undone', { timeline, revision });
  }
  // Checks whether other clients wrote to the range during the copy.
  await need.judge();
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
