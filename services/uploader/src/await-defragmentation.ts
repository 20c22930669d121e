import { hasQueuedTask, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { pollUntil } from '@etcd-ops/core';
import { countOpenCalls, type EtcdCluster } from '@etcd-ops/etcd-client';
import type { Clock } from '@etcd-ops/service-kit';

const POLL_MS = 1_000;

/**
 * Delays a full snapshot while a member from which it may be taken is being defragmented. Both operations need space on the member's disk.
 * The maintainer does not start defragmenting another member while a snapshot is queued. After the timeout, the snapshot proceeds anyway,
 * so that a hanging member cannot block backups.
 */
export async function awaitDefragmentation(
  etcd: EtcdCluster,
  { name, timeouts }: ClusterSpec,
  { bus, clock, signal }: { bus: Bus; clock: Clock; signal: AbortSignal },
): Promise<void> {
  const isOver = async (): Promise<boolean> => {
    if (!(await hasQueuedTask(bus, { kind: 'defrag', cluster: name }))) return true;
    const counts = await Promise.all(
      etcd.members().map(({ endpoint }) => countOpenCalls('Defragment', endpoint, etcd.access)),
    );
    return counts.every((count = 0) => count <= 0);
  };
  await pollUntil(isOver, { everyMs: POLL_MS, timeoutMs: timeouts.defragMs, signal, clock });
}
