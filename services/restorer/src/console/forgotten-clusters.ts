import {
  decodeClusterName,
  fetchAll,
  isEtcdOpsError,
  listFolders,
  isKeyOfWriter,
  listWriters,
  readWriters,
  renewalDueMs,
  type ObjectStore,
  type WriterEntry,
} from '@etcd-ops/core';

const READ_CONCURRENCY = { readsAhead: 8 };

/**
 * Returns the *forgotten* clusters in a store. These are the clusters that a lost fleet backed up, and that were not added again when the
 * fleet was rebuilt.
 *
 * A fleet keeps renewing a record in the repository of each of its clusters. A cluster counts as forgotten if both of these are true:
 * - Its newest record comes from a fleet that also backed up one of the current clusters (`ownClusters`).
 * - That fleet stopped renewing its records for the two clusters at about the same time.
 *
 * This rule excludes the clusters of other fleets, and clusters that were removed before the fleet was lost.
 */
export async function findForgotten(
  store: ObjectStore,
  ownClusters: readonly string[],
  { nowMs, signal }: { nowMs: number; signal?: AbortSignal },
): Promise<string[]> {
  // Returns the newest writer record of a cluster, as a list of at most one entry.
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
  const others = names.filter((name) => !ownClusters.includes(name));
  const stopped = (await fetchAll(others, lastWriter, READ_CONCURRENCY))
    .flat()
    // A writer has stopped if it ended or missed its renewal. A cluster that was removed on purpose is not forgotten.
    .filter((last) => last.record.isRemoved !== true && (last.record.state === 'ended' || nowMs > renewalDueMs(last)));
  if (stopped.length === 0) return [];
  const writersOfOwnClusters = (
    await fetchAll(ownClusters, (name) => listWriters(store, name, { signal }), READ_CONCURRENCY)
  ).flat();
  const stoppedTogether = ({ writer, modifiedAtMs, record }: WriterEntry): boolean =>
    writersOfOwnClusters.some(
      (one) => isKeyOfWriter(one.key, writer) && Math.abs(one.modifiedAtMs - modifiedAtMs) <= record.ttlMs,
    );
  return stopped.filter(stoppedTogether).map(({ record }) => record.cluster);
}
