import { LiveSource } from '@etcd-ops/actions/live';
import { snapshotDownloads } from '@etcd-ops/actions/restore';
import {
  isEtcdOpsError,
  listingCacheOf,
  noBackup,
  openFileMoment,
  readInventory,
  type MomentCacheOptions,
} from '@etcd-ops/core';
import { FileSource, LocalReads, RepositorySource, type ClusterSource } from '@etcd-ops/gateway';
import { findMissingCredentials } from '@etcd-ops/health';
import { startHeapCollector } from '@etcd-ops/service-kit';
import { localize, type LocalizedText, terminalLanguage } from '@etcd-ops/texts';
import { serveConsole } from '@etcd-ops/daemon/console';
import { reportFailure } from '../failure/failure.ts';
import { readLayout } from '../layouts/read-layout.ts';
import { momentCacheOf } from '../moments/cache-env.ts';
import { namesFile, openDatabaseFile } from '../moments/database-file.ts';
import { openRepository } from '../moments/open-repository.ts';
import { connectionFlags } from '../options/connection-flags.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { openFleet } from './open-fleet.ts';
import { openKubeTarget } from './open-kube-target.ts';
import { openLive, type OpenedLive } from './open-live.ts';
import { verdictReader } from './read-verdict.ts';
import { reachFleet } from './reach-fleet.ts';
import { findSavedFlags } from './saved-flags.ts';
import type { UiOptions } from './ui-flags.ts';
import { flushCaptured } from '../store/flush-captured.ts';

const LINK_INSTRUCTIONS: LocalizedText = {
  en: 'Open this link in a browser on this machine. The link works once. Press Enter for a new link, or Ctrl+C to stop.',
  zh: '请在本机浏览器中打开此链接。链接仅可使用一次：按回车键输出新链接，按 Ctrl+C 结束。',
};

/** Serves the console until a signal ends it. */
export async function runUi(options: UiOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  using _heap = startHeapCollector();
  await using opened = new AsyncDisposableStack();
  const kubeTarget = await openKubeTarget(options, opened);
  const fleet = namesFile(options) ? undefined : await openFleet(options, opened);
  // Without a fleet or daemon, this process reads the backups itself. `live` is a running cluster to which this process connects.
  const served =
    fleet === undefined
      ? await openLocal(options, { signal, opened })
      : { ...fleet, ...(await reachFleet(fleet, options, { signal, opened })) };
  const { live, name = options.clusterName } = served;
  if (live?.failure !== undefined) reportFailure(findMissingCredentials(live.failure) ?? live.failure, process.stderr);
  const { link, hasUsers } = await serveConsole(
    {
      reads: served.reads,
      fleet: fleet?.fleet,
      live: new Map(live === undefined ? [] : [[name, live.cluster]]),
      kubeTarget,
      savedFlags: findSavedFlags(),
      // The verdict of `status` is available for a repository that is read locally, and for this host's daemon.
      readVerdict: ('hasStatus' in served ? served.hasStatus : served.isDaemon) ? verdictReader(options) : undefined,
      isDaemon: fleet?.isDaemon === true,
      port: options.port,
      accessFile: options.accessFile,
      explain: live && findMissingCredentials,
      onFailure: (error) => void reportFailure(error, process.stderr),
    },
    opened,
  );
  const printLink = (): void => void process.stdout.write(`  ${link()}\n\n`);
  process.stdout.write(`${served.location}\n\n`);
  printLink();
  // Without user accounts, the one-time link is the only way to sign in.
  if (!hasUsers) process.stderr.write(`${localize(LINK_INSTRUCTIONS, terminalLanguage())}\n`);
  await waitForSignal({ signal, onEnter: hasUsers ? () => undefined : printLink });
}

