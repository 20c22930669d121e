import type { UnstoredChanges, Warning } from '@etcd-ops/core';
import { readDaemonRecords } from '../moment/daemon-records.ts';
import type { BackupRepository } from '../reads/read-context.ts';
import { explainByUnstored, unstoredWarnings } from '../moment/unstored-changes.ts';
import type { UndeleteBackups } from './undelete-backups.ts';

/**
 * How long to wait for the daemon to upload its captured changes. The wait is short, because Kubernetes may be about to erase volumes that
 * the undelete must protect. A step that requires newer backups waits for them separately.
 */
const FLUSH_MS_MAX = 3_000;

/**
 * Wraps the backups so that the daemon is asked to upload its captured changes. This happens before the backups are first read, and again
 * before each wait for newer backups.
 * @param warn Receives a warning about recent changes that are missing from the backups. It is called if the first upload fails, or if the
 * caller searches the backups.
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
