import {
  apiEndpoint,
  jobAnswerSchema,
  jobRequestSchema,
  listAnswerSchema,
  listRequestSchema,
  planAnswerSchema,
  planRequestSchema,
  restoreAnswerSchema,
  restoreRequestSchema,
  snapshotAnswerSchema,
  snapshotRequestSchema,
  statusAnswerSchema,
  statusRequestSchema,
  verifyAnswerSchema,
  verifyRequestSchema,
  type ApiEndpoint,
  type ListAnswer,
} from '@etcd-ops/bus';
import { readInventory, describeFulls, restorableRanges, stretched, withTimeout, type Inventory } from '@etcd-ops/core';
import type { IdentityLoader, ServiceContext } from '@etcd-ops/service-kit';
import type { ProgressMemory } from '@etcd-ops/service-kit/progress';
import { acceptSnapshot, acceptVerify, specOf } from './accept-request.ts';
import { acceptRestore, restoreTimeoutMs } from './accept-restore.ts';
import type { ReadFleet } from './console/console-api.ts';
import { findJob } from './find-jobs.ts';
import { listOldRestores } from './old-restores.ts';
import { answerPlan } from './plan-of-request.ts';
import { isAccepted } from './read-job.ts';
import { answerStatus } from './read-status.ts';
import { readLooseFields } from './replies/loose-fields.ts';
import { readShortStatus } from './replies/short-status.ts';
import { recordRefusal } from './restore-record.ts';
import { warnOfRunningCluster } from './running-cluster.ts';
import type { RestorerSettings } from './settings.ts';

/** Maximum number of full snapshots in a reply, which must fit into one NATS message. The newest snapshots are listed. */
const FULLS_MAX = 1_000;

/** Lists the points in time that can be restored from a repository. */
function listRepository(inventory: Inventory): ListAnswer {
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  return {
    cluster: inventory.cluster,
    ranges: restorableRanges(inventory).map(({ timeline, from, to, fromTimeMs, toTimeMs }) => ({
      timeline,
      from,
      to,
      ...(fromTimeMs === undefined ? {} : { fromTime: new Date(fromTimeMs).toISOString() }),
      ...(toTimeMs === undefined ? {} : { toTime: new Date(toTimeMs).toISOString() }),
    })),
    fulls: inventory.timelines
      .flatMap((found) => describeFulls(found).map((full) => ({ timeline: found.timeline, ...full })))
      .slice(-FULLS_MAX),
    deltas: { count: deltas.length, bytes: deltas.reduce((sum, { bytes }) => sum + bytes, 0) },
  };
}

/**
 * Creates the endpoints `etcdops.restore`, `.snapshot`, `.verify`, `.job`, `.list`, `.status` and `.plan`. They validate a request and
 * reply immediately, and queue any long-running work.
 */
export function createApi(context: ServiceContext, settings: ApiSettings, parts: ApiParts): ApiEndpoint[] {
  return [...taskEndpoints(context, settings, parts), ...readEndpoints(context, settings, parts)];
}

type ApiSettings = Pick<RestorerSettings, 'restoreRoots' | 'restorePool' | 'restoreShell'>;

interface ApiParts {
  memory: ProgressMemory;
  identitiesAtHand: IdentityLoader;
  readFleet: ReadFleet;
}

/** Maximum number of concurrent restore requests. Each request that waits for its result reads its job every two seconds. */
const RESTORE_REQUESTS_MAX = 128;
/** The timeout is long, because finding the revision before a deletion requires a search of the deltas and full snapshots. */
const PLAN_TIMEOUT_MS = 60_000;
/** The timeout for listing the directories of earlier restores, so that a slow disk does not delay the status reply. */
const OLD_RESTORES_TIMEOUT_MS = 2_000;

