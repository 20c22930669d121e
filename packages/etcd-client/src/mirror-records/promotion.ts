import { EtcdOpsError, type RestoreTarget } from '@etcd-ops/core';
import type { Checkpoint, StoredRequests } from './checkpoint.ts';
import { mayHaveSkipped, skipsOn } from './skips.ts';

type Position = Pick<Checkpoint, 'revision' | 'source'>;

/** Returns whether the target has reached or passed the revision at which the mirror is to be promoted. */
export function hasReachedEnd({ promoteAt, promoteTimeline }: StoredRequests, { revision, source }: Position): boolean {
  // `promoteAt` may also be absent, or `latest`.
  if (typeof promoteAt !== 'number') return false;
  const timeline = promoteTimeline ?? source.timeline;
  return source.timeline > timeline || (source.timeline === timeline && revision >= promoteAt);
}

/**
 * Returns whether the mirror must roll back a revision that it has only partly written. A large revision is mirrored in several
 * transactions, and `part` is set while the revision is incomplete. A rollback is needed if the mirror is told to skip that revision, or to
 * stop before it. However, the result is false if the mirror has skipped earlier changes. A rollback resynchronises the target with the
 * source, and would therefore apply those skipped changes too.
 */
export function mustUndoPart(requests: StoredRequests, position: Position & Pick<Checkpoint, 'part'>): boolean {
  const { revision, source, part } = position;
  if (part === undefined) return false;
  const skips = skipsOn(source.timeline, requests);
  if (mayHaveSkipped(skips, revision)) return false;
  return (
    // `revision` is the last complete revision, so the partly written one is the next.
    hasReachedEnd(requests, position) || skips.some((skip) => 'revision' in skip && skip.revision === revision + 1)
  );
}

/**
 * Returns whether the mirror has been told to stop at a revision on a later timeline. In this case the mirror must read from the backups.
 * If it followed the live changes instead, it would reach the same revision number too early, on its current timeline.
 */
export function endsOnLaterTimeline({ promoteTimeline = 0 }: StoredRequests, { source }: Position): boolean {
  return promoteTimeline > source.timeline;
}

/** Builds the error for a one-time run of a mirror, when the backups end before the revision at which the mirror was told to stop. */
export function endNotStored({ promoteAt }: StoredRequests): EtcdOpsError {
  return new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message: `The mirror is set to be promoted (to stop mirroring) at ${typeof promoteAt === 'number' ? `revision ${promoteAt}` : 'the newest state'}, but the backups do not reach that state`,
    facts: { ofMirror: 'end-not-stored' },
    remedy:
      'Run the mirror again after the next backup, promote it at another revision, or cancel the promotion with `etcd-ops mirror resume`.',
  });
}

/** Returns the revision of the requested promotion as a restore target, or undefined if there is none or it is for the newest state. */
export function promotionState({ promoteAt, promoteTimeline }: StoredRequests): RestoreTarget | undefined {
  if (typeof promoteAt !== 'number') return undefined;
  return {
    kind: 'revision',
    revision: promoteAt,
    ...(promoteTimeline === undefined ? {} : { timeline: promoteTimeline }),
  };
}
