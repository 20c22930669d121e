import { isDeepStrictEqual } from 'node:util';
import {
  eventsStream,
  fixedStreams,
  releasableBytes,
  TASKS_STREAM,
  type ClusterSpec,
  type ObservedStream,
  type StreamSize,
} from '@etcd-ops/bus';
import type { ListedSpec } from '../read-specs.ts';
import type { Accounts, DesiredFleet, ObservedFleet } from './observe-fleet.ts';

const MIB = 1024 * 1024;
/**
 * Fallback sizes for event streams, tried in order when JetStream has too little storage for the default `eventBytesMax`. Later runs of
 * `apply` keep a stream at a fallback size. In contrast, a size that the user once set in the file and then removed must return to the
 * default. The fallback sizes are unusual numbers, so that `apply` can tell them from sizes that a user chose.
 * With the smallest size, NATS needs about 2.4 GB in total for thirty clusters.
 */
const REDUCED_BYTES = [240 * MIB, 120 * MIB, 60 * MIB];

/** The free storage of a NATS whose streams have reserved more than its limit. No change of a stream fits, not even a smaller size. */
export const OVER_RESERVED = -Infinity;

export interface ClusterStep {
  name: string;
  /** What `apply` does with the cluster. `keep` is for a registered cluster that is missing from the file, but is not pruned. */
  action: 'add' | 'change' | 'remove' | 'keep' | 'none';
  before?: ListedSpec | undefined;
  after?: ClusterSpec;
}

export interface StreamStep {
  account: keyof Accounts;
  name: string;
  before: ObservedStream | undefined;
  after: StreamSize;
}

export interface FleetPlan {
  observed: ObservedFleet;
  clusters: ClusterStep[];
  /** The streams that change. */
  streams: StreamStep[];
  /** The number of replicas of a new stream. */
  replicas: number;
  /** The additional storage that NATS has to reserve. */
  neededBytes: number;
  /** The clusters for which this plan reduces `eventBytesMax` below the default. */
  reduced?: { clusters: string[]; bytesMax: number };
  /** The streams that keep their size, because they contain more data than the desired size allows. */
  overfull: { cluster: string; bytes: number }[];
  /**
   * Set if the plan needs more JetStream storage than the available `unreservedBytes`. The plan would fit if NATS had the storage limit
   * `limitBytes`, or if each cluster had an `eventBytesMax` of `fittingBytes`. That size is 0 if no size is certain to fit.
   */
  shortage?: { unreservedBytes: number; limitBytes: number; fittingBytes: number };
}

/**
 * Plans `apply`: which cluster specs to write or remove, and which NATS streams to create or resize. Each cluster has an event stream that
 * reserves `eventBytesMax` of JetStream storage. `unreservedBytes` is the storage that can still be reserved.
 */
export function planFleet(observed: ObservedFleet, desired: DesiredFleet, unreservedBytes = Infinity): FleetPlan {
  const plan = planSizes(observed, desired);
  if (plan.neededBytes <= unreservedBytes) return plan;
  // Try the fallback sizes, but not one that is too small for the data that a stream already holds.
  for (const bytesMax of REDUCED_BYTES) {
    const reduced = planSizes(observed, desired, bytesMax);
    if (reduced.neededBytes <= unreservedBytes && reduced.overfull.length === plan.overfull.length) return reduced;
  }
  // Nothing fits. Compute the size per cluster that would fit, for the error message.
  const clusterBytes = plan.clusters.reduce((sum, { after }) => sum + (after?.eventBytesMax ?? 0), 0);
  const bytesPerCluster = (clusterBytes - (plan.neededBytes - unreservedBytes)) / Math.max(1, desired.clusters.length);
  // Without any free storage, NATS may be above its limit by an unknown amount.
  const fittingBytes = unreservedBytes > 0 ? Math.max(0, Math.floor(bytesPerCluster / MIB) * MIB) : 0;
  return { ...plan, shortage: { unreservedBytes, limitBytes: peakReservation(plan), fittingBytes } };
}

/** Returns an upper bound of the storage that the fleet reserves while a plan is applied, including streams that were not observed. */
function peakReservation({ observed: { streams, clusters }, streams: steps }: FleetPlan): number {
  return [
    ...[...streams.core.values(), ...(streams.ops?.values() ?? [])].map(({ bytesMax }) => bytesMax),
    // Without a connection to OPS, its streams count with their standard sizes. Unobserved event streams count with the size in their spec.
    ...(streams.ops === undefined ? fixedStreams('ops', { hasConsole: true }).values() : []),
    ...clusters.map(({ name, spec }) => (streams.core.has(eventsStream(name)) ? 0 : (spec?.eventBytesMax ?? 0))),
    ...steps.map(growthOf),
  ].reduce((sum, bytes) => sum + Math.max(0, bytes), 0);
}

