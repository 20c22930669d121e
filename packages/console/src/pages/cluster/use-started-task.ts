import type { TaskRequest, TaskState } from '@etcd-ops/http-api';
import { useMutation, useQuery, type UseMutationResult } from '@tanstack/react-query';
import { ask, clusterPath } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';

const POLL_MS = 1_000;
const ENDED: ReadonlySet<TaskState['state'] | undefined> = new Set(['done', 'failed', 'unknown']);

interface StartedTask {
  start: UseMutationResult<{ id: string; outcome?: string }, Error, void>;
  /** Whether nothing was started, because an earlier task of the same kind has not finished. */
  isBusy: boolean;
  /** Whether the started task is queued, running or being retried. */
  isUnderWay: boolean;
  task: TaskState | undefined;
  error: Error | null;
}

/** Starts a task on request, and follows it until it has ended. */
export function useStartedTask(cluster: string, kind: TaskRequest['kind']): StartedTask {
  const { language } = usePreferences();
  const start: StartedTask['start'] = useMutation({
    mutationFn: async () => await ask<{ id: string }>(clusterPath(cluster, 'tasks'), {}, { kind }),
  });
  const isBusy = start.data?.outcome === 'busy';
  const id = isBusy ? undefined : start.data?.id;
  const { data: task, error } = useQuery({
    queryKey: ['started-task', cluster, id, language],
    queryFn: async () => await ask<TaskState>(clusterPath(cluster, `tasks/${id}`)),
    enabled: id !== undefined,
    refetchInterval: ({ state }) => (ENDED.has(state.data?.state) ? false : POLL_MS),
  });
  return { start, isBusy, isUnderWay: id !== undefined && !ENDED.has(task?.state), task, error: start.error ?? error };
}
