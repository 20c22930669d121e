import { isStreamMissing, readSpecSource, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { repeatEvery, systemClock, type Clock } from '@etcd-ops/core';
import { backupOfCluster } from '@etcd-ops/service-kit';
import { readSpecs } from '../read-specs.ts';

const CHECK_PERIOD_MS = 5_000;

export interface KeepFleetOptions {
  /** Applies the file, together with these clusters, which commands had added. */
  setUp: (added: readonly ClusterSpec[]) => Promise<void>;
  /** Is told of each failure. The next check tries again. */
  onFailure: (error: unknown) => void;
  clock?: Clock;
  signal: AbortSignal;
}

/**
 * Sets NATS up again whenever it has lost its data, until the signal is aborted. A NATS with data is never changed,
 * because this process may have an older file than the last `apply`.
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
      // The second look leaves a new installation to its own `apply`, and a node of NATS the time to catch up.
      return state === 'kept' ? 'suspect' : 'empty';
    }
  };
  const check = async (): Promise<void> => {
    // A set-up that failed may have made the streams, and not yet the clusters.
    if (state !== 'empty') state = await look();
    if (state !== 'empty') return;
    await setUp(seen.added);
    state = 'kept';
  };
  await repeatEvery(() => check().catch(onFailure), { everyMs: CHECK_PERIOD_MS, clock, atOnce: true, signal });
}

/** The operator registers its EtcdBackups again by itself. */
async function readAdded(bus: Bus): Promise<ClusterSpec[]> {
  const specs = (await readSpecs(bus)).flatMap(({ spec }) => spec ?? []);
  return specs.filter((spec) => spec.managedBy === 'operator' && backupOfCluster(spec) === undefined);
}
