import type { WantedFull, TakenFull } from '@etcd-ops/actions/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import { backupFirst, type BackupFirstOptions } from '@etcd-ops/daemon';
import { ProgressLine, type ProgressMode } from '../output/progress-line.ts';

export interface BackupOptions extends Omit<BackupFirstOptions, 'progress'> {
  progress: ProgressMode;
}

/** Takes the backup before a change, and shows its progress. A command loads this file only then, because it holds all services. */
export async function runBackup(
  cluster: ClusterSpec,
  wanted: WantedFull,
  options: BackupOptions,
  signal: AbortSignal,
): Promise<TakenFull> {
  const progress = new ProgressLine(process.stderr, options.progress);
  return await backupFirst(cluster, wanted, { ...options, progress }, signal);
}
