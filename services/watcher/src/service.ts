import {
  clusterKey,
  clusterSpecs,
  dispatchTask,
  owners,
  type Bus,
  type CaptureFacts,
  type ClusterSpec,
  type FullTask,
  type Owner,
} from '@etcd-ops/bus';
import {
  Pace,
  retry,
  runClusterJobs,
  withPeers,
  type Service,
  type ServiceContext,
  type ServiceHealth,
} from '@etcd-ops/service-kit';
import { randomUUID } from 'node:crypto';
import { followFence, type RepositoryLeaseKeeper, type FenceKind } from '@etcd-ops/writer';
import { MemoryBudget } from './capture/memory-budget.ts';
import { readRepositoryPoint } from './resume/captured-points.ts';
import type { AuthAnswers } from './session/auth-follower.ts';
import { ClusterCapture } from './session/cluster-capture.ts';
import { FairShare } from './fleet/fair-share.ts';
import { createRecordedRepositoryLease, type RecordedRepositoryLease } from './resume/cluster-recorder.ts';
import { reportLeaseRefusal } from './fleet/report-lease-refusal.ts';
import { Fleet } from './fleet/fleet.ts';
import type { WatcherSettings } from './settings.ts';
import { createCaptureMetrics, expectCapture, type CaptureMetrics } from './metrics.ts';
import { OpeningSlots } from './session/opening-slots.ts';
import { contendForOwnership, type OwnerKey } from './fleet/ownership.ts';
import { spreadOf } from './fleet/spread.ts';

/** The pause between releasing two clusters. It lets another watcher acquire the first before the shares are recalculated. */
const YIELD_PAUSE_MS = 2_000;
/** After this time, a watcher acquires an unowned cluster even beyond its share. It is longer than detecting a dead watcher takes. */
const UNOWNED_MS_MAX = 8_000;
/** Maximum number of captures that may start at the same time, and the longest time for which a slow start may delay the next capture. */
const OPENING_MAX = 24;
const OPENING_MS_MAX = 1_000;
/**
 * For each cluster, the watcher regularly renews the writer record. This is the minimum interval between two renewals, across all clusters
 * of the watcher. With 333 clusters, each record is renewed every 5.6 minutes.
 */
const RENEWAL_PACE_MS = 1_000;
/** Minimum interval between low-priority jobs, which can wait until all captures have started. */
const LOW_PRIORITY_PACE_MS = 250;
/** The minimum interval between two checks for changed etcd users, across all clusters. With 333, each is checked every 7 s. */
const AUTH_PACE_MS = 20;
/** Minimum interval between two routine queries of a cluster's revision or members. A thousand clusters need one query every 11 ms. */
const POLL_PACE_MS = 8;

/**
 * Creates the watcher service. For each cluster that this process owns, it captures every change into the cluster's event stream. Any
 * number of replicas can run.
 * @param fence How this process is fenced if etcd has diverged from the backups. The kind `file` uses a marker file. Only a daemon
 * maintains that file, as part of the election between active and standby daemons.
 */
export function createWatcherService(context: ServiceContext, settings: WatcherSettings, fence: FenceKind): Service {
  // `withPeers` leaves a cluster to another machine if this one is missing a certificate or a key for it.
  return withPeers(context, { service: 'watcher', etcd: 'auth', stores: 'first' }, (peerContext) =>
    createWatcher(peerContext, settings, fence),
  );
}

