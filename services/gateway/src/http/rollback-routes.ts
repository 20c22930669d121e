import { planRollbackForPage, rollBackForPage } from '@etcd-ops/actions';
import {
  momentPathSchema,
  problemSchema,
  rollbackOrderSchema,
  rollbackPlanRequestSchema,
  rollbackSummarySchema,
} from '@etcd-ops/http-api';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { answer } from './answers.ts';
import { liveIn, type LiveClusters } from './live-routes.ts';
import { answerWithProgress, PROGRESS } from './progress-lines.ts';
import { refuseFor } from './refusal.ts';

/** Routes of a moment that make keys of the live cluster equal to it. */
export function rollbackRoutes(clusters: LiveClusters): FastifyPluginAsyncZod {
  return async (app) => {
    app.post(
      '/rollback-plan',
      {
        config: { needs: 'see' },
        schema: {
          ...answer('What a rollback to the moment would write and delete; writes nothing', rollbackSummarySchema),
          params: momentPathSchema,
          body: rollbackPlanRequestSchema,
        },
      },
      async ({ params, body, session }) => {
        const door = liveIn(clusters, params).rollbackDoor(params.cluster);
        return await planRollbackForPage(door, { place: params, body, withDiffs: session.can('read', params.cluster) })
          .catch(refuseFor('LIMIT_EXCEEDED', 'PLAN_TOO_LARGE'))
          .catch(refuseFor('PLANS_BUSY', 'PLANS_BUSY'));
      },
    );
    app.post(
      '/rollback',
      {
        config: { needs: 'write' },
        schema: {
          summary: 'Pins the present, and makes keys of the running cluster equal to the moment, as planned',
          params: momentPathSchema,
          body: rollbackOrderSchema,
          response: { 200: PROGRESS, default: problemSchema },
        },
      },
      async (request, reply) => {
        const { params, body, session } = request;
        const { select, release, allowDelete = [] } = body;
        const facts = { ...select, ...(release && { release }), allowDelete: allowDelete.join(',') };
        await answerWithProgress(request, reply, facts, (onProgress) => {
          const door = liveIn(clusters, params).rollbackDoor(params.cluster, { user: session.user });
          return rollBackForPage(door, { place: params, body, onProgress });
        });
        return await reply;
      },
    );
  };
}
