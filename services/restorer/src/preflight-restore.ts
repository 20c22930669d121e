import { hostname } from 'node:os';
import { forecastRestore } from '@etcd-ops/actions/restore';
import { failureOf, isLocalFailure, type RestoreRequest, type RestoreTask } from '@etcd-ops/bus';
import { Semaphore, stretched, type ErrorCode, EtcdOpsError, isEtcdOpsError, type Warning } from '@etcd-ops/core';
import { checkedTask, planRequestedMoment, type RequestHost } from './plan-of-request.ts';
import { needsRecordedMembers } from './request-members.ts';
import { assertTargetsAllowed, planTask, refuseTakenTargets } from './restore-plan.ts';

/** The time limit for planning. `nats req` waits 5 s by default, and the caller must get its job id even if the store is slow. */
const PLAN_MS_MAX = 2_000;
/**
 * The longer time limit for a request that takes its member list from the backups. No task can be built without that list, so the plan must
 * finish. Searching the backups for the revision before a deletion can take this long.
 */
export const MEMBERS_MS_MAX = 60_000;

/** Limits concurrent estimates. Each may cache 32 MiB of deltas, and after the loss of a site, all clusters are restored at once. */
const FORECAST_SLOTS = new Semaphore(2);

/** Errors that result from the request and the backups. Other errors may be due to this host's disks, keys or credentials. */
const ERRORS_ON_EVERY_HOST: readonly ErrorCode[] = [
  'USAGE',
  'MEMBER_ALONE',
  'LOSS_OPEN',
  'REVISION_NOT_RESTORABLE',
  'TIME_NOT_RESTORABLE',
  'TIME_UNCERTAIN',
  'NEWEST_NOT_RESTORABLE',
];

/** Errors that result from this host's disks and keys. They do not refuse the request, because another host may run the task. */
const HOST_ERRORS: readonly ErrorCode[] = ['TARGET_OCCUPIED', 'TARGET_REFUSED', 'DISK_FAILED', 'IDENTITY_MISSING'];

/** A request, with its time as the user typed it. */
export type TypedRestoreRequest = RestoreRequest & { typedTime?: string | undefined };

/**
 * Plans a restore before it is queued, so that the first reply can report mistakes.
 * - If planning finds an error that the worker would certainly hit too, the error is stored in the task's `refusal` field.
 * - If planning cannot finish, as during an outage of the store, the reply gets only a warning.
 * - If this host would be unable to run the task, `mayFail` is set. The caller should then wait briefly for the worker's result before it
 *   replies.
 * @param id The id of the recorded job. It is absent if the call only tests whether a suggested correction of a request would work.
 * @throws EtcdOpsError The errors of `checkedTask`, and the store's error if the members cannot be read from the backups.
 */
