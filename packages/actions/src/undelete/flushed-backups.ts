import type { UnstoredChanges, Warning } from '@etcd-ops/core';
import { readDaemonRecords } from '../moment/daemon-records.ts';
import type { BackupRepository } from '../reads/read-context.ts';
import { explainByUnstored, unstoredWarnings } from '../moment/unstored-changes.ts';
import type { UndeleteBackups } from './undelete-backups.ts';

/** Volumes of Kubernetes may be about to be erased. A step that cannot do without newer backups waits for them itself. */
const FLUSH_MS_MAX = 3_000;

/**
 * Has the captured changes stored before the backups are first read, and again before each wait for newer ones.
 * @param warn Is told what the backups lack, if the first flush fails or if they are searched.
 */
export function flushedBackups(
  backups: UndeleteBackups,
  flush: (options: { timeoutMs: number }) => Promise<UnstoredChanges | undefined>,
  warn?: (warning: Warning) => void,
): UndeleteBackups {
  const flushNow = () => flush({ timeoutMs: FLUSH_MS_MAX });
  let told: Promise<Warning[]> | undefined;
  const tell = async (repository: BackupRepository, unstored?: UnstoredChanges): Promise<Warning[]> => {
    const warnings = unstoredWarnings({ ...repository, unstored }, await readDaemonRecords(repository));
    for (const warning of warnings) warn?.(warning);
    return warnings;
  };
  const findMissing = async (): Promise<Warning[]> => {
    const unstored = await flushNow();
    const repository = unstored && (await backups.repository(false));
    return repository === undefined ? [] : await (told = tell(repository, unstored));
  };
  let missing: Promise<Warning[]> | undefined;
  return {
    ...backups,
    flush: flushNow,
    async open(point) {
      const warnings = await (missing ??= findMissing());
      return await backups.open(point).catch((error: unknown) => {
        throw explainByUnstored(error, warnings);
      });
    },
    async repository(isForSearch) {
      await (missing ??= findMissing());
      const repository = await backups.repository(isForSearch);
      if (isForSearch && repository !== undefined && warn !== undefined) await (told ??= tell(repository));
      return repository;
    },
  };
}
