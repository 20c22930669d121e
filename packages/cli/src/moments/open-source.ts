import { beforeDeleteInFile, runEngine } from '@etcd-ops/actions/restore';
import {
  openFileMoment,
  openMoment,
  openPlannedMoment,
  type MomentCacheOptions,
  type StoredMoment,
} from '@etcd-ops/core';
import type { ReadPoint } from '@etcd-ops/actions/reads';
import { READ_FLUSH_MS, resolveMoment } from '@etcd-ops/actions/moment';
import { readFlushedLayout } from '../layouts/read-flushed-layout.ts';
import type { ReadLayout } from '../layouts/read-layout.ts';
import type { DestinationOptions } from '../options/destination-option.ts';
import type { CacheOptions, FileSourceOptions } from '../options/keys-options.ts';
import type { AdoptingOptions } from '../options/layout-options.ts';
import type { MomentOptions } from '../options/moment-options.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { withProgress, type ProgressMode } from '../output/progress-line.ts';
import { planSource, wantedMomentOf } from '../restore/restore-source.ts';
import { momentCacheOf } from './cache-env.ts';
import { namesFile, openDatabaseFile } from './database-file.ts';
import { given } from './remote-reads.ts';

export interface SourceOptions
  extends
    RepositoryOptions,
    DestinationOptions,
    AdoptingOptions,
    IdentityOptions,
    MomentOptions,
    FileSourceOptions,
    CacheOptions,
    Pick<ReadPoint, 'isLookup'> {
  progress: ProgressMode;
}

/**
 * Opens a point in time for reading: the keys of etcd at the revision or time that the flags specify. The data comes from a repository, a
 * snapshot file or a data directory. Progress is shown while the state is restored, and warnings are printed to standard error.
 * @param layout Returns the list of backups. A command that opens several points in time reads this list only once.
 */
export async function openSource(
  options: SourceOptions,
  signal: AbortSignal,
  layout = (): Promise<ReadLayout> => layoutForRead(options, signal),
): Promise<StoredMoment> {
  const moment = await withProgress(options.progress, async (onProgress) => {
    const context = { cache: momentCacheOf(options), signal, onProgress };
    return namesFile(options)
      ? await openFile(options, context)
      : await openRepository(await layout(), options, context);
  });
  if (options.isLookup !== true) sayWarnings(moment.facts.warnings);
  return moment;
}

/** Asks the daemon to upload the changes up to the requested point in time, and then lists the backups. */
export async function layoutForRead(options: SourceOptions, signal: AbortSignal): Promise<ReadLayout> {
  return await readFlushedLayout(options, { upTo: wantedMomentOf(options), timeoutMs: READ_FLUSH_MS, signal });
}

/**
 * Returns the options with the flags for a point in time (--revision, --time and so on) replaced by the values in `point`. --timeline is
 * kept unless `point` specifies a timeline.
 */
export function momentOptionsAt(point: ReadPoint, options: SourceOptions): SourceOptions {
  const { revision, snapshot, beforeDelete, beforeDeletePrefix, beforeDeleteNamespace, beforeDeleteObjects } = point;
  const { time, timeline = options.timeline, allowOlder = options.allowOlder } = point;
  const deletions = { beforeDelete, beforeDeletePrefix, beforeDeleteNamespace, beforeDeleteObjects };
  const moment = { revision, time: time && Date.parse(time), snapshot, timeline, allowOlder };
  return given({ ...options, ...moment, ...deletions, isLookup: point.isLookup }) as unknown as SourceOptions;
}

interface Context {
  cache: MomentCacheOptions;
  signal: AbortSignal;
  onProgress: (phase: string, done: number, total: number) => void;
}

async function openRepository(
  { store, inventory, foreign, unstored }: ReadLayout,
  options: SourceOptions,
  context: Context,
): Promise<StoredMoment> {
  const { signal } = context;
  if (foreign !== undefined) return await openForeign(options, context, `${store.description} ${foreign.layout}`);
  const backups = { store, inventory, unstored, identities: await identitiesOf(options) };
  const { allowOlder } = options;
  const { restoreTo, plan } = await resolveMoment(backups, wantedMomentOf(options), { allowOlder, signal });
  return await openMoment({ ...context, ...backups, restoreTo, plan });
}

/** Opens a point in time from another tool's backups, which are converted first. The result is cached as usual. */
async function openForeign(options: SourceOptions, context: Context, store: string): Promise<StoredMoment> {
  const { fromFile: _, ...rest } = options;
  await using source = await planSource({ ...rest, skipHashCheck: false }, context.signal);
  const { plan } = source;
  return await openPlannedMoment(
    {
      plan,
      origin: JSON.stringify([store, options.clusterName]),
      isCurrent: ({ full, fullSha256 }) => full === plan.full.key && fullSha256 === plan.full.manifest.storedSha256,
      restore: (target) => runEngine(source, { ...target, skipHashCheck: false }),
    },
    context,
  );
}

async function openFile(options: SourceOptions, context: Context): Promise<StoredMoment> {
  const { signal } = context;
  // An open file stays readable after its removal, so the unpacked copy may be deleted once it is open.
  await using file = await openDatabaseFile(options, context);
  const beforeDelete = await beforeDeleteInFile(file.path, wantedMomentOf(options), { skipHashCheck: true, signal });
  const revision = beforeDelete?.revision ?? options.revision;
  return await openFileMoment(file.path, { ...context, revision, isTemporary: file.isTemporary });
}
