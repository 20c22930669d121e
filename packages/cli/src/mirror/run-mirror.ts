import { systemClock, type RestoreTarget } from '@etcd-ops/core';
import { BACKGROUND_SHARE } from '@etcd-ops/etcd-client/mirror-records';
import {
  ComparedCluster,
  createMirrorMetrics,
  Heartbeat,
  LiveSource,
  Mirror,
  RepositorySource,
  ScheduledComparison,
  type ScheduledComparisonOptions,
} from '@etcd-ops/mirror';
import { createLogger, createMetrics, startHealthServer, type Service } from '@etcd-ops/service-kit';
import { openRepository } from '../moments/open-repository.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { targetOf } from '../restore/restore-source.ts';
import { backupsOf, resolveInSource } from './backups-of.ts';
import { EventSource } from './event-source.ts';
import { mappingOf, openSource, openTarget } from './open-target.ts';
import { emitMirrored } from './show-mirror.ts';
import { MirrorReporter, type ReportedMirror } from './report-mirror.ts';
import { terminalLanguage } from '@etcd-ops/texts';
import { parseAddress, findStateDir } from '@etcd-ops/daemon';
import type { MirrorCommandOptions } from './mirror-flags.ts';

type BackgroundTaskOptions = Omit<ReportedMirror, 'signal' | 'checkpoint'> &
  Omit<ScheduledComparisonOptions, 'clock' | 'signal'>;

/** Runs a mirror until it ends. In the background, it reports the lag, and compares the source and the target on a schedule. */
async function runWithReports(
  mirror: Mirror,
  backgroundOptions: BackgroundTaskOptions,
  signal: AbortSignal,
): Promise<void> {
  const ended = new AbortController();
  const taskOptions = { ...backgroundOptions, signal: AbortSignal.any([signal, ended.signal]) };
  const comparison =
    backgroundOptions.periodMs === 0 ? undefined : new ScheduledComparison({ ...taskOptions, clock: systemClock });
  const reporter = new MirrorReporter({ ...taskOptions, checkpoint: () => mirror.checkpoint });
  const backgroundTasks = [reporter.run(), ...(comparison === undefined ? [] : [comparison.run()])];
  let outcome: Awaited<ReturnType<Mirror['run']>>;
  try {
    outcome = await mirror.run();
  } finally {
    ended.abort();
    await Promise.all(backgroundTasks);
  }
  if (outcome === 'promoted') await reporter.end();
}

/** How many times per --delay period a mirror polls for new backups if no daemon sends it changes, within the two limits below. */
const POLLS_PER_DELAY = 20;
const POLL_MS_MIN = 5_000;
const POLL_MS_MAX = 60_000;

/**
 * Runs `etcd-ops mirror`, which replicates a cluster into a second etcd (the target). By default it reads the backups and then the daemon's
 * event stream. --from-repository reads only the backups, and --from-cluster only the live source. It runs until a signal or `mirror
 * promote`. With --from-repository and no --delay, it updates the target once, prints the result unless `isSilent`, and exits.
 */
