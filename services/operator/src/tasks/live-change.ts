import type { Restorers } from '@etcd-ops/actions/reads';
import { isHarmless, isPlanOutdated, type UndeleteProgress } from '@etcd-ops/actions/undelete';
import { doneSubject, lastResult, readSummary, type TaskSummary } from '@etcd-ops/bus';
import type { EtcdOpsError } from '@etcd-ops/core';
import { describeThrown } from '../control/conditions.ts';
import type { TaskStatus } from '../resources/etcd-task.ts';
import { storeWaitingChanges } from './moments.ts';
import type { TaskRun } from './task-run.ts';
import { removeWriterSecret, withWriterSecret } from './writer-secret.ts';

/** The maximum number of changes that a plan lists. The status of a task must stay small, and a key may be long. */
const LINES_MAX = 50;
const LINE_LENGTH_MAX = 300;
/** A warning ends with its advice, which must not be cut off. */
const WARNING_LENGTH_MAX = 1_000;

/** The restorer service's response to a request to plan an undelete or a rollback, or to apply such a plan. */
export interface LiveAnswer {
  /** Identifies the planned changes. It is sent back after the approval, so that the restorer applies exactly those changes. */
  confirmation: string;
  timeline: number;
  revision: number;
  changes: readonly { action: string; key: string }[];
  leftOut: readonly { key: string; reason: string }[];
  warnings: readonly string[];
  /** Why the plan cannot be applied as it is. */
  obstacle?: string | undefined;
  /** Set if some of the requested keys do not end up in the requested state. */
  failure: EtcdOpsError | undefined;
  written?: number | undefined;
  /** The revision just before the task's first write, and the pin that keeps this revision restorable. */
  undo?: { revision: number; pin: string } | undefined;
}

interface RemoteContext {
  restorers: Restorers;
  signal: AbortSignal;
  onProgress: (progress: UndeleteProgress) => void;
}

/** A type of task that changes keys in the running etcd. The restorer service plans the changes, and then writes them. */
export interface LiveChange {
  kind: 'undelete' | 'rollback';
  /** Asks the restorer service to plan the changes or, if `approved` is given, to apply the plan that it identifies. */
  ask: (run: TaskRun, context: RemoteContext, approved: string | undefined) => Promise<LiveAnswer>;
}

/**
 * Reconciles an `undelete` or `rollback` task. It plans the changes, waits for the user's approval, and has the restorer service write the
 * keys. Only the approved changes are written. If etcd has changed in the meantime, the task shows a new plan instead.
 */
export async function advanceLiveChange(run: TaskRun, change: LiveChange): Promise<undefined> {
  const { phase = 'Pending' } = run.status;
  // Show a message first, because planning takes minutes with a large database.
  if (run.status.phase === undefined) {
    await run.save({ message: 'Reading the backups to find out which keys must change.' });
  }
  if (phase === 'Pending') return await proposePlan(run, change, '');
  if (phase === 'Running') {
    // The task was interrupted while it was running. Unless it has ended meanwhile, the approved plan is applied again.
    if (await finishIfRecorded(run, change)) return undefined;
    if (run.cancellation !== undefined) {
      return await run.finish(
        'Failed',
        `${run.cancellation} Some keys may have been written. Create another task to see which keys still need to be written.`,
      );
    }
  } else {
    if (!run.isApproved) return undefined;
    // Throw TaskWaits unless the EtcdBackup is in effect and this task gets the write lock on its etcd.
    run.cluster();
    run.takeTurn();
    await run.begin({ message: 'Writing the approved changes to etcd.' });
  }
  let answer: LiveAnswer;
  try {
    answer = await askRestorer(run, change, run.status.plan?.confirmation);
  } catch (error) {
    if (!isPlanOutdated(error)) throw error;
    // The plan may be outdated only because an earlier attempt of this task has already written it.
    if (await finishIfRecorded(run, change)) return undefined;
    return await proposePlan(
      run,
      change,
      'etcd has changed since the plan was approved, so this is a new plan. ',
      error,
    );
  }
  return await finishWritten(run, answer, answer.failure && describeThrown(answer.failure, run.surface));
}

