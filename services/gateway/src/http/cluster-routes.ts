import {
  callApi,
  jobAnswerSchema,
  pinAnswerSchema,
  planAnswerSchema,
  readSummary,
  restoreAnswerSchema,
  settingsAnswerSchema,
  snapshotAnswerSchema,
  verifyAnswerSchema,
} from '@etcd-ops/bus';
import {
  clusterDetailsSchema,
  clusterSettingsSchema,
  namedBackupSchema,
  newPinSchema,
  pinAnsweredSchema,
  pinPathSchema,
  restoreBodySchema,
  restorePlanSchema,
  taskPathSchema,
  taskRequestSchema,
  taskStartSchema,
  taskStateSchema,
} from '@etcd-ops/http-api';
import { pinFull, requestPin, requireBackupName, takeFull } from '@etcd-ops/actions/backup';
import type { Reads } from '@etcd-ops/actions/browse';
import type { ProgressMemory } from '@etcd-ops/service-kit/progress';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import { afterRestore } from '../fleet/after-restore.ts';
import { clusterAnswer } from './answers.ts';
import { describeDetails, requireReport } from '../fleet/describe-cluster.ts';
import { describeStanding } from '../fleet/describe-fleet.ts';
import { describeRestore, restoreRequest } from '../fleet/restore-request.ts';
import { commandReach, describeFor, wordingFor, type FleetRoutesOptions } from './fleet-routes.ts';
import { hostRestoreRoutes } from './host-restore-routes.ts';
import { clusterScope } from './cluster-scope.ts';
import { auditedTasks } from './audited-task.ts';

/** The timeout of a restore plan. Finding the point in time before a deletion may take a minute. */
const PLAN_TIMEOUT_MS = 60_000;
/** How long a request for a named backup waits if another full snapshot is already running. */
const EARLIER_FULL_TIMEOUTS = { snapshotMs: 15 * 60_000 };

/** Routes of one cluster of a fleet: its state, and tasks for its services. */
export function clusterRoutes(
  options: FleetRoutesOptions & { reads: Reads; progress: ProgressMemory },
): FastifyPluginAsyncZod {
  // `lines` has the cached status reports of all clusters.
  const { bus, lines, progress, describeFailure } = options;
  return async (app) => {
    const startTask = auditedTasks(app, bus);
    app.get(
      '/state',
      {
        config: { needs: 'see', values: 'none', clusters: 'permitted' },
        schema: clusterAnswer('Returns the members, alarms and tasks of a cluster', clusterDetailsSchema),
      },
      async (request) => {
        const { params, headers } = request;
        const reports = clusterScope(request).narrow(await lines.read());
        const wording = wordingFor(headers, options);
        const facts = { ...reports, running: progress.runningIn(params.cluster), wording };
        return describeDetails(requireReport(reports, params.cluster), facts);
      },
    );
    app.get(
      '/settings',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: clusterAnswer(
          'Returns the settings of a cluster, and marks those that have their default value',
          clusterSettingsSchema,
        ),
      },
      async ({ params }) => await callApi(bus, 'settings', params, { answer: settingsAnswerSchema }),
    );
    app.post(
      '/tasks',
      {
        config: { needs: 'operate', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Starts a backup or a test restore', taskStartSchema),
          body: taskRequestSchema,
        },
      },
      async (request) => {
        const { cluster } = request.params;
        const { kind } = request.body;
        return await startTask(request, { kind }, async () =>
          kind === 'verify'
            ? await callApi(bus, 'verify', { cluster }, { answer: verifyAnswerSchema })
            : await callApi(bus, 'snapshot', { cluster, kind }, { answer: snapshotAnswerSchema }),
        );
      },
    );
    app.get(
      '/tasks/:task',
      {
        config: { needs: 'see', values: 'none', clusters: 'own' },
        schema: { ...clusterAnswer('Returns the progress of a task', taskStateSchema), params: taskPathSchema },
      },
      async (request) => {
        const { params, headers } = request;
        const job = await callApi(bus, 'job', { id: params.task }, { answer: jobAnswerSchema });
        // Hide the tasks of other clusters, because the user's permission was checked only for the cluster in the URL.
        if (!clusterScope(request).has(job.cluster)) return { state: 'unknown' as const };
        const { state, failure, kind, acceptedAt, waitingFor } = job;
        const { phase, bytesDone, bytesTotal } = job.progress ?? {};
        const { file, bumped } = readSummary('restore', job.summary);
        const taskFailure =
          failure === undefined ? undefined : { ...failure, of: kind, at: job.finishedAt ?? acceptedAt };
        return {
          state,
          ...(waitingFor && { waitingFor }),
          ...(phase === undefined ? {} : { phase }),
          ...(bytesDone === undefined ? {} : { bytesDone }),
          ...(bytesTotal === undefined ? {} : { bytesTotal }),
          ...(file === undefined ? {} : { file }),
          ...(bumped && { continuesAt: bumped.revision }),
          ...(taskFailure === undefined
            ? {}
            : { failure: describeStanding(taskFailure, describeFor(headers, describeFailure)) }),
        };
      },
    );
    await app.register(pinRoutes(options));
    await app.register(restoreRoutes(options));
    await app.register(hostRestoreRoutes({ ...options, planTimeoutMs: PLAN_TIMEOUT_MS }));
  };
}

