import type { ClusterTask } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { useTexts } from '../base/preferences.ts';
import { age } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { Failure } from '../parts/failure.tsx';
import { tasksByCause, type ListedTask } from '../problems/causes.ts';
import { TaskFailure } from './task-failure.tsx';
import { useStartedTask } from './use-started-task.ts';
import { useTimeLeft } from './use-time-left.ts';
import { useClusterTexts } from './cluster-texts.ts';

/** The name that `etcd-ops init` gives to the off-site copy. The console hides this name, because the user did not choose it. */
const OFFSITE = 'offsite-copy';

export function Tasks(props: { cluster: string; tasks: readonly ClusterTask[]; onStart: () => void }): ReactNode {
  const { cluster, tasks, onStart } = props;
  const texts = useClusterTexts();
  const { isLimited, note, noteId } = useRoleLimit('operate', cluster);
  const { start, isBusy, isUnderWay, error } = useStartedTask(cluster, 'verify');
  return (
    <section aria-labelledby="tasks">
      <div className="section-head">
        <h2 id="tasks">{texts.tasks}</h2>
        <span aria-live="polite" className="quiet small">
          {isBusy ? texts.alreadyRunning : isUnderWay && texts.asked}
        </span>
        <button
          type="button"
          className="button"
          disabled={isLimited || start.isPending}
          aria-describedby={noteId}
          onClick={() => start.mutate(undefined, { onSuccess: onStart })}
        >
          {texts.prove}
        </button>
      </div>
      {note}
      {error !== null && <Failure error={error} />}
      {tasks.length === 0 && <p className="soft">{texts.noTasks}</p>}
      <ul className="task-list">
        {tasksByCause(tasks).map((task, index) => (
          <Task key={taskKey(task, index)} task={task} />
        ))}
      </ul>
    </section>
  );
}

/** Returns a React key that stays the same while a task is retried. Several restores can run, or have failed, at the same time. */
export function taskKey({ kind, state, at }: ClusterTask, index: number): string {
  return `${kind}/${state}/${state === 'running' ? index : kind === 'restore' ? at : ''}`;
}

/** Shows one task with its progress or outcome. `children` are rendered before its name. */
export function Task({ task, children }: { task: ListedTask; children?: ReactNode }): ReactNode {
  const { kind, state, at, bytesDone, bytesTotal, failure, unproven, isRepeated = false } = task;
  const texts = useClusterTexts();
  const common = useTexts();
  const nowMs = useClock();
  // The kind of a task for a secondary store includes the store's name, as in `copy.offsite-copy`.
  const [name = '', destination] = kind.split('.');
  const label = texts.kinds[name] ?? name;
  const title = destination === undefined || destination === OFFSITE ? label : `${label} (${destination})`;
  const when = common.ago(age(nowMs - Date.parse(at), common));
  const leftMs = useTimeLeft(bytesDone ?? 0, bytesTotal ?? 0, nowMs);
  const hasProgress = state === 'running' && bytesDone !== undefined && bytesTotal !== undefined && bytesTotal > 0;
  // `unproven` is set for a test restore that finished without passing.
  const describeDone =
    unproven === undefined ? texts.done : unproven === 'failed' ? texts.failed : texts.unproven[unproven];
  const runningText = hasProgress && leftMs !== undefined ? texts.left(age(leftMs, common)) : texts.running;
  return (
    <li>
      <span>
        {children}
        {title}
        {hasProgress && <progress value={bytesDone} max={bytesTotal} aria-label={title} />}
      </span>
      <span className={state === 'failed' || unproven === 'failed' ? 'late' : 'quiet'}>
        {state === 'running' ? runningText : state === 'done' ? describeDone(when) : texts.failed(when)}
        {task.isRetried === true && texts.retried}
        {isRepeated && texts.sameFailure}
      </span>
      {failure !== undefined && !isRepeated && <TaskFailure failure={failure} />}
      {failure !== undefined && isRepeated && (
        <details className="task-failure">
          <summary>{texts.showError}</summary>
          <TaskFailure failure={failure} />
        </details>
      )}
    </li>
  );
}
