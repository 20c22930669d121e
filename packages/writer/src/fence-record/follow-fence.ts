import { fleetId, type ClusterSpec } from '@etcd-ops/bus';
import { describeError, repeatEvery } from '@etcd-ops/core';
import { compareStoredEnd } from '../evidence/stored-end.ts';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { RepositoryLeaseKeeper } from '../lease/repository-lease-keeper.ts';
import type { FenceKind } from '../fence-rules.ts';
import { FenceReviewer } from './fence-reviewer.ts';

const REVIEWS_PER_RENEWAL = 12;

export interface FollowFenceOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  repositoryLease: RepositoryLeaseKeeper;
  /** How this installation is fenced if its etcd has a diverged history: by a local `file`, or by a `record` in the store. */
  fence: FenceKind;
  /** Returns whether this watcher is the one in its fleet that is responsible for checking the fence record. */
  isOurs?: () => boolean;
  signal: AbortSignal;
}

/**
 * While the watcher is waiting for the repository's lease, regularly checks whether the cluster's fence record must be created or lifted.
 * The function runs until the signal is aborted, and never fails.
 */
export async function followFence(options: FollowFenceOptions): Promise<void> {
  const { spec, context, repositoryLease, fence, isOurs, signal } = options;
  const { bus, clock, logger } = context;
  const reviewer = new FenceReviewer({ spec, clock, fence });
  const review = async (): Promise<void> => {
    // Normally this check runs only after the watcher has noticed a competing daemon or fleet. A cluster without deltas has no etcd watch,
    // so for such a cluster the check runs whenever this installation does not hold the lease.
    const waitsForLease = !repositoryLease.isHeld && (repositoryLease.isOpposed || spec.snapshots.deltaPeriodMs === 0);
    if (!waitsForLease || isOurs?.() === false) return reviewer.forget();
    const store = await context.openStore(spec.store);
    await using loan = await context.etcd.borrow(spec, { signal }).catch(() => undefined);
    const chosen = await loan?.cluster.chooseForWatch({ signal }).catch(() => undefined);
    const etcd = chosen && { head: chosen.head, compare: () => compareStoredEnd(store, spec, { ...chosen, signal }) };
    await reviewer.review({ store, writer: await fleetId(bus), etcd, signal });
  };
  const report = (error: unknown): void =>
    logger.debug('fence-not-reviewed', { cluster: spec.name, reason: describeError(error) });
  await repeatEvery(() => review().catch(report), {
    everyMs: () => repositoryLease.renewMs / REVIEWS_PER_RENEWAL,
    clock,
    signal,
  });
}
