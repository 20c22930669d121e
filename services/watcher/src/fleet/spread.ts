import type { ServiceContext } from '@etcd-ops/service-kit';
import type { FairShare } from './fair-share.ts';
import type { Fleet } from './fleet.ts';
import type { Spread } from './ownership.ts';

interface SpreadOptions {
  fleet: Pick<Fleet, 'waitMs' | 'onFree'>;
  share: FairShare;
  peers: Pick<NonNullable<ServiceContext['peers']>, 'avoids' | 'givesUp' | 'isRestricted'> | undefined;
  contendMs: number;
}

/**
 * Returns the load-balancing rules for one cluster. A watcher that owns less than its share of the clusters acquires unowned clusters, and
 * a watcher that owns more releases clusters. Shares are ignored for a cluster that only some watchers can serve.
 */
export function spreadOf(cluster: string, { fleet, share, peers, contendMs }: SpreadOptions): Spread {
  const isRestricted = (): boolean => peers?.isRestricted(cluster) === true;
  return {
    mayAcquire: () => {
      const waitMs = fleet.waitMs(cluster);
      if (waitMs === undefined) share.noteOwnedElsewhere(cluster);
      return waitMs === 0 && peers?.avoids(cluster) !== true && (isRestricted() || share.mayAcquire(cluster));
    },
    acquired: () => share.acquired(cluster),
    missed: () => share.missed(cluster),
    released: () => share.released(cluster),
    mustYield: () => !isRestricted() && share.mustYield(),
    mustGiveUp: () => peers?.givesUp(cluster) === true,
    delayMs: () => {
      const waitMs = fleet.waitMs(cluster);
      return waitMs === 0 ? contendMs : waitMs;
    },
    onFree: (listener) => fleet.onFree(cluster, listener),
  };
}
