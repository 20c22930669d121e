import type { WantedFull, TakenFull } from '@etcd-ops/actions/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import { backupFirst, type BackupFirstOptions } from '@etcd-ops/daemon';
import { shellLine } from '@etcd-ops/texts';
import { say } from '../output/say.ts';
import { ProgressLine, type ProgressMode } from '../output/progress-line.ts';

export interface BackupOptions extends Omit<BackupFirstOptions, 'progress'> {
  progress: ProgressMode;
}

/** Takes the safety backup before a change, and shows its progress. Commands import this file lazily, because it loads the services. */
export async function runBackup(
  cluster: ClusterSpec,
  wanted: WantedFull,
  options: BackupOptions,
  signal: AbortSignal,
): Promise<TakenFull> {
  const progress = new ProgressLine(process.stderr, options.progress);
  const onKeptLocally = (bucket: string): void => {
    progress.clear();
    const flags = shellLine(['--bucket', bucket, '--cluster-name', cluster.name]);
    say({
      en: `The backup was saved on this host instead of in the repository. Another daemon writes to the repository, and etcd-ops could not confirm that this backup continues the etcd history in that daemon's backups. To read the saved backup, use ${flags}`,
      zh: `另一个守护进程正在写入该仓库，且无法证明这份备份延续了其历史，因此这份备份保存在本机。要读取它，请使用 ${flags}`,
    });
  };
  return await backupFirst(cluster, wanted, { ...options, progress, onKeptLocally }, signal);
}
