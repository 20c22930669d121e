import { systemClock } from '@etcd-ops/core';
import { readCompared, readLeaseRecords, readSignsOfLife, type Checkpoint } from '@etcd-ops/etcd-client/mirror-records';
import { loadMirror, sourceHead, type LoadedMirror, type MirrorContext } from './mirror-context.ts';
import type { MirrorPosition, MirrorStatus } from './mirror-result.ts';

/** Reads the status of a mirror from the `checkpoint` and `requests` in its target cluster, and measures its lag behind the source. */
export async function readMirrorStatus(context: MirrorContext): Promise<MirrorStatus> {
  const { keys, name } = context;
  const mirror = await loadMirror(context);
  const { checkpoint, requests } = mirror.target;
  const { skips = [], promoteAt, promotedMs } = requests;
  const head = await sourceHead(mirror);
  // If the source's history has diverged from what the mirror copied, their revision numbers cannot be compared.
  const behindRevisions =
    checkpoint === undefined || head?.timeline !== checkpoint.source.timeline
      ? undefined
      : Math.max(0, head.revision - checkpoint.revision);
  const compared = await readCompared(keys, name);
  return {
    name,
    ...(await observeState(mirror)),
    ...(checkpoint && mirrorPosition(checkpoint)),
    leases: (await readLeaseRecords(keys, name)).length,
    skips: skips.map((skip) =>
      'revision' in skip ? skip : { deletionsBelow: skip.deletionsBelow, before: isoTime(skip.beforeMs) },
    ),
    headRevision: head?.revision,
    headTimeline: head?.timeline,
    behindRevisions,
    lagSeconds: behindRevisions === 0 ? 0 : ageSeconds(checkpoint?.observedMs),
    changedKey: checkpoint?.changedKey,
    compared: compared && {
      at: isoTime(compared.atMs),
      revision: compared.revision,
      keys: compared.keys,
      differences: compared.differences,
      named: compared.named,
    },
    promoteAt: promotedMs === undefined ? promoteAt : undefined,
    promotedAt: promotedMs === undefined ? undefined : isoTime(promotedMs),
  };
}

export function mirrorPosition({ source, prefix, toPrefix, revision, observedMs, part }: Checkpoint): MirrorPosition {
  const observedAt = observedMs === undefined ? undefined : isoTime(observedMs);
  return { ...source, prefix, toPrefix, revision, observedAt, part };
}

/**
 * Determines the state of a mirror. The progress that is recorded in the target does not show whether the mirror is still alive. The state
 * "following" is therefore reported only if a mirror process is also running and making progress.
 */
async function observeState(
  mirror: LoadedMirror,
): Promise<Pick<MirrorStatus, 'state' | 'reason' | 'failure' | 'isRunning'>> {
  const { keys, name } = mirror;
  const { checkpoint, requests } = mirror.target;
  if (requests.promotedMs !== undefined) return { state: 'promoted' };
  if (checkpoint === undefined) return { state: 'new' };
  // The signs of life are the mirror's heartbeats.
  const signs = await readSignsOfLife(keys, name);
  const isRunning = signs.length > 0;
  // `changedKey` is a mirrored key that another client has written in the target.
  if (checkpoint.changedKey !== undefined) return { state: 'stopped', reason: 'foreign-write', isRunning };
  if (requests.paused === true) return { state: 'paused', isRunning };
  if (!isRunning) {
    // etcd's alarms are used only to explain why the mirror has stopped, so it is not an error if the user may not list them.
    const alarms = await keys.alarms().catch(() => []);
    const reason = alarms.some(({ kind }) => kind === 'NOSPACE') ? 'target-full' : 'not-running';
    return { state: 'stopped', reason, isRunning };
  }
  if (signs.every(({ isStalled }) => isStalled)) {
    return { state: 'stalled', reason: 'no-progress', failure: signs[0]!.failure, isRunning };
  }
  return { state: checkpoint.copying === true ? 'copying' : 'following', isRunning };
}

function ageSeconds(timeMs: number | undefined): number | undefined {
  return timeMs === undefined ? undefined : Math.max(0, systemClock.now() - timeMs) / 1_000;
}

function isoTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
