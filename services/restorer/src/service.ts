import { join, resolve } from 'node:path';
import { openLivePages } from '@etcd-ops/actions/live';
import { findEtcds, rehearseRecovery } from '@etcd-ops/actions/verify';
import { explainByVersions } from '@etcd-ops/actions/versions';
import {
  serveApi,
  storeOf,
  TaskOutcome,
  type ApiEndpoint,
  type ClusterSpec,
  type ServeApiOptions,
  type TaskContext,
} from '@etcd-ops/bus';
import {
  EtcdOpsError,
  makeScratch,
  registerCache,
  useTemporaryFolder,
  type ObjectStore,
  type Rehearsal,
} from '@etcd-ops/core';
import {
  createIdentityLoader,
  createTaskService,
  estimateByLastFull,
  etcdOpsVersion,
  joinServices,
  packingOf,
  requireSpec,
  withPeers,
  type Service,
  type ServiceContext,
} from '@etcd-ops/service-kit';
import { ProgressMemory } from '@etcd-ops/service-kit/progress';
import { createApi } from './api.ts';
import { createCancelApi } from './cancel-job.ts';
import { ClusterViews, type ClusterViewsOptions } from './console/cluster-views.ts';
import { createConsoleApi, createLiveApi, createViewsApi } from './console/console-api.ts';
import { LiveClusters } from './console/live-clusters.ts';
import { FailedMerges } from './failed-merges.ts';
import { checkIdentities } from './identities-at-hand.ts';
import { runInterimTask } from './interim-task.ts';
import { runMergeTask } from './merge-task.ts';
import { expireRestores } from './old-restores.ts';
import { createProofMetrics, type ProofMetrics } from './proof-metrics.ts';
import { ReadSessions } from './reads/read-sessions.ts';
import { createDeletedApi, createReadsApi, createRollbackApi, createUndeleteApi } from './reads/reads-api.ts';
import type { ReplyHost } from './replies/try-proposal.ts';
import { wordReply } from './replies/word-reply.ts';
import { RestorePriority } from './restore-priority.ts';
import { withOwnRoot } from './restore-roots.ts';
import { findUnreportedRestore, runRestoreTask, type RestoreTaskOptions } from './restore-task.ts';
import { serveWhileAble } from './serve-while-able.ts';
import { restorerShell, type RestorerSettings } from './settings.ts';
import { assertStillExpected } from './start-deadline.ts';
import { sweepPartialRestores } from './sweep-restores.ts';
import { explainSwitchedOff } from './switched-off.ts';
import { runVerifyTask } from './verify-task.ts';
import { verifyReplicas } from './verify-replicas.ts';

/** Timeout for the user's check command, so that a hanging check does not block the verifications of other clusters. */
const CHECK_MS_MAX = 30 * 60_000;

/**
 * Returns the boot test, which starts a real etcd on a test restore and runs the user's check command against it. Returns undefined if no
 * etcd is found. The command's output is discarded, because it may contain values from the backups.
 * @throws EtcdOpsError BINARY_MISSING if an etcd binary or a check command is configured, but no etcd can be run. If the check were
 * silently skipped, it would appear to have passed.
 */
async function createBootTest(
  { proofEtcd, proofCommand }: RestorerSettings,
  { endpoints }: ClusterSpec,
  opened: DisposableStack,
): Promise<Rehearsal | undefined> {
  const etcds = proofEtcd === 'none' ? [] : await findEtcds(proofEtcd, { endpoints, opened });
  const check = proofCommand === undefined ? undefined : { command: proofCommand, timeoutMs: CHECK_MS_MAX };
  if (etcds.length > 0) return rehearseRecovery({ etcds, isOpen: false, check });
  if (check === undefined) return undefined;
  throw new EtcdOpsError('BINARY_MISSING', {
    message:
      'A custom check is configured for test restores, but no etcd binary was found. The check needs a running etcd with the restored data',
    remedy: {
      en: 'Install etcd, or set ETCD_OPS_PROOF_ETCD to the path of the binary.',
      zh: '请安装 etcd，或用 ETCD_OPS_PROOF_ETCD 指定其路径。',
    },
  });
}

/** A past state of etcd that was rebuilt for reading is deleted from the cache if it has not been read for this long. */
const READ_CACHE_AGE_MS = 24 * 3_600_000;

