import { isEtcdOpsError, systemClock } from '@etcd-ops/core';
import { visitLive, type PagedStore, type UndeleteStep } from '@etcd-ops/undo/undelete';
import type { TargetCluster } from './target-cluster.ts';

/** How long keys are watched for writes by other clients, before an undelete or a rollback overwrites them. */
const OBSERVED_MS = 1_000;
/** A key is assumed to be in active use by a client if it has been written this many times since the revision being restored. */
const HEARTBEAT_WRITES = 3;

export type GuardedKey = Pick<UndeleteStep, 'key' | 'expectedModRevision'>;

/** A revision of the cluster, and the time (`performance.now()`) at which it was read. */
export interface SeenRevision {
  revision: number;
  seenMs: number;
}

interface ObserveOptions {
  store: PagedStore;
  signal: AbortSignal | undefined;
  /** A revision that was read earlier. If no key was written after that revision, the watch is shortened by the time since the read. */
  since?: SeenRevision;
}

/**
 * Watches the keys that are about to be written for one second, and returns the steps whose keys changed during that time. A client is
 * actively writing those keys, for example as heartbeats, and would overwrite the restored values immediately.
 */
export async function keysThatChange<Step extends GuardedKey>(
  steps: readonly Step[],
  { store, signal, since }: ObserveOptions,
): Promise<Step[]> {
  if (steps.length === 0) return [];
  const isUnchangedSince =
    since !== undefined && steps.every(({ expectedModRevision }) => expectedModRevision <= since.revision);
  const observedMs = isUnchangedSince ? performance.now() - since.seenMs : 0;
  if (observedMs < OBSERVED_MS) await systemClock.sleep(OBSERVED_MS - observedMs, signal);
  const changed = new Set<Step>();
  await visitLive(store, steps, (step, current) => {
    if (current?.modRevision !== step.expectedModRevision) changed.add(step);
  });
  return steps.filter((step) => changed.has(step));
}

/** Returns whether a key was written repeatedly after a revision, which distinguishes a slow heartbeat from a single edit. */
export async function keepsChanging(
  step: GuardedKey,
  sinceRevision: number,
  { keys }: TargetCluster,
): Promise<boolean> {
  let revision = step.expectedModRevision;
  try {
    // Walk back through the versions of the key. The current version counts as the first write.
    for (let writes = 1; writes < HEARTBEAT_WRITES; writes++) {
      const [before] = await keys.read([step.key], revision - 1);
      if (before === undefined || before.modRevision <= sinceRevision) return false;
      revision = before.modRevision;
    }
  } catch (error) {
    // If the earlier versions are compacted, the writes cannot be counted, and the key is assumed to be in use.
    if (!isEtcdOpsError(error, 'ETCD_COMPACTED')) throw error;
  }
  return true;
}
