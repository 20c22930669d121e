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
  /** See `StateCopier.copy`. */
  base?: SourceState | undefined;
  target: MirrorTarget;
  copier: StateCopier;
  need: ComparisonNeed;
  logger: Logger;
  metrics: MirrorMetrics;
}

/**
 * Resyncs the target to a state of the source with `StateCopier`, and updates the log and the metrics.
 * @param lacking The reason to log if the copy is needed only because the changes up to this state cannot be replayed.
 */
export async function copyWhole(state: SourceState, options: CopyWholeOptions, lacking: string): Promise<void> {
  const { target, copier, need, logger, metrics, base } = options;
  const { timeline, revision } = state;
  metrics.state('copying');
  const reason = reasonFor(state, options) ?? lacking;
  logger.info({ timeline, revision, reason }, 'The mirror compares its target with a state of the source');
  // A new timeline can continue the old one after what was skipped there.
  const skips = [...new Set([timeline, target.checkpoint?.source.timeline ?? timeline])].flatMap((one) =>
    skipsOn(one, target.orders).filter((skip) => base === undefined || isBeyond(skip, one, base)),
  );
  const written = await copier.copy(state, base);
  need.isDue = false;
  noteReached(target, metrics);
  logger.info({ timeline, revision, written }, 'The target of the mirror is equal to a state of the source');
  if (mayHaveSkipped(skips, revision)) {
    logger.warn(
      { timeline, revision },
      'The mirror wrote the difference of two states, which includes skipped changes',
    );
  }
  await need.judge();
}

/** Whether a skip concerns changes of a timeline that follow the base. */
function isBeyond(skip: Skip, timeline: number, base: SourceState): boolean {
  return timeline === base.timeline ? liesAhead(skip, base) : 'revision' in skip;
}

function reasonFor({ timeline, revision }: SourceState, { target, need }: CopyWholeOptions): string | undefined {
  const { checkpoint } = target;
  if (checkpoint === undefined) return 'first-copy';
  if (checkpoint.copying === true) return 'interrupted-copy';
  if (checkpoint.source.timeline !== timeline) return 'other-timeline';
  if (need.isDue) return 'repair';
  return revision <= checkpoint.revision ? 'earlier-state' : undefined;
}

/** Reports how old the state of the target is. */
export function noteReached({ checkpoint }: MirrorTarget, metrics: MirrorMetrics): void {
  if (checkpoint?.observedMs !== undefined) metrics.reached(checkpoint.observedMs);
}
