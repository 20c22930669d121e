import { callApi, planAnswerSchema, restoreAnswerSchema } from '@etcd-ops/bus';
import {
  hostRestoreBodySchema,
  hostRestorePlanSchema,
  hostRestoreStartSchema,
  taskStartSchema,
} from '@etcd-ops/http-api';
import type { Reads } from '@etcd-ops/actions/browse';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { afterRestore } from '../fleet/after-restore.ts';
import { requireReport } from '../fleet/describe-cluster.ts';
import { describeHostRestore, hostPlanRequest, hostStartRequest } from '../fleet/host-restore-request.ts';
import { clusterAnswer } from './answers.ts';
import { commandReach, type FleetConnection } from './fleet-routes.ts';
import { auditedTasks } from './audited-task.ts';

type HostRestoreOptions = Pick<FleetConnection, 'bus' | 'flags' | 'lines' | 'nats' | 'nearby'> & {
  reads: Pick<Reads, 'timeline'>;
  planTimeoutMs: number;
};

/** The routes that restore each member on its own host. A restorer service on that host writes the member's data directory. */
export function hostRestoreRoutes(options: HostRestoreOptions): FastifyPluginAsyncZod {
  const { bus, reads, planTimeoutMs } = options;
  return async (app) => {
    const startTask = auditedTasks(app, bus);
    app.post(
      '/host-restore-plan',
      {
        config: { needs: 'operate', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer("Plans a restore on the members' hosts without writing anything", hostRestorePlanSchema),
          body: hostRestoreBodySchema,
        },
      },
      async ({ params: { cluster }, body }) => {
        // Request a restore plan from each host separately. This also tests that the restorer service is running on each host.
        const plans = body.hosts.map(async (host) => {
          const request = hostPlanRequest(cluster, body, host);
          return await callApi(bus, 'plan', request, { answer: planAnswerSchema, timeoutMs: planTimeoutMs });
        });
        const [[plan], { restoreMs }] = await Promise.all([Promise.all(plans), reads.timeline(cluster)]);
        const described = describeHostRestore(plan!, {
          cluster,
          body,
          restoreMs,
          ...commandReach(options, cluster),
        });
        const restored = { ...described, initialCluster: body.initialCluster, dataDirs: body.hosts };
        return {
          ...described,
          ...afterRestore(restored, requireReport(await options.lines.read(), cluster), Date.now()),
        };
      },
    );
    app.post(
      '/host-restores',
      {
        config: { needs: 'operate', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer(
            'Restores the data directory of one member on its host, from the same backup as the other members',
            taskStartSchema,
          ),
          body: hostRestoreStartSchema,
        },
      },
      async (request) => {
        const { params, body } = request;
        const { revision, continuesAt, host } = body;
        const facts = { revision, ...(continuesAt === undefined ? {} : { continuesAt }), ...host };
        return await startTask(request, facts, () =>
          callApi(bus, 'restore', hostStartRequest(params.cluster, body), { answer: restoreAnswerSchema }),
        );
      },
    );
  };
}