function pinRoutes({ bus, reads }: Pick<FleetRoutesOptions, 'bus'> & { reads: Reads }): FastifyPluginAsyncZod {
  return async (app) => {
    // Keep waiting for the snapshot even if the browser disconnects, so that it still gets pinned under the requested name. Only a server
    // shutdown cancels the wait.
    const closing = new AbortController();
    app.addHook('preClose', async () => closing.abort());
    app.post(
      '/backups',
      {
        config: { needs: 'operate', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer(
            'Takes a full snapshot, waits for the upload, and pins the snapshot (protects it from automatic deletion) under a name',
            pinAnsweredSchema,
          ),
          body: namedBackupSchema,
        },
      },
      async (request) => {
        const { cluster } = request.params;
        const { name } = request.body;
        request.auditFacts = { name };
        requireBackupName(name, (await reads.timeline(cluster)).pins);
        const full = await takeFull(
          bus,
          { name: cluster, timeouts: EARLIER_FULL_TIMEOUTS },
          { signal: closing.signal },
        );
        return await pinFull(bus, full, { cluster, name, reason: name }, { signal: closing.signal });
      },
    );
    app.post(
      '/pins',
      {
        config: { needs: 'operate', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer(
            'Pins a point in time, which protects its backups from automatic deletion',
            pinAnsweredSchema,
          ),
          body: newPinSchema,
        },
      },
      async (request) => {
        const { params, body } = request;
        request.auditFacts = body;
        return await requestPin(bus, { ...params, ...body }, { signal: closing.signal });
      },
    );
    // Acknowledging a deletion in the console also uses this route, so the audit log records it as the removal of a pin.
    app.delete(
      '/pins/:pin',
      {
        config: { needs: 'operate', values: 'none', clusters: 'own' },
        schema: { ...clusterAnswer('Releases a pin', pinAnsweredSchema), params: pinPathSchema },
      },
      async ({ params: { cluster, pin } }) =>
        await callApi(bus, 'pin', { cluster, release: pin }, { answer: pinAnswerSchema }),
    );
  };
}

function restoreRoutes(options: FleetRoutesOptions & { reads: Reads }): FastifyPluginAsyncZod {
  const { bus, lines, reads } = options;
  return async (app) => {
    const startTask = auditedTasks(app, bus);
    app.post(
      '/restore-plan',
      {
        config: { needs: 'operate', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Plans a restore without writing anything', restorePlanSchema),
          body: restoreBodySchema,
        },
      },
      async ({ params: { cluster }, body }) => {
        const request = restoreRequest(cluster, body);
        const [plan, { restoreMs }] = await Promise.all([
          callApi(bus, 'plan', request, { answer: planAnswerSchema, timeoutMs: PLAN_TIMEOUT_MS }),
          reads.timeline(cluster),
        ]);
        const described = describeRestore(plan, { cluster, body, restoreMs, ...commandReach(options, cluster) });
        // A snapshot file needs no commands for starting etcd.
        if (body.asFile === true) return described;
        const restored = { ...described, initialCluster: request.initialCluster!, dataDirs: request.dataDirs! };
        return { ...described, ...afterRestore(restored, requireReport(await lines.read(), cluster), Date.now()) };
      },
    );
    app.post(
      '/restores',
      {
        config: { needs: 'operate', values: 'none', clusters: 'own' },
        schema: {
          ...clusterAnswer('Restores a backup into new etcd data directories', taskStartSchema),
          body: restoreBodySchema,
        },
      },
      async (request) => {
        const { params, body } = request;
        const { revision, members } = body;
        const directories = members.map(({ name, dataDir }) => `${name}: ${dataDir}`);
        const facts = { ...(revision === undefined ? {} : { revision }), directories };
        return await startTask(request, facts, () =>
          callApi(bus, 'restore', restoreRequest(params.cluster, body), { answer: restoreAnswerSchema }),
        );
      },
    );
  };
}