/** Creates the restorer, which answers NATS requests, restores below its restore roots, verifies repositories and merges deltas. */
export function createRestorerService(context: ServiceContext, settings: RestorerSettings): Service {
  const check = (spec: ClusterSpec): Promise<boolean> => checkIdentities(spec, context, settings);
  // `withPeers` leaves work to another machine if this one is missing a certificate or a key.
  const needs = { service: 'restorer', stores: 'first', encrypts: true, check } as const;
  return withPeers(context, needs, (own) => createRestorer(own, settings));
}

function createRestorer(context: ServiceContext, settings: RestorerSettings): Service {
  const metrics = createProofMetrics(context.metrics);
  const priority = new RestorePriority(context.clock);
  // Each kind of task has its own worker loop, so that a restore never waits for a verification.
  const loops = joinServices('restorer', [
    createRestoreLoop(context, settings, priority),
    createVerifyLoop(context, settings, metrics, priority),
    createMergeLoop(context, settings, metrics, priority),
  ]);
  return {
    name: 'restorer',
    async run(signal) {
      // Use the configured temporary directory, because the /tmp of a container is too small for a database.
      const folder = (): string => scratchRootOf(context, settings);
      using _temporaryFolder = useTemporaryFolder({ folder, settings: ['ETCD_OPS_SCRATCH_DIR'] });
      using memory = new ProgressMemory(context.ops);
      await using reads = openReads(context, settings);
      const identitiesAtHand = createIdentityLoader(context, settings);
      const host: ReplyHost = { context, settings, identitiesAtHand, endpoints: new Map() };
      const { restoreRoots } = settings;
      const { endpoints: consoleEndpoints, readFleet } = createConsoleApi({
        context,
        restoreRoots,
        identitiesAtHand,
        stop: signal,
      });
      await using _api = await serve(host, {
        description: 'Restores, snapshots and status of the managed clusters',
        endpoints: createApi(context, settings, { memory, identitiesAtHand, readFleet }),
      });
      // Subjects that were added in later etcd-ops versions are served as separate NATS services. NATS permissions from an earlier version
      // deny those subjects, and one denied subject stops the whole NATS service to which it belongs.
      await using _cancel = await serve(host, {
        name: 'etcdops-cancel',
        description: 'Cancels jobs',
        endpoints: [createCancelApi(context, memory)],
      });
      await using _reads =
        reads === undefined
          ? undefined
          : await serve(host, {
              name: 'etcdops-reads',
              description: 'Reads keys and values from the backups, one page at a time',
              endpoints: readEndpoints(reads, context, settings),
            });
      await using _deleted =
        reads === undefined
          ? undefined
          : await serve(host, {
              name: 'etcdops-deleted',
              description: 'Lists the keys that were deleted in the managed clusters',
              endpoints: [createDeletedApi(reads)],
            });
      await using views = reads === undefined ? undefined : new ClusterViews(viewsOptions(context, settings));
      await using _console = await serve(host, {
        name: 'etcdops-console',
        description: 'Information about the managed clusters for the console',
        endpoints: [
          ...consoleEndpoints,
          ...(reads === undefined || views === undefined ? [] : createViewsApi(reads, views)),
        ],
      });
      await using _live = await serveLive(reads, host, settings);
      using _refusals = explainSwitchedOff(context, settings);
      using _expiring = expireRestores(context, settings);
      using _sweeping = sweepPartialRestores(context, settings);
      await loops.run(signal);
    },
    health: () => loops.health(),
  };
}

/** Serves endpoints as one NATS service, and registers them in `host` for the dry runs of suggested corrections. */
function serve(host: ReplyHost, api: Omit<ServeApiOptions, 'version' | 'onError'>) {
  const { ops, logger } = host.context;
  for (const endpoint of api.endpoints) host.endpoints.set(endpoint.name, endpoint);
  const start = () =>
    serveApi(ops, {
      ...api,
      word: (reply, asked) => wordReply(reply, asked, host),
      version: etcdOpsVersion(),
      onError: (endpoint, error) => logger.warn('request-failed', { endpoint, error }),
    });
  // Keep serving the endpoints that write to etcd even while this instance is missing a file. This may be the only instance that has the
  // etcd credentials.
  const writesToEtcd = api.endpoints.some(({ name }) => name === 'undelete' || name === 'live');
  return writesToEtcd ? start() : serveWhileAble(host.context, start);
}