function createWatcher(context: ServiceContext, settings: WatcherSettings, fence: FenceKind): Service {
  const watcher = randomUUID();
  const captures = new Map<string, ClusterCapture>();
  return {
    name: 'watcher',
    async run(signal) {
      const metrics = createCaptureMetrics(context.metrics);
      const { bus, clock, clusters, logger } = context;
      const fleet = new Fleet({ bus, watcher, renewMs: settings.ownerRenewMs, clock, logger });
      // This set is updated incrementally, because it is read at every renewal of every cluster.
      const capturedClusterNames = new Set<string>();
      const share = new FairShare({
        clusters: () => capturedClusterNames.size,
        watchers: () => fleet.size,
        yieldPauseMs: YIELD_PAUSE_MS,
        unownedMsMax: UNOWNED_MS_MAX,
      });
      const stopCounting = clusters.subscribe(({ kind, spec }) => {
        const isCounted = kind !== 'removed' && isCaptured(spec);
        capturedClusterNames[isCounted ? 'add' : 'delete'](spec.name);
        // The capture takes time to stop. Meanwhile the cluster would look like a surplus, and another one would be released.
        if (!isCounted) share.released(spec.name);
      });
      const slots = new OpeningSlots({ slots: OPENING_MAX, lentMsMax: OPENING_MS_MAX });
      const budget = new MemoryBudget({ limitBytes: context.memoryBytes, clusterCount: () => captures.size });
      const later = new Pace({ periodMs: LOW_PRIORITY_PACE_MS, clock });
      const authPace = new Pace({ periodMs: AUTH_PACE_MS, clock });
      const authAnswers: AuthAnswers = new Map();
      const pollPace = new Pace({ periodMs: POLL_PACE_MS, clock });
      const fleetRunning = fleet.run(signal);
      const { repositoryLeaseOf, isLast } = createLeaseFactory({ context, settings, fleet, share, signal });
      await runClusterJobs({
        registry: context.clusters,
        logger: context.logger,
        clock: context.clock,
        signal,
        job: async (spec, jobSignal) => {
          const { repositoryLease, recorder } = repositoryLeaseOf(spec);
          if (!isCaptured(spec)) {
            return await manageWithoutDeltas(
              { spec, repositoryLease, fence, context, fleet, watcher, isLast },
              jobSignal,
            );
          }
          await contendForOwnership({
            key: createOwnerKey({
              bus: context.bus,
              cluster: spec.name,
              watcher,
              now: () => context.clock.now(),
              facts: () => captures.get(spec.name)?.facts(),
              leaseRefusal: () => repositoryLease.refusal,
              abandoned: () => fleet.abandoned(spec.name),
            }),
            renewMs: () => fleet.renewalPauseMs(share.owned),
            contendMs: settings.ownerContendMs,
            clock: context.clock,
            logger: context.logger.child({ cluster: spec.name }),
            signal: jobSignal,
            spread: spreadOf(spec.name, { fleet, share, peers: context.peers, contendMs: settings.ownerContendMs }),
            async whileOwned(ownedSignal, renewNow) {
              const shared = {
                context,
                settings,
                metrics,
                slots,
                budget,
                later,
                authPace,
                authAnswers,
                pollPace,
                isLast,
              };
              const capture = new ClusterCapture({
                spec,
                repositoryLease,
                recorder,
                fence,
                ...shared,
                onFailure: renewNow,
              });
              captures.set(spec.name, capture);
              expectCapture(metrics, spec.name);
              metrics.owned.set({ cluster: spec.name }, 1);
              metrics.watching.set({ cluster: spec.name }, 0);
              try {
                await capture.run(ownedSignal);
              } finally {
                captures.delete(spec.name);
                zeroGauges(metrics, spec.name, clusters.get(spec.name) !== undefined);
              }
            },
          });
        },
      });
      stopCounting();
      // All clusters have been released. Notify the other watchers, so that they do not have to wait for the heartbeat timeout.
      await fleet.depart();
      await fleetRunning;
    },
    health: () => ({ ...healthOf(captures), readyWithoutClusters: context.bus.connected }),
  };
}

interface RepositoryLeases {
  repositoryLeaseOf: (spec: ClusterSpec) => RecordedRepositoryLease;
  /** Returns whether the whole service is stopping, so that no other watcher will take over. */
  isLast: () => boolean;
}

function createLeaseFactory(options: {
  context: ServiceContext;
  settings: WatcherSettings;
  fleet: Fleet;
  share: FairShare;
  signal: AbortSignal;
}): RepositoryLeases {
  const { context, settings, fleet, share, signal } = options;
  const isAlone = (): boolean => fleet.size === 1;
  const renewMs = (): number => Math.max(settings.writerRenewMs, share.owned * RENEWAL_PACE_MS);
  return {
    repositoryLeaseOf: (spec) =>
      createRecordedRepositoryLease({
        spec,
        context,
        logger: context.logger.child({ cluster: spec.name }),
        renewMs,
        isAlone,
        isOneOff: settings.isOneOff,
      }),
    isLast: () => signal.aborted && isAlone(),
  };
}

/**
 * Manages a cluster whose deltas are disabled. With the first full snapshot, the uploader creates the writer record. This function then
 * keeps renewing that record, because nothing else shows that this daemon or fleet is running.
 */
async function manageWithoutDeltas(
  job: {
    spec: ClusterSpec;
    repositoryLease: RepositoryLeaseKeeper;
    fence: FenceKind;
    context: ServiceContext;
    fleet: Fleet;
    watcher: string;
    isLast: () => boolean;
  },
  signal: AbortSignal,
): Promise<void> {
  const { spec, repositoryLease, fence, context, fleet, watcher, isLast } = job;
  await requestFirstFull(spec, context, signal);
  // Normally only the watcher that ranks first for this cluster renews the writer record in the store. If only some watchers can serve the
  // cluster, all watchers try, because the first one may be unable to reach the store.
  const isOurs = (): boolean => fleet.isFirst(spec.name) || context.peers?.isRestricted(spec.name) === true;
  await Promise.all([
    repositoryLease.keep(signal, isOurs),
    followFence({ spec, context, repositoryLease, fence, isOurs, signal }),
    reportLeaseRefusal({ cluster: spec.name, watcher, repositoryLease, isOurs, context, signal }),
  ]);
  await repositoryLease.leave({ isLast: isLast() });
}

