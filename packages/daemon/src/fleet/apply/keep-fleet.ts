import { isStreamMissing, readSpecSource, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { repeatEvery, systemClock, type Clock } from '@etcd-ops/core';
import { backupOfCluster } from '@etcd-ops/service-kit';
import { readSpecs } from '../read-specs.ts';

const CHECK_PERIOD_MS = 5_000;

export interface KeepFleetOptions {
  /** Applies the fleet file, and registers the `added` clusters again, which came from commands such as `cluster add`. */
  setUp: (added: readonly ClusterSpec[]) => Promise<void>;
  /** Called for each failure. The failed work is retried at the next check. */
  onFailure: (error: unknown) => void;
  clock?: Clock;
  signal: AbortSignal;
}

/**
 * Sets up NATS again whenever it has lost its data, until the signal is aborted. A NATS that still has its data is never changed, because
 * someone may have applied a newer fleet file than the one that this process has.
 */
export async function keepFleet(bus: Bus, options: KeepFleetOptions): Promise<void> {
  const { setUp, onFailure, clock = systemClock, signal } = options;
  // The added clusters are remembered while NATS is healthy, because they cannot be read once it has lost its data.
  let lastRead = { version: '', added: [] as ClusterSpec[] };
  // `kept` means that NATS has its data. It is `suspect` after one check has found it empty, and `empty` after two.
  let state: 'kept' | 'suspect' | 'empty' = 'kept';
  const readState = async (): Promise<typeof state> => {
    try {
      const version = JSON.stringify(await readSpecSource(bus));
      if (version !== lastRead.version) lastRead = { version, added: await readAdded(bus) };
      return 'kept';
    } catch (error) {
      if (!isStreamMissing(error)) throw error;
      // Waiting for a second check gives a new installation time to run `apply`, and gives a lagging NATS node time to catch up.
      return state === 'kept' ? 'suspect' : 'empty';
    }
  };
  const check = async (): Promise<void> => {
    // If the previous setup failed, repeat it without checking whether NATS is still empty. That setup may have created the streams without
    // registering the clusters, so NATS would no longer look empty.
    if (state !== 'empty') state = await readState();
    if (state !== 'empty') return;
    await setUp(lastRead.added);
    state = 'kept';
  };
  await repeatEvery(() => check().catch(onFailure), { everyMs: CHECK_PERIOD_MS, clock, atOnce: true, signal });
}

/** Returns the clusters that commands have registered. Those of EtcdBackups are skipped, because the operator registers them again. */
async function readAdded(bus: Bus): Promise<ClusterSpec[]> {
  const specs = (await readSpecs(bus)).flatMap(({ spec }) => spec ?? []);
  // Both commands and EtcdBackups set `managedBy: 'operator'`.
  return specs.filter((spec) => spec.managedBy === 'operator' && backupOfCluster(spec) === undefined);
}
