import { EventWriter, positionKey, positions, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { RowBlockBuilder } from '@etcd-ops/core';
import { rowsOfHistory } from '@etcd-ops/core/testing';
import { applyClusters } from '../../run/apply-clusters.ts';

/** Returns a put of one key for each of these revisions. */
export function rowsOf(first: number, last: number, value = 'own') {
  const history = Array.from({ length: last - 1 }, () => [{ key: 'a', value: Buffer.from(value) }]);
  return rowsOfHistory(history).filter(({ main }) => main >= first);
}

/** Registers a cluster, and captures its revisions 3 to 5 in two frames. Those up to `uploaded` are recorded as stored, unless it is 0. */
export async function captureBacklog(
  bus: Bus,
  cluster: ClusterSpec,
  { timeline = 2, uploaded = 2 } = {},
): Promise<void> {
  await applyClusters(bus, [cluster], () => false);
  const { writer } = await EventWriter.open(bus, cluster.name);
  const common = { timeline, clusterId: 1n, observedMs: Date.now(), digest: null };
  await writer.publish({ ...common, kind: 'start', cause: 'resume', revision: 2 });
  for (const { first, last } of [
    { first: 3, last: 4 },
    { first: 5, last: 5 },
  ]) {
    const rows = new RowBlockBuilder();
    for (const { main, sub, tombstone, value } of rowsOf(first, last)) rows.append(main, sub, tombstone, value);
    await writer.publish({ ...common, kind: 'rows', first, last, rowBlock: rows.take(), leases: [], digestRows: 1 });
  }
  if (uploaded === 0) return;
  const position = { timeline, revision: uploaded, digest: null, sequence: 1, updatedAt: new Date().toISOString() };
  await positions(bus).create(positionKey(cluster.name), { version: 1, ...position });
}
