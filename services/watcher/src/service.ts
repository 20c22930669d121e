import {
  clusterKey,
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
import { followFence, type ClusterClaim, type FenceKind } from '@etcd-ops/writer';
import { MemoryBudget } from './capture/memory-budget.ts';
import { readRepositoryPoint } from './resume/captured-points.ts';
import { ClusterCapture } from './session/cluster-capture.ts';
import { FairShare } from './fleet/fair-share.ts';
import { createRecordedClaim, type RecordedClaim } from './resume/cluster-recorder.ts';
import { Fleet } from './fleet/fleet.ts';
import type { WatcherSettings } from './settings.ts';
import { createCaptureMetrics, expectCapture, type CaptureMetrics } from './metrics.ts';
import { OpeningSlots } from './session/opening-slots.ts';
import { contendForOwnership, type OwnerKey } from './fleet/ownership.ts';
import { spreadOf } from './fleet/spread.ts';

/** Pause between giving back two clusters, so that watchers below their share are counted in between. */
const YIELD_PAUSE_MS = 2_000;
/** After this time, a watcher takes a free cluster even beyond its share. It exceeds the time to detect a dead watcher. */
const UNOWNED_MS_MAX = 8_000;
/** Maximum number of captures being opened at once, and how long one may delay the next. */
const OPENING_MAX = 24;
const OPENING_MS_MAX = 1_000;
/** Interval between two writer records that one watcher renews: at 333 clusters, each is renewed every 5.6 minutes. */
const RENEWAL_PACE_MS = 1_000;
/** Interval for work that can wait until all captures are open. */
const LATER_PERIOD_MS = 250;
/** Interval between two checks of users by one watcher: at 333 clusters, each is checked every 7 seconds. */
const AUTH_PACE_MS = 20;
/** Interval between two routine queries of a head or of all members. A thousand clusters need one in 11 ms. */
const POLL_PACE_MS = 8;

/**
 * Captures every change of the clusters that this process owns into their event streams. Any number of replicas can run.
 * @param fence The fence that is used if etcd has diverged from the backups. Only a daemon's standby election maintains a `file`.
 */
export function createWatcherService(context: ServiceContext, settings: WatcherSettings, fence: FenceKind): Service {
  return withPeers(context, { service: 'watcher', etcd: 'auth', stores: 'first' }, (own) =>
    createWatcher(own, settings, fence),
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
      // Kept up to date because each renewal of each cluster reads it.
      const captured = new Set<string>();
      const stopCounting = clusters.subscribe(({ kind, spec }) => {
        captured[kind !== 'removed' && isCaptured(spec) ? 'add' : 'delete'](spec.name);
      });
      const share = new FairShare({
        clusters: () => captured.size,
        watchers: () => fleet.size,
        yieldPauseMs: YIELD_PAUSE_MS,
        unownedMsMax: UNOWNED_MS_MAX,
      });
      const slots = new OpeningSlots({ slots: OPENING_MAX, lentMsMax: OPENING_MS_MAX });
      const budget = new MemoryBudget({ limitBytes: context.memoryBytes, clusterCount: () => captures.size });
      const later = new Pace({ periodMs: LATER_PERIOD_MS, clock });
      const authPace = new Pace({ periodMs: AUTH_PACE_MS, clock });
      const pollPace = new Pace({ periodMs: POLL_PACE_MS, clock });
      const running = fleet.run(signal);
      const { claimOf, isLast } = claimsOf({ context, settings, fleet, share, signal });
      await runClusterJobs({
        registry: context.clusters,
        logger: context.logger,
        clock: context.clock,
        signal,
        job: async (spec, jobSignal) => {
          const { claim, recorder } = claimOf(spec);
          if (!isCaptured(spec)) {
            return await manageWithoutDeltas({ spec, claim, fence, context, fleet, isLast }, jobSignal);
          }
          await contendForOwnership({
            key: createOwnerKey({
              bus: context.bus,
              cluster: spec.name,
              watcher,
              now: () => context.clock.now(),
              facts: () => captures.get(spec.name)?.facts(),
              abandoned: () => fleet.abandoned(spec.name),
            }),
            renewMs: () => fleet.renewMs(share.owned),
            contendMs: settings.ownerContendMs,
            clock: context.clock,
            logger: context.logger.child({ cluster: spec.name }),
            signal: jobSignal,
            spread: spreadOf(spec.name, { fleet, share, peers: context.peers, contendMs: settings.ownerContendMs }),
            async whileOwned(ownedSignal, renewNow) {
              const shared = { context, settings, metrics, slots, budget, later, authPace, pollPace, isLast };
              const capture = new ClusterCapture({ spec, claim, recorder, fence, ...shared, onFailure: renewNow });
              captures.set(spec.name, capture);
              expectCapture(metrics, spec.name);
              metrics.owned.set({ cluster: spec.name }, 1);
              try {
                await capture.run(ownedSignal);
              } finally {
                captures.delete(spec.name);
                disown(metrics, spec.name, clusters.get(spec.name) !== undefined);
              }
            },
          });
        },
      });
      stopCounting();
      // All clusters were given back: tell the other watchers, so that they need not wait for the timeout.
      await fleet.depart();
      await running;
    },
    health: () => ({ ...healthOf(captures), readyWithoutClusters: context.bus.connected }),
  };
}

