import type { Moment } from '@etcd-ops/core';
import type { BackupRepository, ReadPoint } from '../reads/read-context.ts';

/**
 * The backups of one cluster, as an undelete or a rollback reads them. When the request has ended, the caller closes everything that was
 * opened.
 */
export interface UndeleteBackups {
  /** True if the backups are a single snapshot file or data directory. */
  readonly isFile?: boolean;
  /** Asks the daemon or fleet, if one is known, to flush its backlog. */
  flush?(): Promise<unknown>;
  open(point: ReadPoint): Promise<Moment>;
  /**
   * Returns the repository. For a search, it includes the newest backups. A file or another tool's backups must first be converted to a
   * temporary repository (`isImitated`).
   * @param isForSearch If false, this returns undefined instead of doing that conversion, which is expensive.
   */
  repository(isForSearch: boolean): Promise<BackupRepository | undefined>;
}

/**
 * Returns the ids of the clusters to which backed-up keys may be written without a further confirmation. These are the cluster that the
 * selected backups were taken from, and the cluster that is currently being backed up. The two ids differ after a restore. The list is
 * empty if the backups record no id.
 */
export function clusterIdsOf({ inventory, isImitated }: BackupRepository, timeline: number | undefined): string[] {
  if (isImitated === true) return [];
  const timelines = inventory.timelines.filter(({ fulls }) => fulls.length > 0);
  const fulls = [timelines.at(-1), timelines.find((one) => one.timeline === timeline)].map((one) => one?.fulls.at(-1));
  // Imported backups have the id 0.
  return [...new Set(fulls.flatMap((full) => full?.manifest.clusterId ?? []))].filter((id) => id !== '0');
}
