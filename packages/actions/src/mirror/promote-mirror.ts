import { comparePositions, EtcdOpsError, pollUntil, systemClock, type Warning } from '@etcd-ops/core';
import { KeyMapping, readLeaseRecords, type StoredRequests } from '@etcd-ops/etcd-client/mirror-records';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { ResolvedMoment } from '../moment/resolve-moment.ts';
import { unstoredWarnings } from '../moment/unstored-changes.ts';
import { readBackupWriters, writerOf } from '../restore/backup-origin.ts';
import { isNewestState } from '../restore/newest-state.ts';
import { awaitPromotion } from './await-promotion.ts';
import { changeRequests, hasBegun, storedTimelines, type LoadedMirror, type MirrorBackups } from './mirror-context.ts';
import type { MirrorRequest } from './mirror-request.ts';
import type { ClientChanges } from './mirror-result.ts';

const STORED_POLL_MS = 1_000;
/** A key that exists in every Kubernetes cluster. */
const KUBERNETES_KEY = `${REGISTRY_PREFIX}/namespaces/kube-system`;

/** The source revision at which the mirror is to stop. Revision numbers can repeat after a restore, so the timeline is given too. */
type Goal = Pick<StoredRequests, 'promoteAt' | 'promoteTimeline'>;

export interface PromotionPlan {
  kind: 'promote';
  goal: Goal;
  /** The warnings from looking up, in the backups, the revision at which the mirror is to stop. */
  warnings?: Warning[];
}

/** Determines the source revision at which a mirror is to stop, so that its target can be promoted to serve clients. */
export async function planPromotion(
  { at, timeMs, pin }: Extract<MirrorRequest, { kind: 'promote' }>,
  mirror: LoadedMirror,
): Promise<PromotionPlan> {
  const kind = 'promote';
  // The mirror is already promoted, so there is nothing to plan.
  if (mirror.target.requests.promotedMs !== undefined) return { kind, goal: {} };
  if (timeMs !== undefined) return promotionTo(await awaitTime(mirror, timeMs));
  if (pin !== undefined) return promotionTo(await requireBackups(mirror).resolve({ kind: 'snapshot', key: pin }));
  if (at === undefined) {
    // Read the backups only if this process copies the remaining changes itself. A running mirror reads the NATS event stream instead, and
    // its promotion must work even if the store was lost with the source.
    const newest = mirror.source.catchUp && (await mirror.source.backups?.resolve({ kind: 'latest' }));
    // Only the warnings are taken from the backups. The goal stays `latest`.
    return { ...(newest && promotionTo(newest)), kind, goal: { promoteAt: 'latest' } };
  }
  return {
    kind,
    goal: { promoteAt: at.revision, promoteTimeline: at.timeline ?? (await findTimeline(mirror, at.revision)) },
  };
}

/** Asks the mirror to stop at the planned revision, so that clients can use its target cluster. Waits until the mirror has stopped. */
export async function promote({ goal }: PromotionPlan, mirror: LoadedMirror): Promise<void> {
  const { target } = mirror;
  const { revision: position, source } = target.checkpoint!;
  const { promoteAt, promoteTimeline = source.timeline } = goal;
  const isPast =
    typeof promoteAt === 'number' &&
    (promoteTimeline === source.timeline ? promoteAt < position : promoteTimeline < source.timeline);
  if (isPast) {
    throw new EtcdOpsError('USAGE', {
      message: `The mirror cannot be promoted at revision ${promoteAt}, because it is already at revision ${position}`,
      facts: { ofMirror: 'end-passed', revision: promoteAt, position },
      remedy: 'For an earlier state, run `etcd-ops mirror --from-repository --revision N --replace`.',
    });
  }
  // A promotion also ends a pause, and replaces the goal of an earlier promotion.
  await changeRequests(target, (requests) => {
    const { paused: _, promoteTimeline: __, ...others } = requests;
    return { ...others, ...goal };
  });
  await awaitPromotion(mirror);
}

/**
 * Returns the newest timeline that began at or before a revision, as `etcd-ops history` does. Without backups, returns the timeline that
 * the mirror is copying.
 */
async function findTimeline(mirror: LoadedMirror, revision: number): Promise<number> {
  const position = mirror.target.checkpoint!;
  if (revision === position.revision) return position.source.timeline;
  const found = (await storedTimelines(mirror))?.findLast((stored) => hasBegun(stored, revision));
  // The mirror never returns to an earlier timeline.
  return Math.max(found?.timeline ?? 0, position.source.timeline);
}

function promotionTo({ plan: { revision, timeline, warnings } }: ResolvedMoment): PromotionPlan {
  return { kind: 'promote', goal: { promoteAt: revision, promoteTimeline: timeline }, warnings };
}

