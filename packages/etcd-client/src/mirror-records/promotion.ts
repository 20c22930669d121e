import { EtcdOpsError, type RestoreTarget } from '@etcd-ops/core';
import type { Checkpoint, Orders } from './checkpoint.ts';
import { mayHaveSkipped, skipsOn } from './skips.ts';

type Position = Pick<Checkpoint, 'revision' | 'source'>;

/** Whether the target is at the revision where the mirror was ordered to end, or behind it. */
export function hasReachedEnd({ promoteAt, promoteTimeline }: Orders, { revision, source }: Position): boolean {
  if (typeof promoteAt !== 'number') return false;
  const timeline = promoteTimeline ?? source.timeline;
  return source.timeline > timeline || (source.timeline === timeline && revision >= promoteAt);
}

/**
 * Whether the target has a part of a revision that the orders exclude: the mirror ends before it, or skips it. Never after earlier skips: the
 * comparison that undoes the part would also bring back what they left out.
 */
export function mustUndoPart(orders: Orders, position: Position & Pick<Checkpoint, 'part'>): boolean {
  const { revision, source, part } = position;
  if (part === undefined) return false;
  const skips = skipsOn(source.timeline, orders);
  if (mayHaveSkipped(skips, revision)) return false;
  return hasReachedEnd(orders, position) || skips.some((skip) => 'revision' in skip && skip.revision === revision + 1);
}

/** Whether the ordered end lies on a timeline that only the repository leads to: the event stream has the same number earlier. */
export function endsOnLaterTimeline({ promoteTimeline = 0 }: Orders, { source }: Position): boolean {
  return promoteTimeline > source.timeline;
}

/** The backups lack what a single run needs to carry out a promotion. */
export function endNotStored({ promoteAt }: Orders): EtcdOpsError {
  return new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message: `The mirror is ordered to end at ${typeof promoteAt === 'number' ? `revision ${promoteAt}` : 'the newest state'}, and the backups do not lead there`,
    facts: { ofMirror: 'end-not-stored' },
    remedy:
      'Run it again after the next backup, promote at another revision, or withdraw the order with `etcd-ops mirror resume`.',
  });
}

/** The ordered end as a state of the repository; undefined: there is none, or it is the newest one. */
export function orderedState({ promoteAt, promoteTimeline }: Orders): RestoreTarget | undefined {
  if (typeof promoteAt !== 'number') return undefined;
  return {
    kind: 'revision',
    revision: promoteAt,
    ...(promoteTimeline === undefined ? {} : { timeline: promoteTimeline }),
  };
}
