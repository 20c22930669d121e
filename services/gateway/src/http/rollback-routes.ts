import { undeleteRequestAt, type MomentRef } from '@etcd-ops/actions/browse';
import {
  applyRollback,
  keysNotRolledBack,
  planRollback,
  rollbackCommand,
  undoRequestOf,
  type RollbackContext,
  type RollbackRequest,
} from '@etcd-ops/actions/rollback';
import { EtcdOpsError } from '@etcd-ops/core';
import {
  momentPathSchema,
  problemSchema,
  rollbackBodySchema,
  rollbackPlanRequestSchema,
  rollbackSummarySchema,
  type RollbackPlanRequest,
} from '@etcd-ops/http-api';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import type { PlanSeal } from '../undo/plan-seal.ts';
import { progressLines, summarizeOutcome } from '../undo/summarize-outcome.ts';
import { CHANGES_MAX, summarizeRollback } from '../undo/summarize-rollback.ts';
import { answer } from './answers.ts';
import { liveIn, type LiveClusters } from './live-routes.ts';
import { answerWithProgress, PROGRESS } from './progress-lines.ts';
import { refuseFor } from './refusal.ts';
import { auditFacts, checkSelector, openConfirmation, sealPlan } from './undo-requests.ts';
import { valuesInRollbackPlan } from './seen-values.ts';

/**
 * The routes that roll back the running cluster's keys to a point in time. A rollback is first planned and then applied. The planned
 * changes are returned with a digest, which `seal` encrypts. The browser sends the digest back to confirm exactly those changes.
 */
export function rollbackRoutes(clusters: LiveClusters, seal: PlanSeal): FastifyPluginAsyncZod {
  return async (app) => {
    app.post(
      '/rollback-plan',
      {
        config: { needs: 'see', values: valuesInRollbackPlan, clusters: 'own' },
        schema: {
          ...answer('Plans a rollback to a point in time without writing anything', rollbackSummarySchema),
          params: momentPathSchema,
          body: rollbackPlanRequestSchema,
        },
      },
      async (httpRequest) => {
        const { params, body, session } = httpRequest;
        httpRequest.auditFacts = auditFacts(body);
        // Selecting by labels can reveal values, so it needs more than the permission `see`.
        checkSelector(body.select, session, params.cluster);
        await using opened = new AsyncDisposableStack();
        const { context, flags } = await openContext(clusters, params, { opened });
        const request = rollbackRequestAt(params, body);
        // Only a user who may read values gets their differences.
        const diffs = session.can('read', params.cluster) ? CHANGES_MAX : 0;
        const plan = await planRollback({ ...request, diffs }, context)
          .catch(refuseFor('LIMIT_EXCEEDED', 'PLAN_TOO_LARGE'))
          .catch(refuseFor('PLANS_BUSY', 'PLANS_BUSY'));
        return {
          ...summarizeRollback(plan, body.listsAll),
          command: rollbackCommand({ ...request, registryPrefix: plan.result.registryPrefixes! }, flags),
          ...sealPlan(seal, plan),
        };
      },
    );
    app.post(
      '/rollback',
      {
        config: { needs: 'write', values: 'none', clusters: 'own' },
        schema: {
          summary:
            'Rolls keys of the running cluster back, as shown in the confirmed plan. The current state is first pinned (kept in the backups)',
          params: momentPathSchema,
          body: rollbackBodySchema,
          response: { 200: PROGRESS, default: problemSchema },
        },
      },
      async (httpRequest, reply) => {
        const { params, body, session } = httpRequest;
        const facts = { ...auditFacts(body), allowDelete: body.allowDelete?.join(',') ?? '' };
        await answerWithProgress(httpRequest, reply, facts, async (send) => {
          await using opened = new AsyncDisposableStack();
          const { context, flags } = await openContext(clusters, params, { opened, writer: { user: session.user } });
          const request = rollbackRequestAt(params, body);
          const confirmation = openConfirmation(seal, body.plan);
          // Start the response and write its audit entry immediately, because the rollback may be slow to begin. It first pins the current
          // state, and may have to wait until the next delta has backed up that state.
          send({ state: 'opening' });
          const onProgress = progressLines(send);
          const { result } = await applyRollback({ request, confirmation }, { ...context, onProgress });
          const undo = undoRequestOf(request, result);
          return {
            ...summarizeOutcome(result, keysNotRolledBack(result)),
            remaining: result.remaining?.map(({ key }) => key) ?? [],
            ...(undo && {
              undo: { moment: `${undo.revision}@${undo.timeline}`, command: rollbackCommand(undo, flags) },
            }),
          };
        });
        return await reply;
      },
    );
  };
}

function rollbackRequestAt(momentRef: MomentRef, body: RollbackPlanRequest): RollbackRequest {
  const request: RollbackRequest = undeleteRequestAt(momentRef, body);
  // `lastChange` undoes the newest change of a key. The rollback finds that revision itself, so leave out the point in time from the URL.
  const { revision: _revision, timeline: _timeline, ...withoutMoment } = request;
  return body.lastChange === true ? withoutMoment : request;
}

/** Opens the cluster and the backups for a rollback. Also returns the flags that a printed command needs to connect to both. */
async function openContext(
  clusters: LiveClusters,
  momentRef: MomentRef,
  { opened, writer }: { opened: AsyncDisposableStack; writer?: { user: string | undefined } },
): Promise<{ context: RollbackContext; flags: readonly string[] }> {
  const access = await liveIn(clusters, momentRef).undoAccess(opened, writer);
  const memory = opened.use(PLAN_MEMORY.begin());
  if ('restorers' in access) return { context: { restorers: access.restorers, memory }, flags: access.flags };
  const { cluster, backups, flags } = access;
  if (backups === undefined) throw noOwnBackups();
  return {
    context: { cluster, backups: backups.open(momentRef.cluster, opened), memory },
    flags: [...backups.flags(momentRef.cluster), ...flags],
  };
}

function noOwnBackups(): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: 'This console cannot roll back keys. It connects to etcd directly but reads the backups through the restorer service, and rollbacks do not support that combination',
      zh: '此控制台直接连接集群，却只能通过 restorer 读取备份，因此无法回滚',
    },
    remedy: {
      en: 'Start the console without --endpoints, so that the restorer services write the keys to etcd, or run `etcd-ops rollback`.',
      zh: '请在启动时去掉 --endpoints，由 restorer 写入；或运行 `etcd-ops rollback`。',
    },
  });
}