/** Plans the changes and proposes them, or finishes the task if there are none. `why` is put before the plan's message. */
async function proposePlan(run: TaskRun, change: LiveChange, why: string, refusal?: EtcdOpsError): Promise<undefined> {
  await storeWaitingChanges(run);
  const answer = await askRestorer(run, change, undefined);
  const { confirmation, timeline, revision, changes, leftOut, warnings, obstacle, failure } = answer;
  if (obstacle !== undefined) return await run.finish('Failed', obstacle);
  // If the new plan equals the one that the restorer service refused, the refusal was not caused by a change in etcd, so report it.
  if (refusal !== undefined && confirmation === run.status.plan?.confirmation) throw refusal;
  if (changes.length === 0) {
    if (failure !== undefined) return await run.finish('Failed', describeThrown(failure, run.surface));
    const leasedKeys = leftOut.flatMap(({ key, reason }) => (reason === 'held' ? key : []));
    const leasedKeysNote =
      leasedKeys.length === 0
        ? ''
        : ` These keys were not changed, because they are now attached to a different, active lease: ${truncateLines(leasedKeys).join(', ')}.`;
    const message = `Nothing is left to write to bring the selected keys back to revision ${revision}.${leasedKeysNote}`;
    return await run.finish(
      'Succeeded',
      // The task proposes no plan, but a warning may explain why nothing was found.
      [message, ...truncateLines(warnings, WARNING_LENGTH_MAX)].join(' '),
      {
        timeline,
        revision,
        keys: 0,
      },
    );
  }
  const counts = [...Map.groupBy(changes, ({ action }) => action)].map(([action, { length }]) => `${action} ${length}`);
  // Keys that were changed since, or have another lease (`held`), are harmless to leave out, but the user should see them.
  const omissions = leftOut.filter((one) => !isHarmless(one) || one.reason === 'changed' || one.reason === 'held');
  const notes = [...warnings, ...omissions.map(({ key, reason }) => `left out (${reason}): ${key}`)];
  return await run.propose(
    {
      summary: `Keys to ${counts.join(', ')}, to match revision ${revision}.`,
      timeline,
      revision,
      changes: truncateLines(changes.map(({ action, key }) => `${action} ${key}`)),
      warnings: notes.length === 0 ? undefined : truncateLines(notes, WARNING_LENGTH_MAX),
      confirmation,
    },
    why,
  );
}

async function askRestorer(run: TaskRun, change: LiveChange, approved: string | undefined): Promise<LiveAnswer> {
  const { context, signal } = run.operator;
  let progressWrite: Promise<void> | undefined;
  const onProgress: RemoteContext['onProgress'] = (progress) => {
    if (progress.phase !== 'write') return;
    // Only one status write runs at a time. Progress that arrives during a write is dropped.
    progressWrite ??= run
      .showProgress(`${progress.keysDone}/${progress.keysTotal} keys`)
      .catch(() => undefined)
      .finally(() => (progressWrite = undefined));
  };
  const restorers = { bus: context.ops, cluster: run.cluster().name, user: auditUser(run) };
  try {
    return await withWriterSecret(run, () => change.ask(run, { restorers, signal, onProgress }, approved));
  } finally {
    await progressWrite;
  }
}

/**
 * Finishes the task if the audit trail already has its result. That happens if the operator stopped while the task was running. The
 * restorer service then continues writing to etcd, and records the outcome in the audit trail.
 */
async function finishIfRecorded(run: TaskRun, { kind }: LiveChange): Promise<boolean> {
  const last = await lastResult(run.operator.context.ops, doneSubject(kind, run.cluster().name));
  if (last?.ok !== true) return false;
  const { user, missing = 0, ...outcome } = readSummary(kind, last.summary);
  if (user !== auditUser(run)) return false;
  await removeWriterSecret(run);
  await finishWritten(
    run,
    outcome,
    missing === 0
      ? undefined
      : `${missing} keys were not restored. Create the same task again, and its plan will list these keys.`,
  );
  return true;
}

async function finishWritten(
  run: TaskRun,
  { timeline, revision, written = 0, undo }: TaskSummary<LiveChange['kind']>,
  failure: string | undefined,
): Promise<undefined> {
  const result: TaskStatus['result'] = { timeline, revision, keys: written, pin: undo?.pin };
  const undoHint = undo === undefined ? '' : ` To undo this task, roll back to revision ${undo.revision}.`;
  const outcome = failure ?? `The selected keys match revision ${revision}.`;
  return await run.finish(
    failure === undefined ? 'Succeeded' : 'Failed',
    `Keys written: ${written}. ${outcome}${undoHint}`,
    result,
  );
}

/** Returns the user name under which the task appears in the audit trail. */
function auditUser({ task: { metadata } }: TaskRun): string {
  return `EtcdTask ${metadata.namespace}/${metadata.name} ${metadata.uid}`;
}

function truncateLines(lines: readonly string[], lengthMax = LINE_LENGTH_MAX): string[] {
  const shown = lines.slice(0, LINES_MAX).map((line) => line.slice(0, lengthMax));
  return lines.length > LINES_MAX ? [...shown, `and ${lines.length - LINES_MAX} more`] : shown;
}
