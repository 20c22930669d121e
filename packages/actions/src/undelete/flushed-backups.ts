import type { UnstoredChanges, Warning } from '@etcd-ops/core';
import { explainByUnstored, unstoredWarnings } from '../moment/unstored-changes.ts';
import type { UndeleteBackups } from './undelete-backups.ts';

/** Volumes of Kubernetes may be about to be erased. A step that cannot do without newer backups waits for them itself. */
const FLUSH_MS_MAX = 3_000;

/**
 * Has the captured changes stored before the backups are first read, and again before each wait for newer ones.
 * @param warn Is told what the backups lack if the first flush fails.
 */
export function flushedBackups(
  backups: UndeleteBackups,
  flush: (options: { timeoutMs: number }) => Promise<UnstoredChanges | undefined>,
  warn?: (warning: Warning) => void,
): UndeleteBackups {
  const flushNow = () => flush({ timeoutMs: FLUSH_MS_MAX });
  const findMissing = async (): Promise<Warning[]> => {
    const unstored = await flushNow();
    const repository = unstored && (await backups.repository(false));
    const warnings = repository === undefined ? [] : unstoredWarnings(repository.inventory, unstored);
    for (const warning of warnings) warn?.(warning);
    return warnings;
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
    async repository(...wanted) {
      await (missing ??= findMissing());
      return await backups.repository(...wanted);
    },
  };
}
