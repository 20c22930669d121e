import type { UnstoredChanges, Warning } from '@etcd-ops/core';
import { readWriterRecords } from '../moment/writer-records.ts';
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
 * @param warn Receives a warning about recent changes that are missing from the backups, once. It is called only if those changes matter:
 * if the caller searches the backups, or opens their newest state after a failed upload.
 */
export function flushedBackups(
  backups: UndeleteBackups,
  flush: (options: { timeoutMs: number }) => Promise<UnstoredChanges | undefined>,
  warn?: (warning: Warning) => void,
): UndeleteBackups {
  const flushNow = () => flush({ timeoutMs: FLUSH_MS_MAX });
  const readWarnings = async (repository: BackupRepository, unstored?: UnstoredChanges) =>
    unstoredWarnings({ ...repository, unstored }, await readWriterRecords(repository));
  // Returns undefined if the flush reports no missing changes, or if the backups are not a repository.
  const flushAndFindWarnings = async () => {
    const unstored = await flushNow();
    const repository = unstored && (await backups.repository(false));
    return repository && (await readWarnings(repository, unstored));
  };
  // `warned` and `flushWarnings` keep their promises, so that the warning and the first flush each happen only once.
  let warned: Promise<void> | undefined;
  const warnAll = async (warnings: Warning[] | Promise<Warning[]>): Promise<void> => {
    for (const warning of await warnings) warn?.(warning);
  };
  let flushWarnings: ReturnType<typeof flushAndFindWarnings> | undefined;
  return {
    ...backups,
    flush: flushNow,
    async open(point) {
      const warnings = (await (flushWarnings ??= flushAndFindWarnings())) ?? [];
      const opened = await backups.open(point).catch((error: unknown) => {
        throw explainByUnstored(error, warnings);
      });
      const { timeline, revision } = opened.facts;
      const opensNewestState = warnings.some(({ facts }) => facts.timeline === timeline && facts.revision === revision);
      if (opensNewestState) await (warned ??= warnAll(warnings));
      return opened;
    },
    async repository(isForSearch) {
      const warningsOfFlush = await (flushWarnings ??= flushAndFindWarnings());
      const repository = await backups.repository(isForSearch);
      if (isForSearch && repository !== undefined && warn !== undefined) {
        await (warned ??= warnAll(warningsOfFlush ?? readWarnings(repository)));
      }
      return repository;
    },
  };
}
