import { hostname } from 'node:os';
import { forecastRestore } from '@etcd-ops/actions/restore';
import { failureOf, isLocalFailure, versionOfRestore, type RestoreRequest, type RestoreTask } from '@etcd-ops/bus';
import { Semaphore, stretched, type ErrorCode, EtcdOpsError, isEtcdOpsError, type Warning } from '@etcd-ops/core';
import { checkedTask, planRequestedMoment, type RequestHost } from './plan-of-request.ts';
import { needsRecordedMembers } from './request-members.ts';
import { assertTargetsAllowed, planTask, refuseTakenTargets, describeWatches } from './restore-plan.ts';

/** Time limit for the preflight. `nats req` waits 5 s by default, and the caller must get its job id even if the store is slow. */
const PLAN_MS_MAX = 2_000;
/**
 * The longer limit for a request whose member list comes from the backups, because no task can be built without it. Searching the backups
 * for the revision before a deletion can take this long.
 */
export const MEMBERS_MS_MAX = 60_000;

/** Each forecast may cache 32 MiB of deltas, and the loss of a site brings a request for every cluster at once. */
const FORECASTS = new Semaphore(2);

/** These failures follow from the request and the backups. Others may be due to this host's disks, keys or credentials. */
const ON_EVERY_HOST: readonly ErrorCode[] = [
  'USAGE',
  'MEMBER_ALONE',
  'LOSS_OPEN',
  'REVISION_NOT_RESTORABLE',
  'TIME_NOT_RESTORABLE',
  'NEWEST_NOT_RESTORABLE',
];

/** These come from the disks and keys of this host. Another host of the pool may get the task, so only its worker decides. */
const OF_THIS_HOST: readonly ErrorCode[] = ['TARGET_OCCUPIED', 'TARGET_REFUSED', 'DISK_FAILED', 'IDENTITY_MISSING'];

/**
 * Plans a restore before it is queued, so that the first reply can report mistakes. An error that the worker would certainly meet is put
 * into the task as its `refusal`. If planning cannot finish, as in an outage of the store, the task gets only a warning.
 * `mayFail` is set if this host could not run the task, so that the reply should wait briefly for the worker's verdict.
 * @param id The id of the recorded job. A trial has none.
 * @throws EtcdOpsError as `checkedTask`, and the store's failure if the members cannot be read.
 */
export async function preflightRestore(
  request: RestoreRequest,
  host: RequestHost,
  stop: AbortSignal,
  id?: string,
): Promise<{ task: RestoreTask; warnings: string[]; mayFail?: boolean }> {
  const { context, settings } = host;
  let task = await checkedTask(request, host, undefined, id);
  let hasMembers = !needsRecordedMembers(request);
  let warnings: string[] = [];
  // Only a restorer of the task's pool sees the target directories.
  const isHere = task.pool === settings.restorePool;
  const ended = new AbortController();
  const signal = AbortSignal.any([stop, ended.signal]);

  const isForPeers = (error: unknown): boolean => context.peers?.isAlone === false && isLocalFailure(error);
  // Most plans need no key, and the restorer that gets the task may have it.
  const identitiesAtHand: RequestHost['identitiesAtHand'] = (cluster) =>
    host.identitiesAtHand(cluster).catch((error: unknown) => {
      if (!isForPeers(error)) throw error;
      return undefined;
    });
  const checkTargets = async (): Promise<void> => {
    if (!isHere) return;
    await assertTargetsAllowed(task, settings.restoreRoots);
    await refuseTakenTargets(task);
  };
  const plan = async (): Promise<void> => {
    if (hasMembers) await checkTargets();
    // A revision or a deletion may exist only in NATS, and would be refused. For other moments, it is enough that the worker waits.
    const flushMs = task.to.kind === 'latest' || task.to.kind === 'time' ? PLAN_MS_MAX / 2 : undefined;
    await using planned = await planRequestedMoment(request, { ...host, identitiesAtHand }, { signal, flushMs });
    if (!hasMembers) {
      task = await checkedTask(request, host, planned.recordedMembers ?? [], id);
      hasMembers = true;
      await checkTargets();
    }
    const own = (await planTask(task, planned, { isHere })).warnings;
    const ofWatches = Object.values(describeWatches(planned));
    warnings = [...settled([...planned.plan.warnings, ...own]), ...ofWatches];
    // Skip the warnings about the objects of Kubernetes. They may need the whole full, and the restore's result has them anyway.
    const { objects: _, ...quick } = planned;
    const members = isHere ? task.dataDirs : [];
    const forecast = await FORECASTS.run(() => forecastRestore(quick, { members, signal }), signal);
    warnings = [...settled([...forecast.plan.warnings, ...own]), ...ofWatches];
  };
  const expire = async (): Promise<never> => {
    let waitedMs = 0;
    for (;;) {
      await context.clock.sleep(stretched(PLAN_MS_MAX), signal);
      waitedMs += PLAN_MS_MAX;
      if (!hasMembers && waitedMs < MEMBERS_MS_MAX) continue;
      throw new EtcdOpsError('STORE_FAILED', {
        message: `The backups of ${task.cluster} were not read within ${stretched(waitedMs) / 1_000} s`,
      });
    }
  };

  try {
    await Promise.race([plan(), expire()]);
    return { task, warnings };
  } catch (error) {
    stop.throwIfAborted();
    if (isHere && hasMembers && isEtcdOpsError(error) && (OF_THIS_HOST.includes(error.code) || isForPeers(error))) {
      return { task, warnings: [`It fails if it runs on ${hostname()}. ${error.message}`], mayFail: true };
    }
    if (isEtcdOpsError(error) && !error.retriable && (isHere || ON_EVERY_HOST.includes(error.code))) {
      const refused = { ...task, refusal: failureOf(error) };
      return { task: { ...refused, version: versionOfRestore(refused) }, warnings };
    }
    if (!hasMembers) throw error;
    return {
      task,
      warnings: [
        ...warnings,
        `The plan is not fully checked, so the job may still be refused. ${failureOf(error).message}`,
      ],
    };
  } finally {
    ended.abort();
  }
}

/** Only the worker can say that changes are missing, because it flushes again and waits longer. Its result has the note on the term. */
function settled(warnings: readonly Warning[]): string[] {
  return warnings
    .filter(({ id }) => id !== 'changesNotStored' && id !== 'raftTermFalls')
    .map(({ id, text }) => (id === 'diskTooSmall' ? `On ${hostname()}: ${text}` : text));
}
