import type { ClusterSpec, TaskSize } from '@etcd-ops/bus';
import { responseTimeout } from '@etcd-ops/core';
import { estimateByLastFull, type ServiceContext } from '@etcd-ops/service-kit';

const ANSWER_MS_MAX = 3_000;

/** Returns the database size that etcd reports, or otherwise the size of the last full snapshot. */
export async function measureFull(spec: ClusterSpec, { bus, etcd, spoolDir }: ServiceContext): Promise<TaskSize> {
  const estimate = await estimateByLastFull(bus, spec.name, spoolDir);
  const signal = responseTimeout(ANSWER_MS_MAX);
  try {
    const { dbBytes } = await etcd.use(spec, { signal }, (cluster) => cluster.anyStatus({ signal }));
    return { ...estimate, bytes: dbBytes };
  } catch {
    // Ignore the error here. The full snapshot task will encounter the same error, and will report it.
    return { ...estimate, isSlow: true };
  }
}