export async function preflightRestore(
  { typedTime, ...request }: TypedRestoreRequest,
  host: RequestHost,
  stop: AbortSignal,
  id?: string,
): Promise<{ task: RestoreTask; warnings: string[]; mayFail?: boolean }> {
  const { context, settings } = host;
  let task = await checkedTask(request, host, undefined, id);
  let hasMembers = !needsRecordedMembers(request);
  let warnings: string[] = [];
  // Only an instance that belongs to the task's pool of workers can check the target directories.
  const isHere = task.pool === settings.restorePool;
  const ended = new AbortController();
  const signal = AbortSignal.any([stop, ended.signal]);

  const mayWorkOnPeer = (error: unknown): boolean => context.peers?.isAlone === false && isLocalFailure(error);
  // Planning usually needs no decryption key. The instance that runs the task may also have a key that this instance is missing.
  const identitiesAtHand: RequestHost['identitiesAtHand'] = (cluster) =>
    host.identitiesAtHand(cluster).catch((error: unknown) => {
      if (!mayWorkOnPeer(error)) throw error;
      return undefined;
    });
  const checkTargets = async (): Promise<void> => {
    if (!isHere) return;
    await assertTargetsAllowed(task, settings.restoreRoots);
    await refuseTakenTargets(task);
  };
  // `plan` updates `task`, `hasMembers` and `warnings` as it goes, so that the results so far survive a timeout or an error.
  const plan = async (): Promise<void> => {
    if (hasMembers) await checkTargets();
    // If the request names a revision or a deletion, that change may still be only in NATS, so planning must wait for its upload. If the
    // request names a time or the latest state, planning waits only briefly, because the worker waits for the upload later.
    const flushMs = task.to.kind === 'latest' || task.to.kind === 'time' ? PLAN_MS_MAX / 2 : undefined;
    await using planned = await planRequestedMoment(request, { ...host, identitiesAtHand }, { signal, flushMs });
    if (!hasMembers) {
      task = await checkedTask(request, host, planned.recordedMembers ?? [], id);
      hasMembers = true;
      await checkTargets();
    }
    const taskWarnings = (await planTask(task, planned, { isHere, typedTime })).warnings;
    warnings = forFirstReply([...planned.plan.warnings, ...taskWarnings]);
    // Skip the warnings about Kubernetes objects. They may require reading the whole full snapshot, and the restore's result includes them
    // anyway.
    const { objects: _, ...withoutObjects } = planned;
    const members = isHere ? task.dataDirs : [];
    const forecast = await FORECAST_SLOTS.run(() => forecastRestore(withoutObjects, { members, signal }), signal);
    warnings = forFirstReply([...forecast.plan.warnings, ...taskWarnings]);
  };
  // The longer limit applies only for as long as the members are still unknown.
  const failAtDeadline = async (): Promise<never> => {
    let waitedMs = 0;
    for (;;) {
      await context.clock.sleep(stretched(PLAN_MS_MAX), signal);
      waitedMs += PLAN_MS_MAX;
      if (!hasMembers && waitedMs < MEMBERS_MS_MAX) continue;
      throw new EtcdOpsError('STORE_FAILED', {
        message: `Reading the backups of ${task.cluster} did not finish within ${stretched(waitedMs) / 1_000} s`,
      });
    }
  };

  try {
    await Promise.race([plan(), failAtDeadline()]);
    return { task, warnings };
  } catch (error) {
    stop.throwIfAborted();
    // The error may be specific to this host, so the task is queued with a warning.
    if (isHere && hasMembers && isEtcdOpsError(error) && (HOST_ERRORS.includes(error.code) || mayWorkOnPeer(error))) {
      return { task, warnings: [`The restore will fail if it runs on ${hostname()}. ${error.message}`], mayFail: true };
    }
    // The backups may end before the time only because their upload takes longer than planning waits. The worker waits longer.
    if (hasMembers && isEtcdOpsError(error, 'TIME_UNCERTAIN') && error.facts['after'] === undefined) {
      return {
        task,
        warnings: [`The restore will fail unless the later changes are uploaded first. ${error.message}`],
        mayFail: true,
      };
    }
    // The worker would certainly hit the same error, so the task is queued as refused.
    if (isEtcdOpsError(error) && !error.retriable && (isHere || ERRORS_ON_EVERY_HOST.includes(error.code))) {
      return { task: { ...task, refusal: failureOf(error) }, warnings };
    }
    // Planning did not finish. Without the members, there is no task that could be queued anyway.
    if (!hasMembers) throw error;
    return {
      task,
      warnings: [
        ...warnings,
        `The restore could not be fully checked in advance, so it may still be refused when it starts. ${failureOf(error).message}`,
      ],
    };
  } finally {
    ended.abort();
  }
}

/**
 * Returns the warnings for the first reply. It omits the warning about the backlog, because the worker waits longer for its upload. It also
 * omits the note about the raft term, which the worker's result contains.
 */
function forFirstReply(warnings: readonly Warning[]): string[] {
  return warnings
    .filter(({ id }) => id !== 'changesNotStored' && id !== 'raftTermFalls')
    .map(({ id, text }) => (id === 'diskTooSmall' ? `On ${hostname()}: ${text}` : text));
}