interface Claims {
  claimOf: (spec: ClusterSpec) => RecordedClaim;
  /** Whether the whole service stops and no other watcher takes over. */
  isLast: () => boolean;
}

function claimsOf(options: {
  context: ServiceContext;
  settings: WatcherSettings;
  fleet: Fleet;
  share: FairShare;
  signal: AbortSignal;
}): Claims {
  const { context, settings, fleet, share, signal } = options;
  const isAlone = (): boolean => fleet.size === 1;
  const renewMs = (): number => Math.max(settings.writerRenewMs, share.owned * RENEWAL_PACE_MS);
  return {
    claimOf: (spec) =>
      createRecordedClaim({ spec, context, logger: context.logger.child({ cluster: spec.name }), renewMs, isAlone }),
    isLast: () => signal.aborted && isAlone(),
  };
}

/**
 * Without deltas, the uploader claims the repository with the first full. Afterwards, only the renewed record shows that this writer is
 * alive.
 */
async function manageWithoutDeltas(
  job: {
    spec: ClusterSpec;
    claim: ClusterClaim;
    fence: FenceKind;
    context: ServiceContext;
    fleet: Fleet;
    isLast: () => boolean;
  },
  signal: AbortSignal,
): Promise<void> {
  const { spec, claim, fence, context, fleet, isLast } = job;
  await requestFirstFull(spec, context, signal);
  // The first watcher may be one that cannot reach the store.
  const isOurs = (): boolean => fleet.isFirst(spec.name) || context.peers?.isRestricted(spec.name) === true;
  await Promise.all([claim.keep(signal, isOurs), followFence({ spec, context, claim, fence, isOurs, signal })]);
  await claim.leave({ isLast: isLast() });
}

/** Stops exposing a cluster's metrics: another watcher measures it now, or it was removed. */
function disown(metrics: CaptureMetrics, cluster: string, isKnown: boolean): void {
  if (!isKnown) return;
  for (const gauge of [metrics.owned, metrics.watching, metrics.lagRevisions, metrics.lagSeconds]) {
    gauge.set({ cluster }, 0);
  }
}

/** Without deltas, no uploader would drain the stream. */
function isCaptured({ snapshots }: ClusterSpec): boolean {
  return snapshots.deltaPeriodMs > 0;
}

/** Ready when every owned cluster is being watched. A watcher without clusters is on standby, and ready, too. */
function healthOf(captures: ReadonlyMap<string, ClusterCapture>): ServiceHealth {
  const waiting = [...captures].filter(([, capture]) => !capture.watching);
  const reasons = waiting.slice(0, 3).map(([cluster, { detail }]) => `${cluster}: ${detail}`);
  const detail =
    waiting.length === 0
      ? `watching ${captures.size} clusters`
      : `${waiting.length} of ${captures.size} clusters wait: ${reasons.join('; ')}`;
  return { live: true, ready: waiting.length === 0, detail };
}

/**
 * Requests the very first full of a cluster whose deltas are off. Such a cluster has no capture, only fulls by schedule; without this
 * request a new cluster would have no backup until the next scheduled one. Any number of watchers may call this; only one full is taken.
 */
async function requestFirstFull(spec: ClusterSpec, context: ServiceContext, signal: AbortSignal): Promise<void> {
  const { bus, clock, logger } = context;
  const messageId = `full/${spec.name}/first`;
  const task: FullTask = {
    version: 1,
    id: messageId,
    kind: 'full',
    cluster: spec.name,
    pool: 'any',
    cause: 'first',
    createdAt: new Date(clock.now()).toISOString(),
  };
  await retry(
    async () => {
      if ((await readRepositoryPoint(context, spec))?.hasFull === true) return;
      const outcome = await dispatchTask(bus, task, { messageId });
      logger.info({ cluster: spec.name, outcome }, 'Deltas are turned off; requested only the first full snapshot');
    },
    { signal, clock },
  );
}

/** The key of one cluster in the bucket of owners, as this watcher uses it. */
function createOwnerKey(options: {
  bus: Bus;
  cluster: string;
  watcher: string;
  now: () => number;
  /** Facts about the capture that each renewal carries. */
  facts?: () => CaptureFacts | undefined;
  /** The key of a dead owner, which is replaced while its revision is unchanged. */
  abandoned?: () => { revision: number } | undefined;
}): OwnerKey {
  const { bus, watcher, now, facts = () => undefined, abandoned = () => undefined } = options;
  const bucket = owners(bus);
  const key = clusterKey(options.cluster);
  const value: Owner = { version: 1, watcher, since: new Date(now()).toISOString() };
  const renewed = (): Owner => {
    const capture = facts();
    return capture === undefined ? value : { ...value, capture };
  };
  return {
    async create() {
      const left = abandoned();
      const taken = left === undefined ? undefined : await bucket.update(key, value, left.revision);
      if (taken !== undefined) return taken;
      const created = await bucket.create(key, value);
      if (created !== undefined) return created;
      // The answer to a renewal was lost: the key is ours at a revision that we do not know.
      const held = await bucket.get(key);
      return held?.value.watcher === watcher ? held.revision : undefined;
    },
    renew: (revision) => bucket.update(key, renewed(), revision),
    async release(revision) {
      await bucket.delete(key, revision);
    },
  };
}
