import { EventWriter, positionKey, positions, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { RowBlockBuilder } from '@etcd-ops/core';
import { rowsOfHistory, writeModelStore, type TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { applyClusters } from '../../run/apply-clusters.ts';

/** Returns a put of one key for each of these revisions. */
export function rowsOf(first: number, last: number, value = 'own') {
  const history = Array.from({ length: last - 1 }, () => [{ key: 'a', value: Buffer.from(value) }]);
  return rowsOfHistory(history).filter(({ main }) => main >= first);
}

/** Stores a full snapshot, by default of the second timeline. */
export async function addFull(
  repository: TestRepository,
  rows: ReturnType<typeof rowsOf>,
  {
    compacted,
    clusterId = '1',
    timeline = 2,
  }: { compacted?: number | undefined; clusterId?: string; timeline?: number } = {},
): Promise<string> {
  await using dir = tempDir();
  writeModelStore(dir.file('db'), rows, compacted === undefined ? {} : { scheduled: compacted, finished: compacted });
  return await repository.addFull(dir.file('db'), { timeline, manifest: { clusterId } });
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
  await captureRows(bus, rowsOf(3, 4), timeline);
  await captureRows(bus, rowsOf(5, 5), timeline);
  if (uploaded === 0) return;
  const position = { timeline, revision: uploaded, digest: null, sequence: 1, updatedAt: new Date().toISOString() };
  await positions(bus).create(positionKey(cluster.name), { version: 1, ...position });
}

/** Captures consecutive revisions of the cluster `test` in one frame. */
export async function captureRows(bus: Bus, history: ReturnType<typeof rowsOf>, timeline = 2): Promise<void> {
  const { writer } = await EventWriter.open(bus, 'test');
  const rows = new RowBlockBuilder();
  for (const { main, sub, tombstone, value } of history) rows.append(main, sub, tombstone, value);
  const frame = { first: history[0]!.main, last: history.at(-1)!.main, rowBlock: rows.take(), digestRows: 1 };
  const common = { timeline, clusterId: 1n, observedMs: Date.now(), digest: null };
  await writer.publish({ ...common, ...frame, kind: 'rows', leases: [] });
}
