import { chooseDeltas, EtcdOpsError, keyBytes, systemClock } from '@etcd-ops/core';
import {
  atTarget,
  isRepairRequested,
  KeyMapping,
  refusePattern,
  type Checkpoint,
  type Skip,
} from '@etcd-ops/etcd-client/mirror-records';
import type { LocalizedText } from '@etcd-ops/texts';
import {
  hasBegun,
  storedEnd,
  storedTimelines,
  type LoadedMirror,
  type SourceHead,
  type StoredTimeline,
} from './mirror-context.ts';
import type { MirrorRequest, NamedRevision } from './mirror-request.ts';
import { requireAhead } from './request-skips.ts';

export interface SkipPlan {
  kind: 'skip';
  skips: Skip[];
  notes: LocalizedText[];
}

/** How far the mirror has copied, together with the source's newest revision and the timelines in the source's backups. */
export interface ReplayRange {
  checkpoint: Checkpoint;
  live: SourceHead | undefined;
  /** The timelines in the source's backups. It is undefined if no backups can be read. */
  timelines: readonly StoredTimeline[] | undefined;
}

/**
 * Plans `etcd-ops mirror skip`, which keeps source changes, such as an accidental deletion, from reaching the mirror's target. Skipping
 * works only if the mirror replays changes one by one. It cannot do so if revisions are missing from the backups, or if the source has been
 * restored. The mirror then copies all keys at a later revision, which already includes the unwanted changes.
 * @throws EtcdOpsError USAGE if the request would have no effect.
 */
export async function planSkips(
  request: Extract<MirrorRequest, { kind: 'skip' | 'skip-deletions' }>,
  mirror: LoadedMirror,
): Promise<SkipPlan> {
  const checkpoint = mirror.target.checkpoint!;
  const beforeMs = systemClock.now();
  const range = {
    checkpoint,
    live: await mirror.source.liveHead(checkpoint),
    timelines: await storedTimelines(mirror),
  };
  const skips: Skip[] =
    request.kind === 'skip'
      ? request.revisions.map((named) => skipOfRevision(named, range))
      : [skipOfDeletions(request.prefix, beforeMs, range)];
  // A mirror without backups replays changes only as long as it can resume its watch.
  if (mirror.source.backups === undefined && !(await canResumeWatch(mirror, range))) throw notReplayed();
  const notes =
    request.kind === 'skip' ? notesOfFuture(request.revisions, range) : await notesOfPrefix(request.prefix, mirror);
  // Nothing could be read about the source, so the checks above had no data.
  if (range.live === undefined && (range.timelines?.length ?? 0) === 0) {
    notes.push(unchecked(checkpoint.source.timeline));
  }
  return { kind: 'skip', skips, notes };
}

/** Builds the request to skip one revision. Throws USAGE unless the mirror has yet to replay that revision. */
export function skipOfRevision({ revision, timeline: namedTimeline }: NamedRevision, range: ReplayRange): Skip {
  const { checkpoint, timelines } = range;
  const mirrorTimeline = checkpoint.source.timeline;
  const newest = newestTimeline(range);
  const stored = timelines?.find(({ timeline }) => timeline === newest);
  // A revision without a timeline belongs to the newest timeline, unless that timeline's backups begin only after the revision.
  const isOnNewest = newest === mirrorTimeline || stored === undefined || hasBegun(stored, revision - 1);
  const skip = { revision, timeline: namedTimeline ?? (isOnNewest ? newest : mirrorTimeline) };
  requireAhead(skip, checkpoint);
  if (skip.timeline > newest) throw noTimeline(skip.timeline, newest);
  if (skip.timeline < newest) throw forked(mirrorTimeline, newest);
  // The mirror switches to a new timeline by copying a full snapshot, so the skip can be checked only once there is one.
  if (newest > mirrorTimeline && (stored?.fulls.length ?? 0) === 0) {
    throw timelines === undefined ? forked(mirrorTimeline, newest) : notStored(newest);
  }
  // A revision after the end of the backups comes from the event stream, change by change.
  if (stored === undefined || revision > replayedEnd(stored, range)) return skip;
  // The mirror reaches the preceding revision either by replaying changes from its current position, or by copying a full snapshot.
  const starts = [
    ...stored.fulls.map((full) => full.revision),
    ...(newest === mirrorTimeline ? [checkpoint.revision] : []),
  ];
  // Take the latest start before the revision (-1 if there is none), and require unbroken deltas from there.
  const start = starts.reduce((latest, one) => (one < revision ? Math.max(latest, one) : latest), -1);
  if (start < 0 || chooseDeltas(stored.deltas, start, replayedEnd(stored, range)) === undefined) throw notReplayed();
  return skip;
}

/** Builds the request to skip the deletions below a prefix. Throws USAGE unless the mirror will replay changes one by one. */
export function skipOfDeletions(deletionsBelow: string, beforeMs: number, range: ReplayRange): Skip {
  const { checkpoint, live, timelines } = range;
  const mirrorTimeline = checkpoint.source.timeline;
  if (newestTimeline(range) > mirrorTimeline) throw forked(mirrorTimeline, newestTimeline(range));
  const stored = timelines?.find(({ timeline }) => timeline === mirrorTimeline);
  // `chooseDeltas` returns undefined if the deltas have a gap.
  const isReplayed =
    stored === undefined || chooseDeltas(stored.deltas, checkpoint.revision, replayedEnd(stored, range)) !== undefined;
  if (!isReplayed) throw notReplayed();
  return { deletionsBelow, beforeMs, ...(live === undefined ? {} : { upTo: live }) };
}

