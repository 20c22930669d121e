import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { describeChosen, forecastRestore, summarizePlan, type PlannedRestore } from '@etcd-ops/actions/restore';
import { explainByVersions } from '@etcd-ops/actions/versions';
import { storeOf, type PlanAnswer, type RestoreRequest, type RestoreTask } from '@etcd-ops/bus';
import { type RecordedMember, sendWarnings } from '@etcd-ops/core';
import type { IdentityLoader, ServiceContext } from '@etcd-ops/service-kit';
import { READ_FLUSH_MS } from '@etcd-ops/actions/moment';
import { specOf } from './accept-request.ts';
import { needsRecordedMembers } from './request-members.ts';
import { assertTargetsAllowed, planMoment, planTask, refuseTakenTargets } from './restore-plan.ts';
import { settleRequest, taskOfRequest } from './restore-request.ts';
import { assertBelowRoots } from './restore-roots.ts';
import type { RestorerSettings } from './settings.ts';
import { assertServed } from './start-deadline.ts';

/** The instance of the restorer service that has received a request. */
export interface RequestHost {
  context: ServiceContext;
  settings: Pick<RestorerSettings, 'restoreRoots' | 'restorePool'>;
  identitiesAtHand: IdentityLoader;
}

/**
 * Builds the restore task for a request, and runs the checks that do not need the backups. The request's `pool` names the group of workers
 * that may run the task, and `any` is the default pool. The roots are the directories below which a worker may write. `recorded` is the
 * member list from the backups, if they have already been read.
 * @throws EtcdOpsError USAGE, CONFIG_INVALID, TARGET_REFUSED; BUS_UNREACHABLE if no restorer serves the pool.
 */
export async function checkedTask(
  request: RestoreRequest,
  { context, settings: { restoreRoots: roots, restorePool } }: RequestHost,
  recorded?: readonly RecordedMember[],
  id = request.id ?? randomUUID(),
): Promise<RestoreTask> {
  // Throw if the cluster or the destination is unknown.
  storeOf(specOf(context, request.cluster), request.destination);
  const { pool = 'any' } = request;
  // If the task is for another pool of workers, this instance may have no root directory for restores. Use a placeholder root in that case.
  // The worker that runs the task checks the paths against its own roots. If the request named no directory, that worker puts the default
  // directory below one of its roots.
  const root = roots[0] ?? (pool === restorePool ? undefined : '/restored');
  const task = taskOfRequest(request, id, context.clock.now(), { recorded, root });
  // Check the paths only for the default pool, and not if they rest on the placeholder root. Other pools have their own roots.
  if (pool === 'any' && (task.defaultRoot === undefined || pool === restorePool)) {
    await assertTargetsAllowed(task, roots).catch(async (error: unknown) => {
      // Check the path as the user gave it first. The task's paths have member names appended, which would make the error less clear.
      if (request.dataDir !== undefined) await assertBelowRoots(request.dataDir, roots);
      throw error;
    });
  }
  // Throw if no running restorer serves the other pool.
  if (pool !== restorePool) await assertServed(context.ops, pool);
  return task;
}

/** Resolves the requested point in time to a revision, and finds the full snapshot and the deltas that restore it. */
export async function planRequestedMoment(
  request: RestoreRequest,
  { context, identitiesAtHand }: RequestHost,
  limits: { signal: AbortSignal; flushMs?: number | undefined },
): Promise<PlannedRestore> {
  const { cluster, destination } = request;
  const spec = specOf(context, cluster);
  const { to, options } = settleRequest(request);
  const store = await context.openStore(storeOf(spec, destination));
  const source = { store, bus: context.bus, identities: await identitiesAtHand(cluster) };
  try {
    return await planMoment({ cluster, to, ...options }, source, { ...limits, nowMs: context.clock.now() });
  } catch (error) {
    throw await explainByVersions(error, { store, cluster, signal: limits.signal });
  }
}

/** Handles `etcdops.plan`, the dry run of `etcdops.restore`. It refuses the same requests as a restore, but needs no decryption key. */
export async function answerPlan(request: RestoreRequest, host: RequestHost, signal: AbortSignal): Promise<PlanAnswer> {
  const hasTargets = request.dataDir !== undefined || request.dataDirs !== undefined || request.allMembers === true;
  let task = hasTargets ? await checkedTask(request, host) : undefined;
  // Inspect the target directories only if they are on this host, below a directory that is configured for restores. If the task is for
  // another pool of workers, its directories are on another host.
  const isHere = task?.pool === 'any' && host.settings.restorePool === 'any';
  // If the members come from the backups, the directories are known only after planning, and the task is built again then.
  if (isHere && !needsRecordedMembers(request)) await refuseTakenTargets(task!);
  await using planned = await planRequestedMoment(request, host, { signal, flushMs: READ_FLUSH_MS });
  if (needsRecordedMembers(request)) task = await checkedTask(request, host, planned.recordedMembers ?? []);
  const taskPlan = task && (await planTask(task, planned, { isHere, isPreview: true }));
  const forecast = await forecastRestore(taskPlan?.planned ?? planned, {
    members: isHere ? task?.dataDirs : [],
    signal,
  });
  const { plan } = forecast;
  return {
    ...summarizePlan(plan),
    ...(isHere && { host: hostname() }),
    ...(task && { initialCluster: task.initialCluster }),
    ...describeChosen({ ...forecast, latestObservedMs: plan.latestObservedMs }),
    ...(taskPlan !== undefined && taskPlan.otherMembers.length > 0 && { otherMembers: taskPlan.otherMembers }),
    ...sendWarnings([...plan.warnings, ...(taskPlan?.warnings ?? [])]),
  };
}