export function isWrite({ action }: ClusterStep): boolean {
  return action !== 'keep' && action !== 'none';
}

/** Returns how much additional storage a step reserves. A stream without a limit has the size -1, and reserves nothing. */
export function growthOf({ before, after }: StreamStep): number {
  return Math.max(0, after.bytesMax) - Math.max(0, before?.bytesMax ?? 0);
}

/** Returns the reserved storage that the streams of removed clusters can release. */
export function orphanedBytes({ orphaned, streams }: ObservedFleet): number {
  return orphaned.reduce((sum, name) => sum + releasableBytes(streams.core.get(name)!), 0);
}

/** Builds one plan. With `reducedBytes`, clusters without an explicit `eventBytesMax` get that size instead of the default. */
function planSizes(observed: ObservedFleet, desired: DesiredFleet, reducedBytes?: number): FleetPlan {
  const { core, ops } = observed.streams;
  const unsized = new Set(desired.unsized);
  const reduced: string[] = [];
  const specs = desired.clusters.map((spec) => {
    const currentBytes = core.get(eventsStream(spec.name))?.bytesMax ?? 0;
    if (!unsized.has(spec.name) || currentBytes === spec.eventBytesMax) return spec;
    if (REDUCED_BYTES.includes(currentBytes)) return { ...spec, eventBytesMax: currentBytes };
    if (reducedBytes === undefined) return spec;
    reduced.push(spec.name);
    return { ...spec, eventBytesMax: reducedBytes };
  });

  // Collect the desired size of each stream, by account. Without a connection to OPS, all fixed streams go into one account.
  const sizes = { ops: new Map<string, number>(), core: new Map<string, number>() };
  if (desired.fixed !== undefined) {
    sizes.core = ops === undefined ? fixedStreams('all', desired.fixed) : fixedStreams('core', { hasConsole: false });
    if (ops !== undefined) sizes.ops = fixedStreams('ops', desired.fixed);
  }
  // An existing stream keeps its size if no size is desired for it, or if a newer etcd-ops version has set it up.
  for (const account of ['ops', 'core'] as const) {
    for (const [name, { bytesMax, isOfLaterVersion }] of observed.streams[account] ?? []) {
      if (isOfLaterVersion || !sizes[account].has(name)) sizes[account].set(name, bytesMax);
    }
  }
  for (const name of observed.orphaned) sizes.core.delete(name);
  const overfull: FleetPlan['overfull'] = [];
  for (const { name: cluster, eventBytesMax } of specs) {
    const bytes = core.get(eventsStream(cluster))?.bytes ?? 0;
    if (bytes > eventBytesMax) overfull.push({ cluster, bytes });
    else sizes.core.set(eventsStream(cluster), eventBytesMax);
  }

  const replicas = desired.replicas ?? (core.get(TASKS_STREAM) ?? ops?.get(TASKS_STREAM))?.replicas ?? 1;
  const streams = (['ops', 'core'] as const).flatMap((account) =>
    [...sizes[account]].flatMap(([name, bytesMax]): StreamStep[] => {
      const before = observed.streams[account]?.get(name);
      const after = { bytesMax, replicas: desired.replicas ?? before?.replicas ?? replicas };
      return before?.bytesMax === bytesMax && before.replicas === after.replicas
        ? []
        : [{ account, name, before, after }];
    }),
  );
  return {
    observed,
    clusters: planClusters(observed.clusters, specs, desired.isPruned),
    streams,
    replicas,
    neededBytes: streams.reduce((sum, step) => sum + growthOf(step), 0) - orphanedBytes(observed),
    overfull,
    ...(reducedBytes !== undefined && { reduced: { clusters: reduced, bytesMax: reducedBytes } }),
  };
}

function planClusters(
  registered: readonly ListedSpec[],
  specs: readonly ClusterSpec[],
  isPruned: DesiredFleet['isPruned'],
): ClusterStep[] {
  const notInFile = new Map(registered.map((one) => [one.name, one]));
  const steps = specs.map((after): ClusterStep => {
    const { name } = after;
    const before = notInFile.get(name);
    notInFile.delete(name);
    if (before === undefined) return { name, action: 'add', after };
    // The stored spec may have fields that a newer etcd-ops version added. They are kept as long as the cluster is unchanged in the file.
    // Any change in the file replaces the whole stored spec.
    return { name, action: isDeepStrictEqual(before.spec, after) ? 'none' : 'change', before, after };
  });
  for (const [name, before] of notInFile) {
    steps.push({ name, action: isPruned(name, before.spec) ? 'remove' : 'keep', before });
  }
  return steps;
}