/** Serves the console's requests to running clusters, if there are credentials. It is a separate NATS service, as explained in `run`. */
async function serveLive(
  reads: ReadSessions | undefined,
  host: ReplyHost,
  { undeleteAuthDir: credentials }: RestorerSettings,
): Promise<AsyncDisposable | undefined> {
  if (reads === undefined || credentials === undefined) return undefined;
  await using opened = new AsyncDisposableStack();
  const clusters = opened.use(new LiveClusters({ service: host.context, credentials, open: openLivePages }));
  opened.use(
    await serve(host, {
      name: 'etcdops-live',
      description: 'Reads and edits running clusters on behalf of the console',
      endpoints: [createLiveApi(reads, clusters)],
    }),
  );
  return opened.move();
}

function readEndpoints(
  reads: ReadSessions,
  { ops, logger, secrets }: ServiceContext,
  { undeleteAuthDir: credentials }: RestorerSettings,
): ApiEndpoint[] {
  // Undelete and rollback need etcd credentials, from the credentials directory or from the operator's Secrets.
  const writing =
    credentials === undefined && !secrets.isEnabled
      ? []
      : [createUndeleteApi, createRollbackApi].map((create) => create(reads, { credentials, ops, logger }));
  return [...createReadsApi(reads), ...writing];
}

/** Creates the object that serves paged reads of the backups over NATS. Returns undefined if the settings disable such reads. */
function openReads(context: ServiceContext, settings: RestorerSettings): ReadSessions | undefined {
  const { readConcurrencyMax: concurrencyMax } = settings;
  if (concurrencyMax === 0) return undefined;
  return new ReadSessions({ ...viewsOptions(context, settings), service: context, ops: context.ops, concurrencyMax });
}

function viewsOptions(context: ServiceContext, settings: RestorerSettings): ClusterViewsOptions {
  const { readCacheBytesMax: bytesMax, scratchDir } = settings;
  const directory = join(scratchDir ?? context.spoolDir, 'restorer-reads');
  registerCache(directory);
  return {
    service: context,
    cache: { directory, bytesMax, ageMsMax: READ_CACHE_AGE_MS },
    identitiesAtHand: createIdentityLoader(context, settings),
  };
}

function createRestoreLoop(context: ServiceContext, settings: RestorerSettings, priority: RestorePriority): Service {
  const servingSinceMs = context.clock.now();
  return createTaskService({
    name: 'restorer-tasks',
    context,
    bus: context.ops,
    kind: 'restore',
    pool: settings.restorePool,
    concurrencyMax: settings.restoreConcurrencyMax,
    async measure(task) {
      const { cluster, dataDirs, refusal } = withOwnRoot(task, settings.restoreRoots);
      return refusal !== undefined
        ? { bytes: 0 }
        : await estimateByLastFull(context.bus, cluster, dataDirs[0]!.dataDir);
    },
    attemptsMax: settings.restoreAttemptsMax,
    ackWaitMs: settings.taskAckWaitMs,
    findUnreported: (task) => findUnreportedRestore(withOwnRoot(task, settings.restoreRoots), settings.restoreRoots),
    async handler(task, taskContext) {
      using _running = priority.noteRestore();
      let store: ObjectStore | undefined;
      const openSource: RestoreTaskOptions['openSource'] = async () => {
        assertStillExpected(task, { servingSinceMs, attempt: taskContext.attempt });
        const spec = requireSpec(context, task.cluster, 'USAGE');
        store = await context.openStore(storeOf(spec, task.destination));
        return {
          store,
          bus: context.bus,
          identities: await createIdentityLoader(context, settings)(task.cluster),
          access: {
            spec,
            identityFiles: settings.identityFile.map((path) => resolve(path)),
            shell: restorerShell(settings),
            hostsWithoutSsh: settings.restoreHostsWithoutSsh,
          },
        };
      };
      try {
        const options = {
          roots: settings.restoreRoots,
          expiryMs: settings.restoreExpiryHours * 3_600_000,
          openSource,
          context: taskContext,
        };
        return await runRestoreTask(withOwnRoot(task, settings.restoreRoots), options);
      } catch (error) {
        const { signal } = taskContext;
        // If the store has object versions, they may explain the error, for example by showing that backups were deleted.
        throw store === undefined ? error : await explainByVersions(error, { store, cluster: task.cluster, signal });
      }
    },
  });
}

