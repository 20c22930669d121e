import { EtcdOpsError, type RestoreTarget } from '@etcd-ops/core';
import type { Checkpoint, Orders } from './checkpoint.ts';
import { mayHaveSkipped, skipsOn } from './skips.ts';

type Position = Pick<Checkpoint, 'revision' | 'source'>;

/**
 * Returns whether the target has reached or passed the revision at which the mirror is to be promoted. A promotion ends the mirror and
 * hands the target over to its clients.
 * `Orders` are the operator's stored instructions to the mirror.
 */
export function hasReachedEnd({ promoteAt, promoteTimeline }: Orders, { revision, source }: Position): boolean {
  if (typeof promoteAt !== 'number') return false;
  const timeline = promoteTimeline ?? source.timeline;
  return source.timeline > timeline || (source.timeline === timeline && revision >= promoteAt);
}

/**
 * A large revision is mirrored in several transactions, and `part` is set while it is incomplete. Returns whether that partial revision
 * must be rolled back, because the mirror is to end before it or to skip it. Returns false after earlier skips: the rollback resynchronises
 * with the source, which would apply the skipped changes too.
 */
export function mustUndoPart(orders: Orders, position: Position & Pick<Checkpoint, 'part'>): boolean {
  const { revision, source, part } = position;
  if (part === undefined) return false;
  const skips = skipsOn(source.timeline, orders);
  if (mayHaveSkipped(skips, revision)) return false;
  return hasReachedEnd(orders, position) || skips.some((skip) => 'revision' in skip && skip.revision === revision + 1);
}

/**
 * Returns whether the promotion revision is on a later timeline (a new history of the source, as after a restore). The mirror must then
 * read the backups, because the live event stream would reach the same revision number on the current timeline first.
 */
export function endsOnLaterTimeline({ promoteTimeline = 0 }: Orders, { source }: Position): boolean {
  return promoteTimeline > source.timeline;
}

/** Builds the error for a single run of a mirror whose backups do not reach the state to promote. */
export function endNotStored({ promoteAt }: Orders): EtcdOpsError {
  return new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message: `The mirror is ordered to end at ${typeof promoteAt === 'number' ? `revision ${promoteAt}` : 'the newest state'}, and the backups do not lead there`,
    facts: { ofMirror: 'end-not-stored' },
    remedy:
      'Run it again after the next backup, promote at another revision, or withdraw the order with `etcd-ops mirror resume`.',
  });
}

/** Returns the promotion revision as a restore target. It is undefined without a promotion, and for one at the newest state. */
export function orderedState({ promoteAt, promoteTimeline }: Orders): RestoreTarget | undefined {
  if (typeof promoteAt !== 'number') return undefined;
  return {
    kind: 'revision',
    revision: promoteAt,
    ...(promoteTimeline === undefined ? {} : { timeline: promoteTimeline }),
  };
}