function taskEndpoints(context: ServiceContext, settings: ApiSettings, parts: ApiParts): ApiEndpoint[] {
  return [
    apiEndpoint({
      name: 'restore',
      description:
        'Restores a cluster into data directories, and returns the job id. If the field wait is set, the reply also contains the result of the restore',
      request: restoreRequestSchema,
      answer: restoreAnswerSchema,
      timeoutOf: restoreTimeoutMs,
      concurrentMax: RESTORE_REQUESTS_MAX,
      handler: (request, { signal, body }) => acceptRestore(request, { context, settings, ...parts }, signal, body),
      onInvalid: (text, { message }) => recordRefusal(readLooseFields(text), message, context),
    }),
    apiEndpoint({
      name: 'snapshot',
      description: 'Takes a full snapshot now, or uploads the captured changes as a delta now',
      request: snapshotRequestSchema,
      answer: snapshotAnswerSchema,
      handler: async (request, { signal }) =>
        // `isAccepted` is true only for a request with an id that is already queued or finished.
        (await isAccepted(request, context, signal))
          ? { id: request.id!, outcome: 'duplicate' as const }
          : await acceptSnapshot(request, context, signal),
    }),
    apiEndpoint({
      name: 'verify',
      description: 'Verifies the backups, by reading them or by a test restore, and returns the job id',
      request: verifyRequestSchema,
      answer: verifyAnswerSchema,
      handler: async (request, { signal }) =>
        (await isAccepted(request, context, signal))
          ? { id: request.id! }
          : await acceptVerify(request, context, signal),
    }),
  ];
}

function readEndpoints(
  context: ServiceContext,
  settings: ApiSettings,
  { memory, identitiesAtHand, readFleet }: ApiParts,
): ApiEndpoint[] {
  const { bus, ops, clusters, openStore } = context;
  // Concurrent requests share one listing. After the timeout, the reply goes without it.
  let runningListing: ReturnType<typeof listOldRestores> | undefined;
  const readOldRestores = () => {
    runningListing ??= listOldRestores(settings, Date.now()).finally(() => (runningListing = undefined));
    return withTimeout(runningListing, stretched(OLD_RESTORES_TIMEOUT_MS));
  };
  return [
    apiEndpoint({
      name: 'job',
      description:
        'Shows the state of a restore, snapshot or verification job. Select the job by its id or by its cluster',
      request: jobRequestSchema,
      answer: jobAnswerSchema,
      handler: async (request, { signal }) => {
        const found = await findJob(request, context, memory, signal);
        return (await warnOfRunningCluster(found, found.cluster, context)).job;
      },
    }),
    apiEndpoint({
      name: 'list',
      description: 'Lists the revisions and times to which a cluster can be restored',
      request: listRequestSchema,
      answer: listAnswerSchema,
      handler: async ({ cluster }, { signal }) => {
        const spec = specOf(context, cluster);
        return listRepository(await readInventory(await openStore(spec.store), spec.name, { signal }));
      },
    }),
    apiEndpoint({
      name: 'plan',
      description: 'Shows which backups a restore would download, without restoring anything',
      request: planRequestSchema,
      answer: planAnswerSchema,
      timeoutMs: PLAN_TIMEOUT_MS,
      handler: (request, { signal }) => answerPlan(request, { context, settings, identitiesAtHand }, signal),
    }),
    apiEndpoint({
      name: 'status',
      description: 'Shows the health of the clusters, and the last captured and uploaded revision of each',
      request: statusRequestSchema,
      answer: statusAnswerSchema.partial({ clusters: true }),
      handler: async (request, { isPlain }) => {
        const { cluster, after, short } = request;
        const specs = cluster === undefined ? clusters.all() : [specOf(context, cluster)];
        const readVerdict = () => readShortStatus(specs, request, context, readFleet);
        if (short === true) return await readVerdict();
        // The verdict is only for the first page, and not for plain replies. Old restores are only for the first page of the whole fleet.
        const [shortStatus, status, oldRestores] = await Promise.all([
          isPlain || after !== undefined ? undefined : readVerdict(),
          answerStatus({ bus, ops }, specs, request),
          (cluster ?? after) === undefined ? readOldRestores() : undefined,
        ]);
        return {
          ...(shortStatus && { verdict: shortStatus.verdict, hint: shortStatus.hint }),
          ...status,
          ...oldRestores,
        };
      },
    }),
  ];
}
