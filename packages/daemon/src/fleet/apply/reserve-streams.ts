import {
  awaitReplicas,
  checkOverReserved,
  checkStandalone,
  clusterKey,
  clusterOfStream,
  clusterSpecs,
  ensureStreamSize,
  isOverCapacity,
  measureUnreservedBytes,
  releaseRemovedStreams,
  removeEventStream,
  REPLICAS_MAX,
  streamFacts,
  type Bus,
} from '@etcd-ops/bus';
import { observeFleet, type Accounts, type DesiredFleet } from './observe-fleet.ts';
import { growthOf, orphanedBytes, OVER_RESERVED, planFleet, type FleetPlan, type StreamStep } from './plan-fleet.ts';
import { impossibleReplicas } from './refusals.ts';

const MEASUREMENTS_MAX = 10;

/**
 * Plans the changes to a fleet so that its streams fit into the storage that JetStream can still reserve. Nothing is changed yet.
 * @throws NatsCapacityError if NATS cannot keep the requested number of replicas.
 */
export async function planWithinCapacity(
  accounts: Accounts,
  desired: DesiredFleet,
): Promise<FleetPlan & { isCapacityUnknown?: boolean }> {
  let plan = planFleet(await observeFleet(accounts, desired), desired);
  const { replicas = 1 } = desired;
  const replicasMax = replicas > 1 && (await checkStandalone(accounts.core)) ? 1 : REPLICAS_MAX;
  if (replicas < 1 || replicas > replicasMax) throw impossibleReplicas(replicas, replicasMax);
  // Releasing the streams of removed clusters may bring NATS back below its limit, so such a plan is tried.
  if (plan.streams.length > 0 && orphanedBytes(plan.observed) === 0 && (await checkOverReserved(accounts.core))) {
    return planFleet(plan.observed, desired, OVER_RESERVED);
  }
  // Measure the free storage, and plan again for as long as concurrent changes alter the storage that the plan needs.
  for (let count = 1; plan.neededBytes > 0; count++) {
    const unreservedBytes = await measureUnreservedBytes(accounts.core, plan.neededBytes, plan.replicas);
    if (unreservedBytes === undefined) return { ...plan, isCapacityUnknown: true };
    if (unreservedBytes >= plan.neededBytes) break;
    // The storage may be short because a concurrent `apply` has just created the same streams. So read the state and plan again.
    const replanned = planFleet(await observeFleet(accounts, desired), desired);
    if (replanned.neededBytes === plan.neededBytes || count === MEASUREMENTS_MAX) {
      return planFleet(replanned.observed, desired, unreservedBytes);
    }
    plan = replanned;
  }
  return plan;
}

/**
 * Sets the size and replica count of every stream in the plan, and rolls these changes back after a failure. A newly created stream that
 * all clusters share is not deleted by the rollback, because services may already be using it.
 * @returns undefined on success. If JetStream ran out of storage, `unreservedBytes` is the storage that was available for this plan.
 */
export async function reserveStreams(
  accounts: Accounts,
  { streams, observed, replicas }: FleetPlan,
): Promise<{ unreservedBytes: number } | undefined> {
  if (observed.orphaned.length > 0) await releaseRemovedStreams(accounts.core);
  const done: StreamStep[] = [];
  for (const step of streams.toSorted((left, right) => rankOf(left) - rankOf(right))) {
    try {
      await ensureStreamSize(accounts[step.account]!, step.name, step.after);
      done.push(step);
    } catch (error) {
      // Roll back the failed step too, because its request may have taken effect on some nodes.
      await rollBackStep(accounts[step.account]!, step).catch(() => undefined);
      const isFull = isOverCapacity(error) && growthOf(step) > 0;
      const freeBytes = isFull
        ? await measureUnreservedBytes(accounts.core, growthOf(step), replicas).catch(() => 0)
        : 0;
      try {
        for (const one of done.toReversed()) await rollBackStep(accounts[one.account]!, one);
      } catch {
        // The rollback failed because NATS is unreachable. Report the original error, which names the cause. The next `apply` finds the
        // streams that were not rolled back.
        throw error;
      }
      // NATS refuses to shrink a stream only if its streams have already reserved more than its limit.
      if (isOverCapacity(error) && growthOf(step) < 0) return { unreservedBytes: OVER_RESERVED };
      if (!isFull) throw error;
      // Add the storage that the rollback has freed. Subtract that of the orphaned streams, because the plan already counts it as a gain.
      return {
        unreservedBytes: Math.max(
          0,
          done.reduce((sum, one) => sum + growthOf(one), freeBytes ?? 0) - orphanedBytes(observed),
        ),
      };
    }
  }
  for (const { account, name, before, after } of done) {
    if (before !== undefined && after.replicas > before.replicas) await awaitReplicas(accounts[account]!, name);
  }
  return undefined;
}

/** Ranks the steps. Shrinking a stream comes first, to free storage. Removing replicas comes last, when all else has succeeded. */
function rankOf(step: StreamStep): number {
  if (growthOf(step) < 0) return 0;
  return step.after.replicas < (step.before?.replicas ?? 0) ? 2 : 1;
}

/** Gives a stream its previous size again. A new event stream is deleted instead, provided that it has never had a message. */
async function rollBackStep(bus: Bus, { name, before }: StreamStep): Promise<void> {
  if (before !== undefined) return await ensureStreamSize(bus, name, before);
  const cluster = clusterOfStream(name);
  // Keep the stream if another `apply` has registered this cluster in the meantime.
  if (cluster === undefined || (await clusterSpecs(bus).get(clusterKey(cluster))) !== undefined) return;
  if ((await streamFacts(bus, cluster)).lastSequence === 0) await removeEventStream(bus, cluster);
}
