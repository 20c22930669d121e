import type { TaskStatus } from '../resources/etcd-task.ts';
import type { TaskRun } from './task-run.ts';

/** Records the next step in the status of an EtcdTask. Returns the delay 0, so that the task is requeued at once. */
export async function goTo(run: TaskRun, step: NonNullable<TaskStatus['step']>, changes: TaskStatus): Promise<number> {
  const stop = step === 'Stop' && { stoppedAt: run.status.stoppedAt ?? run.now() };
  await run.save({ step, progress: step, stepStartedAt: run.now(), ...stop, ...changes });
  return 0;
}

/** Returns the time since the current step began. */
export function stepMs({ status, operator }: TaskRun): number {
  return operator.context.clock.now() - Date.parse(status.stepStartedAt ?? '');
}