/** Sets the gauges of a cluster to 0 when this watcher stops capturing it. Nothing is set for a cluster that was removed. */
function zeroGauges(metrics: CaptureMetrics, cluster: string, isConfigured: boolean): void {
  if (!isConfigured) return;
  for (const gauge of [metrics.owned, metrics.watching, metrics.lagRevisions, metrics.lagSeconds]) {
    gauge.set({ cluster }, 0);
  }
}

/** Returns whether the cluster's changes are captured. Without deltas they are not, because no uploader would empty the stream. */
function isCaptured({ snapshots }: ClusterSpec): boolean {
  return snapshots.deltaPeriodMs > 0;
}

/** Reports the service as ready when every owned cluster is being watched. A watcher that owns no clusters is also ready. */
function healthOf(captures: ReadonlyMap<string, ClusterCapture>): ServiceHealth {
  const waiting = [...captures].filter(([, capture]) => !capture.watching);
  const reasons = waiting.slice(0, 3).map(([cluster, { detail }]) => `${cluster}: ${detail}`);
  const detail =
    waiting.length === 0
      ? `watching ${captures.size} clusters`
      : `${waiting.length} of ${captures.size} clusters are not being watched: ${reasons.join('; ')}`;
  return { live: true, ready: waiting.length === 0, detail };
}

/**
 * Requests the first full snapshot of a cluster whose deltas are off. Such a cluster has only scheduled snapshots, so without this request
 * a new cluster would have no backup until the schedule is next due. Any number of watchers may call this function, and only one snapshot
 * is taken.
 */
async function requestFirstFull(spec: ClusterSpec, context: ServiceContext, signal: AbortSignal): Promise<void> {
  const { bus, clock, logger } = context;
  const id = `full/${spec.name}/first`;
  const task: FullTask = {
    version: 1,
    id,
    kind: 'full',
    cluster: spec.name,
    pool: 'any',
    cause: 'first',
    createdAt: new Date(clock.now()).toISOString(),
  };
  await retry(
    async () => {
      if ((await readRepositoryPoint(context, spec))?.hasFull === true) return;
      // NATS would drop the request as a duplicate if an earlier cluster with this name had just sent the same message id.
      const revision = (await clusterSpecs(bus).get(clusterKey(spec.name)))?.revision ?? 0;
      const outcome = await dispatchTask(bus, task, { messageId: `${id}/${revision}` });
      logger.info('full-first-only', { cluster: spec.name, outcome });
    },
    { signal, clock },
  );
}

/** Creates the object through which this watcher acquires and renews a cluster's key in the KV bucket of owners. */
function createOwnerKey(options: {
  bus: Bus;
  cluster: string;
  watcher: string;
  now: () => number;
  /** Returns the status of the capture, which is stored in the cluster's ownership key at each renewal. */
  facts?: () => CaptureFacts | undefined;
  leaseRefusal: () => Owner['leaseRefusal'];
  /** Returns the ownership key that a dead watcher left behind. It is replaced only if its KV revision is unchanged. */
  abandoned?: () => { revision: number } | undefined;
}): OwnerKey {
  const { bus, watcher, now, facts = () => undefined, abandoned = () => undefined } = options;
  const bucket = owners(bus);
  const key = clusterKey(options.cluster);
  const since = new Date(now()).toISOString();
  const currentValue = (): Owner => {
    const capture = facts();
    const leaseRefusal = options.leaseRefusal();
    return {
      version: 1,
      watcher,
      since,
      ...(capture && { capture }),
      ...(leaseRefusal && { leaseRefusal }),
    };
  };
  return {
    async create() {
      const value = currentValue();
      const abandonedKey = abandoned();
      const takenRevision =
        abandonedKey === undefined ? undefined : await bucket.update(key, value, abandonedKey.revision);
      if (takenRevision !== undefined) return takenRevision;
      const createdRevision = await bucket.create(key, value);
      if (createdRevision !== undefined) return createdRevision;
      // If the response to a renewal was lost, this watcher still owns the key, but does not know its current revision.
      const owner = await bucket.get(key);
      return owner?.value.watcher === watcher ? owner.revision : undefined;
    },
    renew: (revision) => bucket.update(key, currentValue(), revision),
    async release(revision) {
      await bucket.delete(key, revision);
    },
  };
}
