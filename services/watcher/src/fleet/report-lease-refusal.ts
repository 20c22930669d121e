import { clusterKey, owners } from '@etcd-ops/bus';
import { repeatEvery } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { RepositoryLeaseKeeper } from '@etcd-ops/writer';

interface Options {
  cluster: string;
  watcher: string;
  repositoryLease: Pick<RepositoryLeaseKeeper, 'refusal'>;
  /** Returns whether this watcher renews the cluster's lease. Otherwise its last refusal may be outdated. */
  isOurs: () => boolean;
  context: Pick<ServiceContext, 'bus' | 'clock'>;
  signal: AbortSignal;
}

/** The interval is well below the TTL of the owners' keys. */
const REPORT_EVERY_MS = 3_000;

/** Reports a refused lease for a cluster without deltas, which has no owner that could do so. The key expires when the refusal ends. */
export async function reportLeaseRefusal(options: Options): Promise<void> {
  const { cluster, watcher, repositoryLease, isOurs, context, signal } = options;
  const report = async (): Promise<void> => {
    const leaseRefusal = repositoryLease.refusal;
    if (leaseRefusal === undefined || !isOurs()) return;
    await owners(context.bus).put(clusterKey(cluster), {
      version: 1,
      watcher,
      since: leaseRefusal.since,
      leaseRefusal,
    });
  };
  await repeatEvery(() => report().catch(() => undefined), { everyMs: REPORT_EVERY_MS, clock: context.clock, signal });
}
