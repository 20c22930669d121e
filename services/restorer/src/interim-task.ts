import { storeInterim } from '@etcd-ops/actions/compact';
import { TaskOutcome, type ClusterSpec, type TaskContext } from '@etcd-ops/bus';
import {
  describeError,
  firstFailure,
  holdObjects,
  isEtcdOpsError,
  planRestoreFrom,
  readClusterFacts,
  readInventory,
  type FullEntry,
  type Identities,
  type ObjectStore,
  type Packing,
} from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';

export interface InterimTaskOptions {
  spec: ClusterSpec;
  store: ObjectStore;
  scratchDir: string;
  identities: Identities | undefined;
  packing: Packing;
  logger: Logger;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/**
 * Speeds up restores when many deltas have accumulated. It merges the newest chain into a new, interim full snapshot, without contacting
 * etcd. The task's summary contains the new snapshot as `base`, or the `reason` why none was created.
 *
 * The task succeeds even if it creates no snapshot. The scheduler then requests a full snapshot from etcd, which is faster than retrying
 * this task.
 */
export async function runInterimTask(options: InterimTaskOptions): Promise<TaskOutcome<'merge'>> {
  try {
    return await mergeChain(options);
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (isEtcdOpsError(error, 'CANCELLED')) throw error;
    const reason = describeError(error);
    options.logger.warn('interim-failed', { cluster: options.spec.name, reason });
    return TaskOutcome.of('merge', { reason });
  }
}

async function mergeChain(options: InterimTaskOptions): Promise<TaskOutcome<'merge'>> {
  const { spec, store, scratchDir: scratch, identities, packing, logger } = options;
  const { signal, progress } = options.context;
  const cluster = spec.name;
  // The recommended set-up gives the services no decryption keys, so a missing key does not cause a warning.
  if (packing.recipients !== undefined && identities === undefined) {
    return TaskOutcome.of('merge', { reason: 'the backups are encrypted' });
  }
  // Write a hold on the backups before listing them, so that retention cannot remove objects that are about to be read.
  await using _hold = await holdObjects(store, { cluster, purpose: 'compact' });
  const inventory = await readInventory(store, cluster, { signal });
  const plan = await planRestoreFrom(store, inventory, { kind: 'latest' }, { identities, signal });
  if (plan.deltas.length === 0) return TaskOutcome.of('merge', { base: describeBase(plan.full) });
  const { compactRevision = -1 } = await readClusterFacts(store, inventory, plan, { signal });
  // Do not merge if the cluster was never compacted, because the merged snapshot would wrongly be marked as compacted.
  if (compactRevision < 1) return TaskOutcome.of('merge', { reason: 'no compaction of the cluster is recorded' });
  const stored = await storeInterim({
    store,
    inventory,
    plan,
    compactAt: Math.max(compactRevision, plan.full.manifest.compactRevision),
    identities,
    packing,
    scratch,
    signal,
    onProgress: (phase, bytesDone, bytesTotal) => progress({ phase, bytesDone, bytesTotal }),
  });
  const base = describeBase(stored);
  logger.info('interim-stored', { cluster, ...base, deltas: plan.deltas.length });
  return TaskOutcome.of('merge', { base });
}

function describeBase({ key, manifest }: Pick<FullEntry, 'key' | 'manifest'>) {
  return { key, revision: manifest.revision, bytes: manifest.storedBytes, plainBytes: manifest.plainBytes };
}
