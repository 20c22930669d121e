import type { Moment } from '@etcd-ops/core';
import type { BackupRepository, ReadPoint } from '../reads/read-context.ts';

/** The backups of one cluster, as an undelete or a rollback reads them. The caller closes all that was opened when the request has ended. */
export interface UndeleteBackups {
  /** It is true if the backups are a single snapshot file or data directory. */
  readonly isFile?: boolean;
  /** Asks the daemon or fleet, if one is known, to store what it has captured. */
  flush?(): Promise<unknown>;
  /** Opens a read-only view of the keys at a point in history, such as a revision or a time. */
  open(point: ReadPoint): Promise<Moment>;
  /**
   * A search sees the newest backups. A file or another tool's backups must first be presented as a repository (`isImitated`).
   * @param isForSearch false: returns undefined rather than imitate a repository, which is costly.
   */
  repository(isForSearch: boolean): Promise<BackupRepository | undefined>;
}

/**
 * Returns the clusters that the backups of a timeline may be written to without a further confirmation: the one that they were taken of,
 * and the one that is backed up now, which differs after a restore. Empty: the backups do not say.
 */
export function clusterIdsOf({ inventory, isImitated }: BackupRepository, timeline: number | undefined): string[] {
  if (isImitated === true) return [];
  const timelines = inventory.timelines.filter(({ fulls }) => fulls.length > 0);
  const fulls = [timelines.at(-1), timelines.find((one) => one.timeline === timeline)].map((one) => one?.fulls.at(-1));
  // Imported backups have the id 0.
  return [...new Set(fulls.flatMap((full) => full?.manifest.clusterId ?? []))].filter((id) => id !== '0');
}
