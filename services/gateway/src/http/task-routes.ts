import { fleetTasksQuerySchema, fleetTasksSchema, type FleetTasks } from '@etcd-ops/http-api';
import type { ProgressMemory } from '@etcd-ops/service-kit/progress';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { listTasks } from '../fleet/describe-cluster.ts';
import { answer } from './answers.ts';
import { describeFor, type FleetRoutesOptions } from './fleet-routes.ts';
import { clusterScope } from './cluster-scope.ts';

const STATE_SORT_ORDER = ['running', 'failed', 'done'];

/** Serves `GET /tasks`: the running and last finished tasks of all clusters that the user may see. */
export function taskRoutes({
  lines,
  progress,
  describeFailure,
}: FleetRoutesOptions & { progress: ProgressMemory }): FastifyPluginAsyncZod {
  return async (app) => {
    app.get(
      '/tasks',
      {
        config: { needs: 'see', values: 'none', clusters: 'permitted' },
        schema: { ...answer('Lists the tasks of all clusters', fleetTasksSchema), querystring: fleetTasksQuerySchema },
      },
      async (request): Promise<FleetTasks> => {
        const { atMs, clusters } = clusterScope(request).narrow(await lines.read());
        const describe = describeFor(request.headers, describeFailure);
        const tasks = clusters
          .flatMap((report) =>
            listTasks(report, progress.runningIn(report.cluster), describe).map((task) => ({
              ...task,
              cluster: report.cluster,
            })),
          )
          .toSorted(
            (left, right) =>
              STATE_SORT_ORDER.indexOf(left.state) - STATE_SORT_ORDER.indexOf(right.state) ||
              Date.parse(right.at) - Date.parse(left.at),
          );
        return {
          asOf: new Date(atMs).toISOString(),
          tasks: tasks.slice(0, request.query.limit),
          more: Math.max(0, tasks.length - request.query.limit),
        };
      },
    );
  };
}