export async function runMirror(options: MirrorCommandOptions, { isSilent = false } = {}): Promise<void> {
  const { delay, clusterName, mirrorName = clusterName, progress } = options;
  const runsOnce = options.fromRepository && delay === 0;
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using opened = new AsyncDisposableStack();
  const target = opened.use(await openTarget(options, signal));
  const line = new ProgressLine(process.stderr, progress);
  // A single run in a terminal shows a progress line and a result instead of the log.
  const isQuiet = runsOnce && process.stderr.isTTY;
  const logger = createLogger({
    level: options.logLevel ?? (isQuiet ? 'warn' : 'info'),
    name: 'mirror',
    pretty: process.stderr.isTTY,
    forPeople: options.verbose === true || options.logLevel !== undefined ? undefined : terminalLanguage(),
    stream: isQuiet ? line.aside() : process.stderr,
  });
  const metrics = createMetrics('mirror');
  const mirrorMetrics = createMirrorMetrics(metrics, mirrorName);
  const events =
    options.fromRepository || options.fromCluster
      ? undefined
      : new EventSource(options, options.stateDir ?? findStateDir(options));
  if (events !== undefined) opened.use(events);
  // The source is either the backups (`repository`, `backups`) or, with --from-cluster, the live etcd (`sourceKeys`, `live`).
  const mapping = mappingOf(options);
  const repository = options.fromCluster ? undefined : opened.use(await openRepository(options, signal));
  const sourceKeys = options.fromCluster ? opened.use(await openSource(options, signal)).keys : undefined;
  const live = sourceKeys && new LiveSource(sourceKeys, { mapping, mayBeOther: options.replace, clock: systemClock });
  const backups = repository && backupsOf(repository, options, signal);
  const onProgress = (phase: string, done: number, total: number): void => line.update(phase, done, total);
  const pollMs = Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, delay / POLLS_PER_DELAY));
  const isCopying = (): boolean => mirrorMetrics.lag().state === 'copying';
  const heartbeat = opened.use(
    new Heartbeat({ name: mirrorName, keys: target.keys, pollMs, isCopying, clock: systemClock }),
  );
  const mirror = opened.use(
    new Mirror({
      name: mirrorName,
      cluster: clusterName,
      mapping,
      keys: target.keys,
      live,
      repository: backups && new RepositorySource({ ...backups, onProgress }),
      events: events && (async () => await events.bus()),
      leases: options.leases ?? (runsOnce ? 'none' : 'keep'),
      leaseUnknownTtlSeconds: Math.ceil(options.leaseUnknownTtl / 1_000),
      foreignWrites: options.foreignWrites,
      replace: options.replace,
      delayMs: delay,
      isOtherCluster: options.otherCluster,
      pollMs,
      heartbeat,
      clock: systemClock,
      logger,
      metrics: mirrorMetrics,
      signal,
    }),
  );
  if (runsOnce) {
    const { allowOlder } = options;
    const wanted = targetOf(options, undefined);
    const { revision, timeline, warnings } = (await resolveInSource(backups!, wanted, options, signal)).plan;
    if (!isSilent) sayWarnings(warnings);
    // When replicating up to the newest state, the mirror also obeys pending requests such as `pause` and `promote`.
    const goal: RestoreTarget = wanted.kind === 'latest' ? wanted : { kind: 'revision', revision, timeline };
    const hasChanged = await mirror.bringTo(goal, { allowOlder });
    line.clear();
    if (isSilent) return;
    return emitMirrored(mirror.checkpoint!, {
      hasChanged,
      warnings,
      endpoints: target.endpoints,
      output: options.output,
    });
  }
  // A continuous mirror serves health checks and metrics. This service only reports the health, and `runWithReports` does the work.
  const service: Service = {
    name: 'mirror',
    run: () => Promise.resolve(),
    health: () => ({ live: true, ready: mirror.checkpoint !== undefined, detail: 'following the source' }),
  };
  const health = { ...parseAddress(options.http), services: [service], metrics, logger };
  const { port: httpPort } = opened.use(await startHealthServer(health));
  logger.info('mirroring', { name: mirrorName, endpoints: target.endpoints, httpPort });
  const backgroundOptions = {
    name: mirrorName,
    cluster: clusterName,
    endpoints: target.endpoints,
    delayMs: delay,
    mapping,
    keys: target.keys,
    logger,
    metrics: mirrorMetrics,
    periodMs: options.comparePeriod,
    source:
      backups === undefined
        ? new ComparedCluster(sourceKeys!, { prefix: mapping.prefix, share: BACKGROUND_SHARE, clock: systemClock })
        : new RepositorySource(backups),
    events: async () => await events?.bus(),
  };
  await runWithReports(mirror, backgroundOptions, signal);
}
