import type { SummaryRemoval } from '@etcd-ops/undo/deletions';
import { releaseRecordOf } from '@etcd-ops/kubernetes/objects';
import type { ClusterReads } from './cluster-reads.ts';

/** The maximum number of encrypted Helm release records to check, because each check is a request to the cluster. */
const COUNTED_MAX = 2;

/**
 * Detects a `helm uninstall` that began after the revision `after`, and returns the deletion of its release record
 * (`sh.helm.release.v1.<name>.v<n>`). An upgrade also deletes old records, but only an uninstall updates the record before deleting it. For
 * an uninstall, the deletion's first revision (`began`) is therefore lower than its last revision (`ended`).
 *
 * Encryption at rest hides that update and the record's `uid`. With encryption, an uninstall is assumed if no record of the release
 * remains.
 */
export async function findUninstall(
  removals: readonly SummaryRemoval[],
  { after, cluster }: { after: number; cluster: ClusterReads },
): Promise<SummaryRemoval | undefined> {
  const records = removals.filter(
    ({ removal, root }) =>
      removal === root && removal.began > after && removal.object && releaseRecordOf(removal.object.location),
  );
  const marked = records.find(({ removal }) => removal.began !== removal.ended);
  if (marked !== undefined) return marked;
  for (const record of records.filter(({ removal }) => removal.object!.uid === undefined).slice(-COUNTED_MAX)) {
    const { key, began } = record.removal;
    if ((await cluster.count(key.replace(/(?<!\d)\d+$/, ''), began)) === 0) return record;
  }
  return undefined;
}
