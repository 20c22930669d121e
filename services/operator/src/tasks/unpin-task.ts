import { callApi, pinAnswerSchema } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { fetchPin } from './moments.ts';
import { TaskFailure, type TaskRun } from './task-run.ts';

/**
 * Reconciles an `unpin` task. When keys are lost or deleted by accident, etcd-ops raises an alarm and pins the revision just before the
 * loss, so that retention does not delete it. Removing that pin accepts the loss and clears the alarm. A task can remove only these
 * automatic pins, which have the field `endedBy` or `deletion`. Other pins may belong to the platform's administrators.
 */
export async function advanceUnpin(run: TaskRun): Promise<undefined> {
  const { pin } = run.task.spec.unpin!;
  const { phase = 'Pending' } = run.status;
  if (phase === 'Pending') {
    const { id, timeline, revision, endedBy, deletion } = await fetchPin(run, pin);
    if (endedBy === undefined && deletion === undefined) {
      throw new TaskFailure(
        `The pin ${id} was not created for a data loss or a deletion. A task can release only the pins that such alarms create.`,
      );
    }
    const summary = `Releases the pin ${id}, which clears its alarm. The retention policy may then delete revision ${revision} of timeline ${timeline}.`;
    return await run.propose({ summary, timeline, revision });
  }
  if (phase === 'AwaitingApproval' && !run.isApproved) {
    return undefined;
  }
  try {
    await callApi(
      run.operator.context.ops,
      'pin',
      { cluster: run.cluster().name, release: pin },
      { answer: pinAnswerSchema },
    );
  } catch (error) {
    // An earlier, interrupted attempt may already have released the pin.
    if (!isEtcdOpsError(error, 'STORE_NOT_FOUND')) {
      throw error;
    }
  }
  return await run.finish('Succeeded', `The pin ${pin} is released.`);
}