function createVerifyLoop(
  context: ServiceContext,
  settings: RestorerSettings,
  metrics: ProofMetrics,
  priority: RestorePriority,
): Service {
  return createTaskService({
    name: 'restorer-verify',
    context,
    kind: 'verify',
    concurrencyMax: settings.verifyConcurrencyMax,
    ...backgroundTaskOptions(context, settings, priority),
    async handler(task, taskContext) {
      const work = await prepareTask(context, settings, { cluster: task.cluster, metrics, taskContext });
      using binaries = new DisposableStack();
      const rehearse = task.depth === 'prove' ? await createBootTest(settings, work.spec, binaries) : undefined;
      return await inScratch(work, async (scratch) => {
        const options = { ...work, ...scratch, rehearse };
        const { summary } = await runVerifyTask(task, options);
        const replicaResults = await verifyReplicas(task, options, (spec) => context.openStore(spec));
        return TaskOutcome.of('verify', { ...summary, ...replicaResults });
      });
    },
  });
}

function createMergeLoop(
  context: ServiceContext,
  settings: RestorerSettings,
  metrics: ProofMetrics,
  priority: RestorePriority,
): Service {
  const failed = new FailedMerges(context.clock);
  return createTaskService({
    name: 'restorer-merge',
    context,
    kind: 'merge',
    concurrencyMax: settings.mergeConcurrencyMax,
    ...backgroundTaskOptions(context, settings, priority),
    async handler(task, taskContext) {
      const work = await prepareTask(context, settings, { cluster: task.cluster, metrics, taskContext });
      const packing = await packingOf(work.store, work.spec, { logger: context.logger, signal: taskContext.signal });
      return await inScratch(work, (scratch) =>
        task.interim === true
          ? runInterimTask({ ...work, ...scratch, packing })
          : runMergeTask({ ...work, ...scratch, recipients: packing.recipients, failed }),
      );
    },
  });
}

/** Returns the options that verifications and merges share. Both restore into the scratch directory, and wait for real restores. */
function backgroundTaskOptions(context: ServiceContext, settings: RestorerSettings, priority: RestorePriority) {
  return {
    obstacleOf: priority.obstacleOf.bind(priority),
    measure: ({ cluster }: { cluster: string }) =>
      estimateByLastFull(context.bus, cluster, settings.scratchDir ?? context.spoolDir),
    attemptsMax: settings.restoreAttemptsMax,
    ackWaitMs: settings.taskAckWaitMs,
  };
}

/** Opens the store and loads the keys for a verification or a merge. */
async function prepareTask<Context>(
  context: ServiceContext,
  settings: RestorerSettings,
  { cluster, metrics, taskContext }: { cluster: string; metrics: ProofMetrics; taskContext: Context },
) {
  const { logger, clock } = context;
  const spec = requireSpec(context, cluster, 'USAGE');
  const store = await context.openStore(spec.store);
  const scratchRoot = scratchRootOf(context, settings);
  const identities = await createIdentityLoader(context, settings)(cluster);
  return { spec, store, scratchRoot, identities, logger, metrics, clock, context: taskContext };
}

function scratchRootOf({ spoolDir }: ServiceContext, { scratchDir }: RestorerSettings): string {
  return join(scratchDir ?? spoolDir, 'restorer');
}

type TaskControl = Pick<TaskContext, 'signal' | 'progress'>;

/** Runs a task in its own temporary directory, and aborts it if disk space runs out. It also deletes what a killed process left behind. */
async function inScratch<Outcome>(
  { scratchRoot, context }: { scratchRoot: string; context: TaskControl },
  run: (scratch: { scratchDir: string; context: TaskControl }) => Promise<Outcome>,
): Promise<Outcome> {
  await using scratch = await makeScratch(scratchRoot);
  return await scratch.watch(context.signal, (signal) =>
    run({ scratchDir: scratch.path, context: { signal, progress: context.progress } }),
  );
}
