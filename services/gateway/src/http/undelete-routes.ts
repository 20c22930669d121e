import { summarizePlan, undeleteRequestAt, type MomentRef, type Reads } from '@etcd-ops/actions/browse';
import {
  applyUndelete,
  missingKeys,
  kubeTargetFlags,
  planUndelete,
  undeleteCommand,
  type UndeleteContext,
  type UndeleteTarget,
} from '@etcd-ops/actions/undelete';
import {
  momentPathSchema,
  problemSchema,
  undeleteBodySchema,
  type UndeleteBody,
  type UndeleteDone,
  type UndeleteLine,
} from '@etcd-ops/http-api';
import {
  planRequestSchema,
  undeleteSummarySchema,
  type PlanRequest,
  type UndeleteSummary,
} from '@etcd-ops/actions/browse/schemas';
import { PLAN_MEMORY } from '@etcd-ops/undo/undelete';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { kubeTargetName, type KubeTarget } from '../undo/kube-target.ts';
import type { PlanSeal } from '../undo/plan-seal.ts';
import { progressLines, summarizeOutcome } from '../undo/summarize-outcome.ts';
import { momentAnswer } from './answers.ts';
import { liveIn, type LiveClusters } from './live-routes.ts';
import { answerWithProgress, PROGRESS } from './progress-lines.ts';
import { HttpProblem, refuseFor } from './refusal.ts';
import { auditFacts, checkSelector, openConfirmation, sealPlan } from './undo-requests.ts';

export interface UndeleteServices {
  reads: Reads;
  clusters: LiveClusters;
  seal: PlanSeal;
  kubeTarget?: KubeTarget | undefined;
}

/**
 * The routes that restore keys from a point in time, either into the running etcd or through the Kubernetes API server `kubeTarget`.
 * `/plan` previews the writes and returns their digest, encrypted by `seal`. `/return` takes that digest and writes the keys.
 */
export function undeleteRoutes(services: UndeleteServices): FastifyPluginAsyncZod {
  const { clusters, kubeTarget } = services;
  return async (app) => {
    app.post(
      '/plan',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: {
          ...momentAnswer('Plans an undelete without writing anything', undeleteSummarySchema),
          body: planRequestSchema,
        },
      },
      async ({ params, body, session }) => {
        checkSelector(body.select, session, params.cluster);
        const summary = await planRequest(services, params, body)
          .catch(refuseFor('LIMIT_EXCEEDED', 'PLAN_TOO_LARGE'))
          .catch(refuseFor('PLANS_BUSY', 'PLANS_BUSY'));
        const commandUses = chosenKubeTarget(services, body) ? 'kubeconfig' : clusters.commandUses?.(params.cluster);
        return {
          ...summary,
          ...(commandUses && { commandUses }),
          ...(kubeTarget && { kubeTargets: [kubeTargetName(kubeTarget)] }),
        } satisfies UndeleteSummary;
      },
    );
    app.post(
      '/return',
      {
        config: { needs: 'write', values: 'none', clusters: 'own' },
        schema: {
          summary:
            'Writes keys from the backup of a point in time into the running cluster, as shown in the confirmed plan',
          params: momentPathSchema,
          body: undeleteBodySchema,
          response: { 200: PROGRESS, default: problemSchema },
        },
      },
      async (request, reply) => {
        const { params: momentRef, body, session } = request;
        // The audit entry says `overwrite: false` unless the request sets that option.
        await answerWithProgress(request, reply, { overwrite: 'false', ...auditFacts(body) }, (send) =>
          applyRequest(services, { momentRef, body, writer: { user: session.user } }, send),
        );
        return await reply;
      },
    );
  };
}

