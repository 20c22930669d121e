import type { FleetTasks } from '@etcd-ops/http-api';
import { keepPreviousData } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { usePresent } from '../base/use-present.ts';
import { Task, taskKey } from '../cluster/tasks.tsx';
import { Stale } from '../fleet/fleet-page.tsx';
import { PendingPage } from '../parts/failure.tsx';
import { tasksByCause } from '../problems/causes.ts';
import { useRecordTexts } from './record-texts.ts';

const REFRESH_MS = 5_000;
const TASKS_PER_PAGE = 300;

/** Lists the running, failed and recently finished tasks of all clusters. */
export function TasksPage(): ReactNode {
  const texts = useRecordTexts();
  const common = useTexts();
  const { language } = usePreferences();
  const [limit, setLimit] = useState(TASKS_PER_PAGE);
  const { data, error, refetch, dataUpdatedAt, isOld } = usePresent({
    queryKey: ['tasks', language, limit],
    queryFn: async () => await ask<FleetTasks>('tasks', { limit }),
    placeholderData: keepPreviousData,
    refetchInterval: REFRESH_MS,
  });
  document.title = `${common.tasks} – etcd-ops`;
  if (data === undefined) return <PendingPage title={common.tasks} error={error} onRetry={() => void refetch()} />;
  const running = data.tasks.filter(({ state }) => state === 'running').length;
  // A test restore that finds a mismatch has the state `done`, because the task itself ran to its end.
  const failed = data.tasks.filter(({ state, unproven }) => state === 'failed' || unproven === 'failed').length;
  return (
    <main className="page records">
      {isOld && <Stale error={error} sinceMs={dataUpdatedAt} onRetry={() => void refetch()} />}
      <div className="lead">
        <h1>{texts.tasksTitle(running, failed)}</h1>
        <p>{texts.tasksWhy}</p>
      </div>
      <ul className="task-list">
        {tasksByCause(data.tasks).map((task, index) => (
          <Task key={`${task.cluster}/${taskKey(task, index)}`} task={task}>
            <a className="of-cluster" href={hrefOf({ page: 'timeline', cluster: task.cluster })}>
              {task.cluster}
            </a>
          </Task>
        ))}
      </ul>
      {data.more > 0 && (
        <p className="quiet small">
          {texts.moreTasks(data.more)}{' '}
          <button type="button" className="button" onClick={() => setLimit(limit + TASKS_PER_PAGE)}>
            {texts.showMoreTasks}
          </button>
        </p>
      )}
    </main>
  );
}
