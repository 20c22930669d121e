import { describeError, isEtcdOpsError, Warning, type DatabaseOutcome } from '@etcd-ops/core';
import { kubernetesWarnings } from './applications/kubernetes-warnings.ts';
import { diskWarnings } from './disk-warnings.ts';
import type { PlannedRestore } from './plan-restore.ts';

export interface ForecastRestore extends Pick<
  PlannedRestore,
  'plan' | 'origin' | 'freshness' | 'beforeDelete' | 'bumped' | 'safeBump'
> {
  /** The estimate for the database. It is absent if the backups could not be read, in which case a warning gives the reason. */
  database: DatabaseOutcome | undefined;
}

interface ForecastRestoreOptions {
  isExact?: boolean;
  /** If true, even very large Kubernetes data of a past state is searched for retired encryption keys. The default is `isExact`. */
  isThorough?: boolean | undefined;
  tempDir?: string | undefined;
  /** The members whose data this host would write. Their disks are checked for free space. */
  members?: readonly { dataDir: string }[] | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Estimates the size of the restored database for `--plan`, and warns if it exceeds the quota or the free disk space. With `isExact`, it
 * reads the backups as the restore would, and falls back to the estimate if that fails. `--plan` must work without a decryption key and
 * with damaged backups, so a failure here is only a warning.
 */
export async function forecastRestore(
  planned: PlannedRestore,
  { isExact = false, isThorough = isExact, tempDir, members = [], signal }: ForecastRestoreOptions = {},
): Promise<ForecastRestore> {
  const { plan, changes, wanted, bumped } = planned;
  const { keepHistory, onlyPrefix, quotaBackendBytes } = changes;
  const options = {
    keepHistory,
    onlyPrefix,
    quotaBackendBytes,
    bumpRevision: bumped?.by,
    skipHashCheck: wanted.skipHashCheck ?? false,
    signal,
  };
  const ofKubernetes = await kubernetesWarnings(planned, { isThorough, scratchDir: tempDir, signal });
  const problems: Warning[] = [];
  // Try the exact forecast first if it was requested, and then the estimate (`undefined`).
  for (const exact of isExact ? [{ scratchDir: tempDir }, undefined] : [undefined]) {
    try {
      const forecast = await planned.forecast?.({ ...options, exact });
      // This plan has no `forecast`, for example because it was made from file names only.
      if (forecast === undefined) break;
      const { warnings, ...database } = forecast;
      const disks = await diskWarnings(
        database,
        members.map(({ dataDir }) => dataDir),
      );
      const expected = {
        expectedDbBytes: database.bytes,
        warnings: [...plan.warnings, ...warnings, ...disks, ...ofKubernetes, ...problems],
      };
      return { ...planned, plan: { ...plan, ...expected }, database };
    } catch (error) {
      if (!isEtcdOpsError(error) || error.code === 'CANCELLED' || error.code === 'USAGE') throw error;
      if (problems.length === 0) problems.push(new Warning('sizeUncertain', { problem: describeError(error) }));
    }
  }
  return {
    ...planned,
    plan: { ...plan, warnings: [...plan.warnings, ...ofKubernetes, ...problems] },
    database: undefined,
  };
}
