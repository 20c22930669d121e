import {
  decodeClusterName,
  fetchAll,
  isEtcdOpsError,
  listFolders,
  listWriters,
  readWriters,
  renewalDueMs,
  type ObjectStore,
  type WriterEntry,
} from '@etcd-ops/core';

const READS = { readsAhead: 8 };

/**
 * Returns the *forgotten* clusters in a store. These are the clusters that a lost fleet backed up, and that were not added again when the
 * fleet was rebuilt.
 *
 * A fleet keeps renewing a record in the repository of each of its clusters. A cluster counts as forgotten if both of these are true:
 * - Its newest record comes from a fleet that also backed up one of the current clusters (`own`).
 * - That fleet stopped renewing its records for the two clusters at about the same time.
 *
 * This rule excludes the clusters of other fleets, and clusters that were removed before the fleet was lost.
 */
export async function findForgotten(
  store: ObjectStore,
  own: readonly string[],
  { nowMs, signal }: { nowMs: number; signal?: AbortSignal },
): Promise<string[]> {
  const lastWriter = async (cluster: string): Promise<WriterEntry[]> => {
    try {
      const listed = await listWriters(store, cluster, { signal });
      const newest = listed.toSorted((left, right) => right.modifiedAtMs - left.modifiedAtMs).slice(0, 1);
      return await readWriters(store, cluster, newest, { signal });
    } catch (error) {
      // Skip a folder to which access is denied, because it belongs to another team.
      if (isEtcdOpsError(error, 'STORE_DENIED')) return [];
      throw error;
    }
  };
  const names = (await listFolders(store, '', signal && { signal })).flatMap((one) => decodeClusterName(one) ?? []);
  const others = names.filter((name) => !own.includes(name));
  const stopped = (await fetchAll(others, lastWriter, READS))
    .flat()
    .filter((last) => last.record.isRemoved !== true && (last.record.state === 'ended' || nowMs > renewalDueMs(last)));
  if (stopped.length === 0) return [];
  const ofOwn = (await fetchAll(own, (name) => listWriters(store, name, { signal }), READS)).flat();
  const stoppedTogether = ({ writer, modifiedAtMs, record }: WriterEntry): boolean =>
    ofOwn.some((one) => one.writer === writer && Math.abs(one.modifiedAtMs - modifiedAtMs) <= record.ttlMs);
  return stopped.filter(stoppedTogether).map(({ record }) => record.cluster);
}