async function planRequest(
  services: UndeleteServices,
  momentRef: MomentRef,
  body: PlanRequest,
): Promise<UndeleteSummary> {
  const { reads, clusters, seal } = services;
  const kubeTarget = chosenKubeTarget(services, body);
  // Normally, the keys are compared with the running cluster. Compare them with a later backup instead if the request specifies one in
  // `now`, or if this server cannot access the cluster.
  if (kubeTarget === undefined && (body.now !== undefined || clusters.get(momentRef.cluster) === undefined)) {
    const summary = await reads.planAgainstBackup(momentRef, body);
    return { ...summary, command: [...summary.command, ...(clusters.flagsOf?.(momentRef.cluster) ?? [])] };
  }
  return await withContext(services, { momentRef, body }, async ({ context, flags, revision }) => {
    const asked = undeleteRequestAt(momentRef, body);
    const { result, confirmation, kubeTargets } = await planUndelete(asked, context);
    // Leave `kubeTarget` out of the printed command, which connects to the same API server with a kubeconfig instead.
    const { kubeTarget: _name, ...withoutTarget } = asked;
    const request: typeof asked = kubeTarget === undefined ? asked : withoutTarget;
    return {
      ...summarizePlan(result, body, [...flags, ...kubeTargetFlags(kubeTarget === undefined ? asked : {})]),
      // If the target is a Kubernetes API server, `revision` is undefined. Use the revision in the result instead.
      comparedWith: { revision: revision ?? result.revision, time: new Date().toISOString() },
      command: undeleteCommand({ ...request, registryPrefix: result.registryPrefixes! }, flags),
      // A plan without a sealed digest cannot be applied, so a read-only API server gets none.
      ...(kubeTarget?.mayWrite(momentRef.cluster) !== false && sealPlan(seal, { confirmation, result })),
      ...(kubeTargets && { kubeTargets }),
    };
  });
}

async function applyRequest(
  services: UndeleteServices,
  asked: RouteInput & { body: UndeleteBody },
  send: (line: UndeleteLine) => void,
): Promise<UndeleteDone> {
  const { momentRef, body } = asked;
  return await withContext(services, asked, async ({ context }) => {
    const approved = {
      request: undeleteRequestAt(momentRef, body),
      confirmation: openConfirmation(services.seal, body.plan),
    };
    // Send a progress line immediately, which starts the response and writes the audit entry. The entry must exist early, because the
    // restorer service keeps writing keys even if this process exits.
    if ('restorers' in context) send({ state: 'opening' });
    const { result } = await applyUndelete(approved, {
      ...context,
      onProgress: progressLines(send),
      // A local undelete calls this just before its first write.
      audit: (_planned, write) => {
        send({ state: 'opening' });
        return write();
      },
    });
    return summarizeOutcome(result, missingKeys(result));
  });
}

interface RouteInput {
  momentRef: MomentRef;
  body: PlanRequest;
  /** The user on whose behalf the keys are written. It is absent if the request only previews the changes. */
  writer?: { user: string | undefined };
}

interface OpenedContext {
  context: UndeleteContext;
  /** The flags that a printed command needs to connect to the same backups and the same target. */
  flags: readonly string[];
  /** The running cluster's revision just before the undelete was planned. */
  revision?: number | undefined;
}

/** Opens the backups and the target of a request, and keeps them open while `use` runs. */
async function withContext<Result>(
  services: UndeleteServices,
  { momentRef, body, writer }: RouteInput,
  use: (reached: OpenedContext) => Promise<Result>,
): Promise<Result> {
  await using opened = new AsyncDisposableStack();
  const memory = opened.use(PLAN_MEMORY.begin());
  const runLocally = (target: UndeleteTarget, flags: readonly string[], revision?: number): Promise<Result> =>
    services.reads.withBackups(momentRef, body, async ({ backups, flags: backupFlags }) => {
      const context = { backups, target, memory, allowsEmpty: true };
      return await use({ context, flags: [...backupFlags, ...flags], revision });
    });
  const kubeTarget = chosenKubeTarget(services, body);
  if (kubeTarget !== undefined) {
    if (writer !== undefined && !kubeTarget.mayWrite(momentRef.cluster)) throw new HttpProblem('WRITES_OFF');
    return await runLocally({ kind: 'api-server', api: kubeTarget.api }, kubeTarget.flags);
  }
  const access = await liveIn(services.clusters, momentRef).undoAccess(opened, writer);
  const { flags, revision } = access;
  if ('restorers' in access) return await use({ context: { restorers: access.restorers, memory }, flags, revision });
  return await runLocally({ kind: 'etcd', cluster: access.cluster }, flags, revision);
}

/** Returns the configured API server if the request names it as its target. */
function chosenKubeTarget({ kubeTarget }: UndeleteServices, body: PlanRequest): KubeTarget | undefined {
  return kubeTarget !== undefined && body.kubeTarget === kubeTargetName(kubeTarget) ? kubeTarget : undefined;
}