function requireBackups({ source: { backups } }: LoadedMirror): MirrorBackups {
  if (backups !== undefined) return backups;
  throw new EtcdOpsError('USAGE', {
    message: 'This mirror does not read backups, so it cannot look up the revision for a time or a backup name',
    facts: { ofMirror: 'end-without-backups' },
    remedy: 'Give a revision instead, for example: `etcd-ops mirror promote 184467`.',
  });
}

/**
 * Resolves a time to a revision, waiting until the backups reach that time.
 * @throws EtcdOpsError TIME_NOT_RESTORABLE if the wait times out. An earlier revision is not used instead, because a promotion cannot be
 * repeated.
 */
async function awaitTime(mirror: LoadedMirror, timeMs: number): Promise<ResolvedMoment> {
  const { waitMs, signal, onProgress } = mirror;
  if (timeMs > systemClock.now()) {
    throw new EtcdOpsError('USAGE', {
      message: `${new Date(timeMs).toISOString()} lies in the future`,
      facts: { ofMirror: 'end-in-future' },
      remedy: 'Give a time in the past, or omit the time to use the newest state.',
    });
  }
  const backups = requireBackups(mirror);
  // The end of the backups at the last attempt, as revision@timeline.
  let backupsEnd: string | undefined;
  const probe = async (): Promise<ResolvedMoment | undefined> => {
    const resolved = await backups.resolve({ kind: 'time', timeMs });
    if (!(await mayLackChanges(resolved, mirror))) return resolved;
    if (backupsEnd === undefined) {
      onProgress?.({
        en: 'the backups end before the requested time; waiting for newer backups',
        zh: '备份尚未到达该时间，正在等待',
      });
    }
    backupsEnd = `${resolved.plan.revision}@${resolved.plan.timeline}`;
    return undefined;
  };
  const reached = await pollUntil(probe, { everyMs: STORED_POLL_MS, timeoutMs: waitMs, signal });
  if (reached !== undefined) return reached;
  const time = new Date(timeMs).toISOString();
  throw new EtcdOpsError('TIME_NOT_RESTORABLE', {
    message: `The mirror is not promoted: the backups end at revision ${backupsEnd}, and changes from before ${time} may be missing`,
    facts: { ofMirror: 'time-not-stored', end: backupsEnd, time },
    remedy: `Fix the problems that \`etcd-ops status\` reports, and repeat this command. To promote without those changes, run \`etcd-ops mirror promote ${backupsEnd}\`.`,
  });
}

/** Returns whether changes from before the requested time may be missing: the source is ahead of the backups, or its state is unknown. */
async function mayLackChanges({ plan, backups }: ResolvedMoment, mirror: LoadedMirror): Promise<boolean> {
  const { store, inventory } = backups;
  // Changes can be missing only if the time lies after the end of the backups, so that it has resolved to their newest state.
  const isAfterEnd = plan.warnings.some(({ id }) =>
    ['timeAfterLastCapture', 'timeAfterBackups', 'newerTimelineTooYoung'].includes(id),
  );
  if (!isAfterEnd || !isNewestState(plan, inventory)) return false;
  const live = await mirror.source.liveHead(mirror.target.checkpoint!);
  if (live === undefined && unstoredWarnings(backups).length > 0) return true;
  const writer = writerOf(await readBackupWriters(store, inventory, mirror.signal), plan.timeline);
  if ((writer?.record.headRevision ?? 0) > plan.revision) return true;
  // The source is ahead if it is on a later timeline, or at a later revision of the same one.
  return comparePositions(live, plan) > 0;
}

/** Returns what clients must change to move to the promoted target: endpoints, key prefix, the revision to watch from, and leases. */
export async function clientChanges({ endpoints, target, keys, name }: LoadedMirror): Promise<ClientChanges> {
  const { prefix, toPrefix, revision } = target.checkpoint!;
  const leases = await readLeaseRecords(keys, name);
  const kubernetesKey = new KeyMapping(prefix, toPrefix).toTarget(Buffer.from(KUBERNETES_KEY));
  return {
    endpoints,
    ...(prefix === toPrefix ? {} : { prefix, toPrefix }),
    sourceRevision: revision,
    // Clients may have written to the target since the promotion. A watch from this revision includes all those writes.
    watchFrom: target.checkpointRevision + 1,
    leases: leases.length,
    ...(leases.length === 0
      ? {}
      : { leaseSecondsMin: leases.reduce((min, { ttlSeconds }) => Math.min(min, ttlSeconds), Infinity) }),
    isKubernetes: kubernetesKey !== undefined && (await keys.read([kubernetesKey])).length > 0,
  };
}
