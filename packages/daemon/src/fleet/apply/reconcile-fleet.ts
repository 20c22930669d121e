/**
 * Reconciles the clusters and streams of a fleet with a desired state. Both `apply` and the daemons use it.
 *
 * 1. Read the fleet's state from NATS (`observe-fleet.ts`), and compare it with the desired state to get a plan (`plan-fleet.ts`).
 * 2. Let the caller review the plan. The caller may reject it.
 * 3. Reserve JetStream storage for all streams, or for none (`reserve-streams.ts`).
 * 4. Write each cluster spec, provided that it still has the revision that the plan was based on.
 * 5. Read the fleet's state again. If another process has changed it in the meantime, repeat all steps. So two concurrent runs have the
 *    same result as two consecutive runs.
 */
import { setTimeout as delay } from 'node:timers/promises';
import {
  clusterKey,
  clusterSpecs,
  ensureEventStream,
  forgetRemovedCluster,
  releaseRemovedStreams,
  type Bus,
} from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { observeFleet, type Accounts, type DesiredFleet } from './observe-fleet.ts';
import { isWrite, planFleet, type ClusterStep, type FleetPlan } from './plan-fleet.ts';
import { requireNatsCapacity } from './refusals.ts';
import { planWithinCapacity, reserveStreams } from './reserve-streams.ts';

const ROUNDS_MAX = 6;
/**
 * The base pause after a conflict with a concurrent `apply`. The actual pause is random and grows with each conflict, so that one run
 * eventually succeeds.
 */
const CONFLICT_PAUSE_MS = 500;

export interface ClusterChanges {
  added: string[];
  changed: string[];
  removed: string[];
}

export interface ReconcileHooks {
  /** Called with each plan before any part of it is applied. It throws to reject the plan. */
  review?: (plan: FleetPlan) => Promise<void>;
  /** Called after the NATS streams have been created, and before the first cluster configuration is written. */
  onReserved?: () => Promise<void>;
}

/**
 * Repeats the five steps above until the observed state equals the desired state, and returns the changed clusters.
 * @throws NatsCapacityError; EtcdOpsError CLUSTER_SPEC_CHANGED when other processes keep changing the fleet.
 */
export async function reconcileFleet(
  accounts: Accounts,
  desired: DesiredFleet,
  hooks: ReconcileHooks = {},
): Promise<ClusterChanges> {
  const applied = new Map<string, ClusterStep>();
  for (let round = 1; ; round++) {
    const plan = await reserveFleet(accounts, desired, hooks);
    await hooks.onReserved?.();
    const writtenRevisions = new Map<string, number>();
    for (const step of plan.clusters.filter(isWrite)) {
      const revision = await writeSpec(accounts.core, step);
      // Another process has changed the spec, so the rest of this plan is out of date.
      if (revision === undefined) break;
      writtenRevisions.set(step.name, revision);
      if (!applied.has(step.name)) applied.set(step.name, step);
    }
    const remaining = planFleet(await observeFleet(accounts, desired), desired);
    // A spec that still has the revision that this round wrote is done. A removed spec has the revision 0 here.
    const pendingStep =
      remaining.clusters.find(
        (step) => isWrite(step) && step.before?.revision !== (writtenRevisions.get(step.name) ?? 0),
      ) ?? remaining.streams[0];
    if (pendingStep === undefined) {
      // The sizes and replicas of the streams are correct by now. Update their other settings too, which may be outdated if an earlier
      // etcd-ops version created the stream.
      for (const { name, after } of remaining.clusters) {
        if (after !== undefined) await ensureEventStream(accounts.core, name, { bytesMax: after.eventBytesMax });
      }
      await releaseRemovedStreams(accounts.core);
      return changesOf([...applied.values()]);
    }
    if (round === ROUNDS_MAX) throw keepsChanging(pendingStep.name);
    await delay((0.5 + Math.random()) * CONFLICT_PAUSE_MS * round);
  }
}

/** Reads the fleet's state, lets the caller review the plan, reserves storage or throws NatsCapacityError, and returns the plan. */
export async function reserveFleet(
  accounts: Accounts,
  desired: DesiredFleet,
  { review }: ReconcileHooks = {},
): Promise<FleetPlan> {
  let plan: FleetPlan = await planWithinCapacity(accounts, desired);
  for (let round = 1; ; round++) {
    await review?.(plan);
    requireNatsCapacity(plan);
    const refused = await reserveStreams(accounts, plan);
    if (refused === undefined) return plan;
    if (round === ROUNDS_MAX) throw keepsChanging('NATS');
    // JetStream had less storage than measured, and the streams were rolled back. Plan again with the storage that it really had.
    plan = planFleet(plan.observed, desired, refused.unreservedBytes);
  }
}

export function changesOf(steps: readonly ClusterStep[]): ClusterChanges {
  const named = (wanted: ClusterStep['action']): string[] =>
    steps.filter(({ action }) => action === wanted).map(({ name }) => name);
  return { added: named('add'), changed: named('change'), removed: named('remove') };
}

/**
 * Writes or removes one cluster's configuration in NATS. Returns its new revision, 0 after a removal, or undefined if another process has
 * changed it in the meantime. That conflict cannot be detected if the stored configuration is invalid, because its revision is not known.
 */
async function writeSpec(bus: Bus, { name, before, after }: ClusterStep): Promise<number | undefined> {
  const [specs, key] = [clusterSpecs(bus), clusterKey(name)];
  if (after === undefined) return (await specs.delete(key, before?.revision)) ? 0 : undefined;
  if (before === undefined) {
    // A removed cluster of the same name may have left its state in NATS.
    await forgetRemovedCluster(bus, name);
    return await specs.create(key, after);
  }
  return before.revision === undefined ? await specs.put(key, after) : await specs.update(key, after, before.revision);
}

function keepsChanging(name: string): EtcdOpsError {
  return new EtcdOpsError('CLUSTER_SPEC_CHANGED', {
    message: {
      en: `Another process keeps changing the configuration of ${name}, so not all changes were applied`,
      zh: `另一个进程在不断更改 ${name}，因此未能全部应用`,
    },
    remedy: {
      en: 'Let the other `apply` or `up` finish, and repeat this command.',
      zh: '请等另一个 `apply` 或 `up` 结束后，再重新执行本命令。',
    },
  });
}
