import { adoptRepository, type AdoptedRepository } from '@etcd-ops/actions/restore';
import type { AdoptScope, ForeignRepository, ObjectStore } from '@etcd-ops/core';
import { withProgress, type ProgressMode } from '../output/progress-line.ts';

/** Converts the needed part of another tool's backups to the layout of etcd-ops, and shows the progress. */
export async function adoptWithProgress(
  source: ObjectStore,
  repository: ForeignRepository,
  {
    progress,
    ...options
  }: { scope: AdoptScope; tempDir?: string | undefined; progress: ProgressMode; signal: AbortSignal },
): Promise<AdoptedRepository> {
  return await withProgress(progress, (onProgress) => adoptRepository(source, repository, { ...options, onProgress }));
}
