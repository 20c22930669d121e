import { EtcdOpsError, isEtcdOpsError } from '../../../base/errors.ts';
import { firstFailure } from '../../../base/first-failure.ts';
import { makeScratch } from '../../../disk/scratch-directory.ts';
import type { Warning } from '../../../base/warnings.ts';
import { withReadCache } from '../../../repository/read-cache.ts';
import { isStoredPlain } from '../fetch-full.ts';
import type { RestoreOptions } from '../restore-options.ts';
import { describeDatabase, outcomeWarnings } from './database-outcome.ts';
import { fileBytesExpected } from './file-size.ts';
import type { HistoryOptions } from './history-limits.ts';
import type { DatabaseOutcome } from './keep-history.ts';
import { openChain } from './open-chain.ts';
import { appendedBytesOf, planHistory, type HistoryPlan } from './plan-history.ts';
import { scanChain } from './scan-chain.ts';

export interface ForecastOptions extends HistoryOptions, Pick<RestoreOptions, 'verify' | 'skipHashCheck'> {
  /**
   * Makes the forecast exact. If there are many deltas, they are read as a restore would read them, which gives the compact revision and
   * the size of the live keys. A full snapshot that is remote, compressed or encrypted is first unpacked below `scratchDir` (default: the
   * system's temporary directory).
   */
  exact?: { scratchDir?: string | undefined } | undefined;
}

export type DatabaseForecast = DatabaseOutcome & { warnings: Warning[] };

/**
 * Predicts the size and history of the database that a restore with these options would produce, without writing it. Without `exact`, it
 * reads only the footers of the deltas and needs no decryption key. If the deltas are large enough for the restore to compact the database,
 * the result is then only an estimate. It consists of the size that the original cluster's database had, and the lowest possible compact
 * revision.
 * @throws EtcdOpsError USAGE, STORE_FAILED, CANCELLED; with `exact` also as `restore`.
 */
export async function forecastDatabase(given: ForecastOptions): Promise<DatabaseForecast> {
  const options = { ...given, store: withReadCache(given.store) };
  const history = await planHistory(options);
  const outcome = history.isAppended
    ? describeDatabase(await appendedBytesOf(history, options), undefined, history.limits, options)
    : await (options.exact === undefined ? estimate : scan)(history, options);
  const { store, plan } = options;
  const isReadInPlace = isStoredPlain(plan.full) && store.localPath?.(plan.full.key) !== undefined;
  // Only a restore that compacts needs an unpacked copy of the full snapshot besides the new database.
  const unpacked = history.isAppended || isReadInPlace ? {} : { unpackedBytes: plan.full.manifest.plainBytes };
  return { ...outcome, ...unpacked, warnings: outcomeWarnings(outcome) };
}

async function estimate(history: HistoryPlan, options: ForecastOptions): Promise<DatabaseOutcome> {
  const { quotaBytes, quotaSource, lowest, lowestBy, clusterBytes, usableQuotaBytes } = history.limits;
  const { plainBytes } = options.plan.full.manifest;
  // 0 means that the size of the cluster's database is unknown.
  const likelyBytes = clusterBytes === 0 ? plainBytes : clusterBytes;
  const bytes = Math.floor(Math.min(await appendedBytesOf(history, options), likelyBytes, usableQuotaBytes));
  // Without a known compaction after the full snapshot, it is the size limit that ends the history.
  return { bytes, quotaBytes, quotaSource, compactRevision: lowest, keptBy: lowestBy === 'all' ? 'size' : lowestBy };
}

/** Runs the first pass of a restore, which chooses the compaction without writing the database. */
async function scan({ limits, sizes }: HistoryPlan, options: ForecastOptions): Promise<DatabaseOutcome> {
  const { verify = true, skipHashCheck = false } = options;
  await using scratch = await makeScratch(options.exact?.scratchDir);
  const settings = { verify, skipHashCheck, sha256: false, fetchersMax: undefined };
  await using chain = await openChain({ ...options, settings, sizes, spoolDir: scratch.path }).catch(
    (thrown: unknown) => {
      const cause = firstFailure(thrown);
      // Only a file system error, which has a `syscall`, is translated.
      if (isEtcdOpsError(cause) || !(cause instanceof Error && 'syscall' in cause)) throw cause;
      throw new EtcdOpsError('DISK_FAILED', {
        message: `The full snapshot cannot be unpacked in ${scratch.path}`,
        cause,
      });
    },
  );
  const compaction = await scanChain(chain, limits, options);
  return describeDatabase(fileBytesExpected(compaction.entryBytes), compaction, limits, options);
}
