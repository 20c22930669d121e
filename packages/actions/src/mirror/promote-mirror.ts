import { EtcdOpsError, pollUntil, systemClock } from '@etcd-ops/core';
import { KeyMapping, readLeaseRecords, type Orders } from '@etcd-ops/etcd-client/mirror-records';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { awaitPromotion } from './await-promotion.ts';
import { changeOrders, hasBegun, sourceHead, storedTimelines, type LoadedMirror } from './mirror-context.ts';
import type { MirrorOrder } from './mirror-request.ts';
import type { ClientChanges } from './mirror-result.ts';

const STORED_POLL_MS = 1_000;
/** Every Kubernetes has this key. */
const KUBERNETES_KEY = `${REGISTRY_PREFIX}/namespaces/kube-system`;

/** The source revision at which the mirror is to stop. It comes with its timeline, because revision numbers can repeat after a restore. */
type Goal = Pick<Orders, 'promoteAt' | 'promoteTimeline'>;

export interface PromotionPlan {
  kind: 'promote';
  goal: Goal;
}

/** Resolves the point of the source at which a mirror stops, so that its target can be promoted to serve clients. */
export async function planPromotion(
  { at, timeMs }: Extract<MirrorOrder, { kind: 'promote' }>,
  mirror: LoadedMirror,
): Promise<PromotionPlan> {
  const kind = 'promote';
  if (mirror.target.orders.promotedMs !== undefined) return { kind, goal: {} };
  if (timeMs !== undefined) return { kind, goal: await goalAt(mirror, timeMs) };
  if (at === undefined) return { kind, goal: { promoteAt: 'latest' } };
  return {
    kind,
    goal: { promoteAt: at.revision, promoteTimeline: at.timeline ?? (await findTimeline(mirror, at.revision)) },
  };
}

/** Asks the mirror to end, and waits until it has. */
export async function promote({ goal }: PromotionPlan, mirror: LoadedMirror): Promise<void> {
  const { target } = mirror;
  const { revision: position, source } = target.checkpoint!;
  const { promoteAt, promoteTimeline = source.timeline } = goal;
  const isPast =
    typeof promoteAt === 'number' &&
    (promoteTimeline === source.timeline ? promoteAt < position : promoteTimeline < source.timeline);
  if (isPast) {
    throw new EtcdOpsError('USAGE', {
      message: `The mirror is at revision ${position} already, after ${promoteAt}`,
      facts: { ofMirror: 'end-passed', revision: promoteAt, position },
      remedy: 'For an earlier state, run `etcd-ops mirror --from-repository --revision N --replace`.',
    });
  }
  await changeOrders(target, (orders) => {
    const { paused: _, promoteTimeline: __, ...others } = orders;
    return { ...others, ...goal };
  });
  await awaitPromotion(mirror);
}

/** The newest timeline that has begun by a revision, which `etcd-ops history` shows, too. Without backups it is that of the mirror. */
async function findTimeline(mirror: LoadedMirror, revision: number): Promise<number> {
  const position = mirror.target.checkpoint!;
  if (revision === position.revision) return position.source.timeline;
  const found = (await storedTimelines(mirror))?.findLast((stored) => hasBegun(stored, revision));
  return Math.max(found?.timeline ?? 0, position.source.timeline);
}

/** Finds the last revision that is certain to be no later than a time, as soon as the backups reach that far. */
async function goalAt(mirror: LoadedMirror, timeMs: number): Promise<Goal> {
  const { source, waitMs, signal } = mirror;
  const { backups } = source;
  if (timeMs > systemClock.now()) {
    throw new EtcdOpsError('USAGE', {
      message: `${new Date(timeMs).toISOString()} lies in the future`,
      facts: { ofMirror: 'end-in-future' },
      remedy: 'Name a time that has passed, or none for the newest state.',
    });
  }
  if (backups === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: 'Only backups tell which revision belongs to a time, and this mirror reads none',
      facts: { ofMirror: 'end-without-backups' },
      remedy: 'Name a revision: `etcd-ops mirror promote 184467`.',
    });
  }
  const hasAll = async (): Promise<boolean> => {
    const newest = await backups.find({ kind: 'latest' });
    return (newest.latestObservedMs ?? 0) >= timeMs || newest.revision >= ((await sourceHead(mirror))?.revision ?? 0);
  };
  await pollUntil(hasAll, { everyMs: STORED_POLL_MS, timeoutMs: waitMs, signal });
  const plan = await backups.find({ kind: 'time', timeMs });
  return { promoteAt: plan.revision, promoteTimeline: plan.timeline };
}

/** Returns what clients must change to move to the promoted target: endpoints, key prefix, the revision to watch from, and leases. */
export async function clientChanges({ endpoints, target, keys, name }: LoadedMirror): Promise<ClientChanges> {
  const { prefix, toPrefix, revision } = target.checkpoint!;
  const leases = await readLeaseRecords(keys, name);
  const kubernetes = new KeyMapping(prefix, toPrefix).toTarget(Buffer.from(KUBERNETES_KEY));
  return {
    endpoints,
    ...(prefix === toPrefix ? {} : { prefix, toPrefix }),
    sourceRevision: revision,
    // Clients of the target may have written since; what they watch from here on is complete.
    watchFrom: target.checkpointRevision + 1,
    leases: leases.length,
    ...(leases.length === 0
      ? {}
      : { leaseSecondsMin: leases.reduce((min, { ttlSeconds }) => Math.min(min, ttlSeconds), Infinity) }),
    isKubernetes: kubernetes !== undefined && (await keys.read([kubernetes])).length > 0,
  };
}
