import { join } from 'node:path';
import { blaming } from '../../../base/damaged-object.ts';
import { Yielder } from '../../../base/yielding.ts';
import { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import { LowerReader, type LowerFile } from '../../../formats/bolt/lower-file.ts';
import { isCopiedByRuns } from '../copy-by-runs.ts';
import { fetchFull, type FetchedFull } from '../fetch-full.ts';
import { createFullCheck } from '../full-check.ts';
import type { RestoreSettings } from '../restore-options.ts';
import { ChainDeltas } from './chain-deltas.ts';
import { checkBeside } from './check-beside.ts';
import { FullLeaves } from './full-leaves.ts';
import type { HistoryOptions } from './history-limits.ts';
import type { DeltaSizes } from './measure-deltas.ts';
import type { Chain } from './scan-chain.ts';

/** The size of the page cache. A larger cache would not help, because each leaf is read only once per pass. */
const CACHE_BYTES = 2 * 1024 * 1024;

export interface OpenChainOptions extends HistoryOptions {
  settings: Pick<RestoreSettings, 'verify' | 'sha256' | 'skipHashCheck' | 'fetchersMax'>;
  sizes: DeltaSizes;
  /** An existing directory for temporary files. The caller removes it afterwards. */
  spoolDir: string;
  onFullBytes?: (bytes: number) => void;
  onDeltaBytes?: (bytes: number) => void;
}

export interface OpenedChain extends Chain, AsyncDisposable {
  fetched: FetchedFull;
  /**
   * Verifies the unread parts of a full snapshot that is read directly from the store's directory. A restore must report damage anywhere in
   * a backup file, even in parts that it does not need.
   */
  checkUnread(): Promise<void>;
}

/**
 * Opens the full snapshot and the deltas of a restore plan for reading. A local snapshot without compression or encryption is read in
 * place. Any other snapshot is unpacked into `spoolDir`, because bbolt needs random access. That copy is synced to disk only if I/O
 * throttling is on.
 */
export async function openChain(options: OpenChainOptions): Promise<OpenedChain> {
  const { store, plan, identities, signal, settings, sizes, spoolDir } = options;
  const { full } = plan;
  const { verify, sha256, skipHashCheck, fetchersMax } = settings;
  const path = join(spoolDir, 'full.db');
  const checks = { verify, sha256, skipHashCheck };
  // `isLayered` lets `fetchFull` leave a plain local snapshot where it is, and return it as `lower`.
  const destination = { path, isDurable: false, isLayered: true, unpacked: options.unpacked };
  const fetched = await fetchFull({
    store,
    full,
    identities,
    signal,
    ...checks,
    ...destination,
    onBytes: options.onFullBytes,
  });
  // `lower` is set if the full snapshot is read in place. `lower.runs` verifies the CRC of each run when it is first read.
  const { lower } = fetched;
  const deltaBytes = await sizes.exactly();
  await using opened = new AsyncDisposableStack();
  const openFull = async (pages: LowerFile | undefined): Promise<BoltFile> =>
    opened.use(await blaming(full.key, async () => BoltFile.open(path, { lower: pages, cacheBytes: CACHE_BYTES })));
  const file = await openFull(lower);
  // A large snapshot (`isCopiedByRuns`) is verified on another thread instead, so its leaves are read without `runs`.
  const check = createFullCheck(full, checks);
  const backgroundCheck =
    lower?.runs !== undefined && isCopiedByRuns(check, full.manifest.storedBytes)
      ? opened.use(checkBeside(full, { path: lower.path, runs: check.runs, signal }))
      : undefined;
  const leaves = new FullLeaves(backgroundCheck === undefined ? file : await openFull({ ...lower!, runs: undefined }));
  const fetching = {
    store,
    spoolDir,
    fetchersMax,
    identities,
    signal,
    isRanged: true,
    isTransient: true,
  };
  const deltas = new ChainDeltas(
    plan,
    leaves.endPosition,
    { ...fetching, sha256: sha256 ? 'all' : 'small' },
    options.onDeltaBytes,
  );
  // Everything is open. From here on, the caller closes it.
  const resources = opened.move();
  return {
    full: file,
    leaves,
    deltas,
    deltaBytes,
    fetched,
    checkRead: async () => await backgroundCheck?.finish(),
    checkUnread: () => checkUnreadRuns(backgroundCheck === undefined ? lower : undefined, signal),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** Verifies each run. `reader.check` returns false for a run that has been verified before. */
async function checkUnreadRuns(lower: LowerFile | undefined, signal: AbortSignal | undefined): Promise<void> {
  if (lower?.runs === undefined) return;
  const yielder = new Yielder({ signal });
  using reader = new LowerReader(lower);
  for (let run = 0; run < lower.runs.count; run++) if (reader.check(run)) await yielder.tick(lower.runs.runBytes);
}
