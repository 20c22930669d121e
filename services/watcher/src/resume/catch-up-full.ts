import { lastDone, lastDoneKey, readFailureFields, type LastDone } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  findFullBeyond,
  pollUntil,
  readInventory,
  isOutOfSpaceFailure,
  type FullBeyond,
  type Inventory,
  type Revision,
} from '@etcd-ops/core';
import { pauseAfter, requestFull } from '../capture/full-request.ts';
import type { CapturedPoint } from './resume-point.ts';
import type { Tools } from './session-tools.ts';

/** A full snapshot that is newer than the last captured revision. `kind` says whether all revisions in between could be extracted. */
export interface CaughtUp {
  kind: FullBeyond['kind'];
  /** The revision of the full snapshot. */
  revision: Revision;
  /** The snapshot's compact revision, or -1 if the cluster was never compacted. */
  compactRevision: Revision;
  digest: string | null;
}

function findSuitableFull(inventory: Inventory, point: CapturedPoint): CaughtUp | undefined {
  const beyond = findFullBeyond(inventory, point);
  if (beyond === undefined) return undefined;
  const { compactRevision, lastRevisionDigest: digest } = beyond.full.manifest;
  return { kind: beyond.kind, revision: beyond.full.revision, compactRevision, digest };
}

/**
 * Asks the uploader to take a full snapshot and to extract the missing revisions from it as deltas, and waits for the result. The watch
 * stays closed meanwhile, so the only load on etcd is one sequential read of its database file.
 * @returns `forked` if the snapshot does not contain the changes of the last captured revision, which means that etcd's history has
 * diverged.
 * @throws EtcdOpsError if the snapshot cannot be taken; CANCELLED.
 */
export async function catchUpByFull(
  point: CapturedPoint,
  tools: Tools<'context' | 'spec' | 'telemetry' | 'settings' | 'memory' | 'signal'>,
  onWaiting: () => Promise<void>,
): Promise<CaughtUp | 'forked'> {
  const { context, spec, telemetry, settings, signal } = tools;
  const findInRepository = async (): Promise<CaughtUp | undefined> =>
    findSuitableFull(await readInventory(await context.openStore(spec.store), spec.name, { signal }), point);
  const existing = await findInRepository();
  if (existing !== undefined) return existing;
  const delayMs = settings.fullRequestDelayMs;
  let lastTask: LastDone | undefined;
  // Reading the repository is costly, so read it only after another full snapshot task has finished. This also updates `lastTask`.
  const findAfterNewTask = async (): Promise<CaughtUp | undefined> => {
    const newest = (await lastDone(context.bus).get(lastDoneKey('full', telemetry.cluster)))?.value;
    if (newest === undefined || newest.finishedAt === lastTask?.finishedAt) return undefined;
    lastTask = newest;
    return await findInRepository();
  };
  let caughtUp: CaughtUp | undefined;
  // Check whether a suitable snapshot already exists. The task queue may be busy with a snapshot that this watcher requested during an
  // earlier connection to etcd.
  const isStored = async (): Promise<boolean> => (caughtUp = await findAfterNewTask()) !== undefined;
  const pause = pauseAfter(point.revision, tools.memory.pauses, context.clock);
  const request = { bus: context.bus, cause: 'catch-up', after: point.revision, pause, isStored } as const;
  const limitMs = spec.timeouts.snapshotMs + settings.catchUpGraceMs;
  // Limit the wait, so that a busy task queue or an unreachable NATS cannot block the capture of this cluster for ever.
  // oxlint-disable-next-line etcd-ops/no-plain-timeout -- This is the user's limit for a whole snapshot.
  const requestTimeout = AbortSignal.timeout(limitMs);
  const requestLimits = { telemetry, clock: context.clock, delayMs, signal: AbortSignal.any([signal, requestTimeout]) };
  const taskId = await requestFull({ ...request, ...requestLimits }).catch((cause: unknown) => {
    if (!requestTimeout.aborted || signal.aborted) throw cause;
    const message = `The continuous backup has fallen behind etcd, and needs a full snapshot to catch up. The snapshot could not be requested within ${limitMs} ms`;
    throw new EtcdOpsError('ETCD_TIMEOUT', { message, cause });
  });
  let hasOwnTaskEnded = false;
  const checkOutcome = async () => {
    caughtUp ??= await findAfterNewTask();
    if (caughtUp !== undefined) return caughtUp;
    hasOwnTaskEnded ||= lastTask !== undefined && lastTask.taskId === taskId;
    // Keep waiting if the snapshot ran out of disk space, because the scheduler retries it. A new request would fail immediately, and send
    // another notification.
    if (hasOwnTaskEnded && !isOutOfSpaceFailure(readFailureFields(lastTask!.summary))) return forkedOrThrow(lastTask!);
    await onWaiting();
    return undefined;
  };
  const polling = { everyMs: settings.catchUpPollMs, timeoutMs: limitMs, signal, clock: context.clock };
  const outcome = await pollUntil<CaughtUp | 'forked'>(checkOutcome, polling);
  if (outcome !== undefined) return outcome;
  throw new EtcdOpsError('ETCD_TIMEOUT', {
    message: `The continuous backup of ${telemetry.cluster} has fallen behind etcd, and needs a full snapshot to catch up. No full snapshot was uploaded within ${spec.timeouts.snapshotMs} ms`,
  });
}

/** Handles the requested task when it has ended without a suitable snapshot. */
function forkedOrThrow(done: LastDone): 'forked' {
  const { code, message = 'unknown' } = readFailureFields(done.summary);
  if (code === 'CLUSTER_FORKED') return 'forked';
  throw new EtcdOpsError('ETCD_FAILED', {
    message: done.ok
      ? 'The continuous backup fell behind etcd, so a full snapshot was taken to catch up. That snapshot does not continue from the revisions that were already captured'
      : `The continuous backup has fallen behind etcd, and needs a full snapshot to catch up. The snapshot failed: ${message}`,
  });
}