async function openLocal(
  options: UiOptions,
  context: Pick<Context, 'signal' | 'opened'>,
): Promise<{ reads: LocalReads; location: string; name: string; live: OpenedLive | undefined; hasStatus: boolean }> {
  const cache = momentCacheOf(options);
  const live = await openLive(options, {
    ...context,
    flags: connectionFlags('writer', options),
    storeFlags: connectionFlags('repository', options),
  });
  const { source, hasStatus = false } = await openClusterSource(options, { ...context, cache, live });
  const { name, place } = source.facts;
  return { reads: new LocalReads([source], cache), location: `${name}, ${place}`, name, live, hasStatus };
}

async function waitForSignal({ signal, onEnter }: { signal: AbortSignal; onEnter: () => void }): Promise<void> {
  const { stdin } = process;
  if (stdin.isTTY) stdin.on('data', onEnter);
  if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
  stdin.off('data', onEnter).pause();
}

interface Context {
  cache: MomentCacheOptions;
  signal: AbortSignal;
  opened: AsyncDisposableStack;
  live: OpenedLive | undefined;
}

interface OpenedSource {
  source: ClusterSource;
  /** Whether `status` can read the source, which it cannot for a file or the backups of another tool. */
  hasStatus?: boolean;
}

async function openClusterSource(options: UiOptions, context: Context): Promise<OpenedSource> {
  if (namesFile(options)) return { source: await openFileSource(options, context) };
  try {
    return await openRepositorySource(options, context);
  } catch (error) {
    const { live } = context;
    // If the user gave only --endpoints and there are no backups in the default location, the console shows just the running cluster.
    if (live === undefined || namesRepository(options) || !meansNoBackups(error)) throw error;
    if (live.failure !== undefined) throw live.failure;
    return { source: new LiveSource(live.endpoints[0]!.replace(/^https?:\/\//, ''), live.endpoints) };
  }
}

function namesRepository({ bucket, clusterName }: UiOptions): boolean {
  return bucket !== repositoryFlags.bucket.defaultValue || clusterName !== repositoryFlags.clusterName.defaultValue;
}

function meansNoBackups(error: unknown): boolean {
  return isEtcdOpsError(error) && (error.code === 'NO_BACKUP' || error.code === 'STORE_NOT_FOUND');
}

async function openRepositorySource(options: UiOptions, { signal, opened }: Context): Promise<OpenedSource> {
  const { clusterName: name } = options;
  // The store stays open while the console is served. The console shows progress in the browser, so none is printed in the terminal.
  const quiet = { ...options, progress: 'none' } as const;
  // List the store afresh (maximum age 0) and cache the listing, so that the console's pages need only update it.
  const layout = await readLayout(quiet, signal, async (store) =>
    readInventory(await listingCacheOf(store, name).view({ others: 0 }, signal), name, { signal }),
  );
  const repository = opened.use(await openRepository(quiet, signal, layout));
  const { store, inventory, identities, isTranslated } = repository;
  // Fail before the console starts if there are no backups, so that a misspelt cluster name is reported in the terminal.
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) throw noBackup(inventory);
  const source = new RepositorySource({
    snapshotWriter: snapshotDownloads,
    name,
    store,
    flush: (flush) => flushCaptured(options, { ...flush, signal }),
    // A conversion of another tool's backups never changes, so it is not listed again.
    ...(isTranslated && { readInventory: () => Promise.resolve(inventory) }),
    identities,
    isTranslated,
    flags: connectionFlags('backups', options),
    storeFlags: connectionFlags('repository', options),
  });
  return { source, hasStatus: !isTranslated };
}

async function openFileSource(options: UiOptions, { cache, signal, opened }: Context): Promise<ClusterSource> {
  const line = new ProgressLine(process.stderr, options.progress);
  const onProgress = (phase: string, done: number, total: number): void => line.update(phase, done, total);
  const { path, isTemporary } = opened.use(await openDatabaseFile(options, { signal, onProgress }));
  await using newest = await openFileMoment(path, { cache, signal, onProgress, isTemporary });
  line.clear();
  const { revision, compactRevision } = newest.facts;
  const shown = options.fromFile ?? options.dataDir ?? path;
  return new FileSource({
    path,
    isTemporary,
    shown,
    flags: connectionFlags('backups', options),
    revision,
    compactRevision,
  });
}
