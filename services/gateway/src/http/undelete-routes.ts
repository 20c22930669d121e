import { PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import { planAgainstBackup } from '@etcd-ops/actions';
import {
  undeleteSummarySchema,
  undeleteOrderSchema,
  momentPathSchema,
  planRequestSchema,
  problemSchema,
  type UndeleteDone,
  type UndeleteLine,
  type UndeleteOrder,
  type UndeleteSummary,
} from '@etcd-ops/http-api';
import type { Reads } from '@etcd-ops/views';
import type { FastifyRequest } from 'fastify';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { z } from 'zod';
import { answer } from './answers.ts';
import type { AuditFacts } from './audit.ts';
import { liveIn, type LiveClusters } from './live-routes.ts';
import { refuseFor } from './refusal.ts';

const PROGRESS = {
  description: 'A line of JSON for each step; the last one has the state `done` or `failed`',
  content: { 'application/x-ndjson': { schema: z.string() } },
};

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
        request.auditFacts = factsOf(body);
        const live = liveIn(clusters, params);
        const lines = new PassThrough();
        const begun = Promise.withResolvers<void>();
        // It goes on when the browser leaves: half of a namespace would be worse than all of it.
        const onProgress = (progress: UndeleteLine): void => {
          send(lines, progress);
          begun.resolve();
        };
        const work = live
          .undelete(reads, { place: params, request: body, user: request.session.user, onProgress })
          .catch(refuseFor('UNDELETE_INCOMPLETE', 'PLAN_OUTDATED'))
          .catch(refuseFor('PLANS_BUSY', 'PLANS_BUSY'));
        void reportEnd(request, { lines, work });
        // A failure before the first progress is an ordinary problem.
        await Promise.race([begun.promise, work]);
        request.auditFacts = { ...factsOf(body), result: 'begun' };
        return await reply
          .type('application/x-ndjson')
          .header('x-accel-buffering', 'no')
          .send(lines as never);
      },
    );
  };
}

function send(lines: PassThrough, progress: UndeleteLine): void {
  if (!lines.destroyed) lines.write(`${JSON.stringify(progress)}\n`);
}

/** Sends how the work ended as the last line, and records it. */
async function reportEnd(
  request: Pick<FastifyRequest, 'problemOf' | 'recordEnd'>,
  { lines, work }: { lines: PassThrough; work: Promise<UndeleteDone> },
): Promise<void> {
  // Waits forever if the work fails before the answer begins: that is recorded like any other problem.
  const answered = finished(lines).catch(() => undefined);
  const end = await work.catch((error: unknown) => ({ state: 'failed' as const, problem: request.problemOf(error) }));
  send(lines, end);
  lines.end();
  await answered;
  if (end.state === 'failed') request.recordEnd(end.problem.code, { result: 'failed' });
  else request.recordEnd('ok', { result: 'done', written: end.written });
}

function factsOf({ select, overwrite }: UndeleteOrder): AuditFacts {
  return { ...select, overwrite: String(overwrite) };
}