function newestTimeline({ checkpoint, live, timelines }: ReplayRange): number {
  return Math.max(checkpoint.source.timeline, live?.timeline ?? 0, timelines?.at(-1)?.timeline ?? 0);
}

/**
 * Returns the revision up to which the mirror must replay changes from the backups. For the source's current timeline, that is the end of
 * the newest delta, even if a newer full snapshot exists. Later changes are still in the NATS event stream.
 */
function replayedEnd(stored: StoredTimeline, { live }: ReplayRange): number {
  return storedEnd(live?.timeline === stored.timeline ? { fulls: [], deltas: stored.deltas } : stored);
}

/** Returns whether a mirror of a running cluster can resume with a watch, instead of copying the source's newest state. */
async function canResumeWatch({ source, target }: LoadedMirror, { checkpoint, live }: ReplayRange): Promise<boolean> {
  // A pending comparison or repair makes the mirror copy the source's newest state.
  if (checkpoint.mustCompare === true || isRepairRequested(target)) return false;
  if (live === undefined) return true;
  // `open` returns undefined if the source has compacted the mirror's revision.
  await using state = await source.open(checkpoint);
  return state !== undefined;
}

/** Warns about revisions that the source has not reached yet. */
function notesOfFuture(revisions: readonly NamedRevision[], { live }: ReplayRange): LocalizedText[] {
  const future = revisions
    .map(({ revision }) => revision)
    .filter((revision) => revision > (live?.revision ?? Infinity));
  if (future.length === 0) return [];
  return [
    {
      en: `the source cluster is only at revision ${live!.revision}: whatever it later writes as revision ${future.join(', ')} will be skipped`,
      zh: `源目前只到 revision ${live!.revision}：它之后写为 ${future.join('、')} 的任何内容都会被跳过`,
    },
  ];
}

/** Warns if the target has no mirrored key below the prefix. Throws USAGE instead if that prefix looks like a pattern. */
async function notesOfPrefix(prefix: string, { keys, target }: LoadedMirror): Promise<LocalizedText[]> {
  const { checkpoint } = target;
  const targetPrefix = atTarget(keyBytes(prefix), new KeyMapping(checkpoint!.prefix, checkpoint!.toPrefix));
  const hasKeys =
    targetPrefix !== undefined && (await keys.scan(targetPrefix, { keysOnly: true }).next()).done !== true;
  if (hasKeys) return [];
  // The user may have meant a pattern, such as `/app/*`. That is an error instead of a warning.
  refusePattern(prefix, '--deletions-below');
  return [
    {
      en: `the target cluster has no mirrored key below ${prefix}; give the prefix as it is written in the source cluster`,
      zh: `镜像在目标中没有 ${prefix} 下的 key；该前缀应为源中的前缀`,
    },
  ];
}

function unchecked(timeline: number): LocalizedText {
  return {
    en: `neither the source cluster nor its backups could be read, so the request to skip changes was not checked. The request applies to timeline ${timeline}, and will have no effect if the source cluster is restored from a backup`,
    zh: `无法读取源及其备份，因此未能核对该请求：它只对时间线 ${timeline} 有效，源被恢复后不再适用`,
  };
}

const END_BEFORE =
  'To keep the change out of the target cluster, promote the mirror at an earlier revision: `etcd-ops mirror promote REVISION`.';

function forked(timeline: number, newest: number): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: `This change cannot be skipped: the source cluster has started timeline ${newest} (a new history, for example after a restore). The mirror switches from timeline ${timeline} to the new one by copying all keys at once, not change by change`,
    facts: { ofMirror: 'skip-forked', timeline, newest },
    remedy: `If the mirror has access to the backups, individual revisions of the new timeline can be skipped; \`etcd-ops history\` shows them. ${END_BEFORE}`,
  });
}

function noTimeline(timeline: number, newest: number): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: `The source cluster has no timeline ${timeline}: its newest known timeline (backup history) is ${newest}`,
    facts: { ofMirror: 'skip-no-timeline', timeline, newest },
    remedy:
      'Give only the revision number, such as 1234, with nothing before it. `etcd-ops history` lists the revisions of a key.',
  });
}

function notStored(newest: number): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: `The source cluster has started timeline ${newest} (a new backup history). That timeline has no full snapshot yet, so it is unknown whether this change can be skipped`,
    facts: { ofMirror: 'skip-not-stored', newest },
    remedy: (say) =>
      `Run \`etcd-ops mirror pause\`, and repeat this command when ${say.command('list')} shows that timeline.`,
  });
}

function notReplayed(): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message:
      'This change cannot be skipped: the individual changes are not available to the mirror, so it copies all keys from a later state of the source. That state already includes this change',
    facts: { ofMirror: 'skip-not-replayed' },
    remedy: `Undo the change in the source cluster (for deletions, with \`etcd-ops undelete\`). ${END_BEFORE}`,
  });
}
