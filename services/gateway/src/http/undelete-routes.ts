import { planAgainstBackup, type KubeTarget } from '@etcd-ops/actions';
import {
  undeleteSummarySchema,
  undeleteOrderSchema,
  momentPathSchema,
  planRequestSchema,
  problemSchema,
  type PlanRequest,
  type UndeleteOrder,
  type UndeleteSummary,
} from '@etcd-ops/http-api';
import type { MomentPlace, Reads } from '@etcd-ops/actions/browse';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { answer } from './answers.ts';
import type { AuditFacts } from './audit.ts';
import { liveIn, type LiveClusters } from './live-routes.ts';
import { answerWithProgress, PROGRESS } from './progress-lines.ts';
import { refuseFor } from './refusal.ts';

/** Routes of a moment that undelete its keys in the live cluster, or through an API server. */
export function undeleteRoutes(reads: Reads, clusters: LiveClusters, own?: KubeTarget): FastifyPluginAsyncZod {
  const targetOf = ({ kubeTarget }: Pick<PlanRequest, 'kubeTarget'>): KubeTarget | undefined =>
    kubeTarget === own?.name ? own : undefined;
  const planOf = async (place: MomentPlace, body: PlanRequest): Promise<UndeleteSummary> => {
    const door = targetOf(body) ?? (body.now === undefined ? clusters.get(place.cluster) : undefined);
    if (door !== undefined) return await door.plan(reads, place, body);
    // Without a running cluster, a fleet compares with the newest backup.
    const summary = await planAgainstBackup(reads, place, body);
    return { ...summary, command: [...summary.command, ...(clusters.flagsOf?.(place.cluster) ?? [])] };
  };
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
        const summary = await planOf(params, body)
          .catch(refuseFor('LIMIT_EXCEEDED', 'PLAN_TOO_LARGE'))
          .catch(refuseFor('PLANS_BUSY', 'PLANS_BUSY'));
        const isOwnTarget = own !== undefined && body.kubeTarget === own.name;
        const commandUses = isOwnTarget ? ('kubeconfig' as const) : clusters.commandUses?.(params.cluster);
        return {
          ...summary,
          ...(commandUses === undefined ? {} : { commandUses }),
          ...(own === undefined ? {} : { kubeTargets: [own.name] }),
        };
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
          (targetOf(body) ?? liveIn(clusters, params)).undelete(reads, {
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
