import { planAgainstBackup } from '@etcd-ops/actions';
import {
  undeleteSummarySchema,
  undeleteOrderSchema,
  momentPathSchema,
  planRequestSchema,
  problemSchema,
  type UndeleteOrder,
  type UndeleteSummary,
} from '@etcd-ops/http-api';
import type { Reads } from '@etcd-ops/views';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { answer } from './answers.ts';
import type { AuditFacts } from './audit.ts';
import { liveIn, type LiveClusters } from './live-routes.ts';
import { answerWithProgress, PROGRESS } from './progress-lines.ts';
import { refuseFor } from './refusal.ts';

/** Routes of a moment that undelete its keys in the live cluster. */
export function undeleteRoutes(reads: Reads, clusters: LiveClusters): FastifyPluginAsyncZod {
  return async (app) => {
    const ofMoment = { params: momentPathSchema };
    app.post(
      '/plan',
      {
        config: { needs: 'see' },
        schema: {
          ...answer('What undelete would write; writes nothing', undeleteSummarySchema),
          ...ofMoment,
          body: planRequestSchema,
        },
      },
      async ({ params, body }) => {
        const live = body.now === undefined ? clusters.get(params.cluster) : undefined;
        // Without a running cluster, a fleet compares with the newest backup.
        const withReach = (summary: UndeleteSummary): UndeleteSummary => ({
          ...summary,
          command: [...summary.command, ...(clusters.flagsOf?.(params.cluster) ?? [])],
        });
        const plan =
          live === undefined ? planAgainstBackup(reads, params, body).then(withReach) : live.plan(reads, params, body);
        return await plan
          .catch(refuseFor('LIMIT_EXCEEDED', 'PLAN_TOO_LARGE'))
          .catch(refuseFor('PLANS_BUSY', 'PLANS_BUSY'));
      },
    );
    app.post(
      '/return',
      {
        config: { needs: 'write' },
        schema: {
          summary: 'Writes keys of the moment into the running cluster, as planned',
          ...ofMoment,
          body: undeleteOrderSchema,
          response: { 200: PROGRESS, default: problemSchema },
        },
      },
      async (request, reply) => {
        const { params, body } = request;
        await answerWithProgress(request, reply, factsOf(body), (onProgress) =>
          liveIn(clusters, params).undelete(reads, {
            place: params,
            request: body,
            user: request.session.user,
            onProgress,
          }),
        );
        return await reply;
      },
    );
  };
}

function factsOf({ select, overwrite, toPrefix, toNamespace, kubeTarget }: UndeleteOrder): AuditFacts {
  return {
    ...select,
    overwrite: String(overwrite),
    ...(toPrefix && { toPrefix }),
    ...(toNamespace && { toNamespace }),
    ...(kubeTarget && { kubeTarget }),
  };
}
