import { isStreamMissing, readSpecSource, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { repeatEvery, systemClock, type Clock } from '@etcd-ops/core';
import { backupOfCluster } from '@etcd-ops/service-kit';
import { readSpecs } from '../read-specs.ts';

const CHECK_PERIOD_MS = 5_000;

export interface KeepFleetOptions {
  /**
   * Applies the fleet file. It also registers the `added` clusters again, which are not in the file because commands such as `cluster add`
   * registered them.
   */
  setUp: (added: readonly ClusterSpec[]) => Promise<void>;
  /** Called for each failure. The failed work is retried at the next check. */
  onFailure: (error: unknown) => void;
  clock?: Clock;
  signal: AbortSignal;
}

/**
 * Sets up NATS again whenever it has lost its data, until the signal is aborted. A NATS that still has its data is never changed, because
 * this process may have an older fleet file than the last `apply` used.
 */
export async function keepFleet(bus: Bus, options: KeepFleetOptions): Promise<void> {
  const { setUp, onFailure, clock = systemClock, signal } = options;
  let seen = { version: '', added: [] as ClusterSpec[] };
  let state: 'kept' | 'suspect' | 'empty' = 'kept';
  const look = async (): Promise<typeof state> => {
    try {
      const version = JSON.stringify(await readSpecSource(bus));
      if (version !== seen.version) seen = { version, added: await readAdded(bus) };
      return 'kept';
    } catch (error) {
      if (!isStreamMissing(error)) throw error;
      // NATS counts as empty only at the second check. This gives the first `apply` of a new installation time to run, and a NATS node time
      // to catch up.
      return state === 'kept' ? 'suspect' : 'empty';
    }
  };
  const check = async (): Promise<void> => {
    // Repeat a failed setup without checking again, because it may have created the streams but not yet registered the clusters.
    if (state !== 'empty') state = await look();
    if (state !== 'empty') return;
    await setUp(seen.added);
    state = 'kept';
  };
  await repeatEvery(() => check().catch(onFailure), { everyMs: CHECK_PERIOD_MS, clock, atOnce: true, signal });
}

/**
 * Returns the clusters that commands have registered. Clusters of EtcdBackup resources are skipped, because the operator registers them
 * again.
 */
async function readAdded(bus: Bus): Promise<ClusterSpec[]> {
  const specs = (await readSpecs(bus)).flatMap(({ spec }) => spec ?? []);
  return specs.filter((spec) => spec.managedBy === 'operator' && backupOfCluster(spec) === undefined);
}
