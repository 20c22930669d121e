import type { WantedRestore } from '@etcd-ops/actions/restore';
import { storeOf, flushEvents } from '@etcd-ops/bus';
import {
  distinctWarnings,
  EtcdOpsError,
  openMoment,
  runAsPodJob,
  targetOfPlan,
  type MomentCacheOptions,
  type RestorePlan,
  type RestoreTarget,
} from '@etcd-ops/core';
import type { IdentityLoader, ServiceContext } from '@etcd-ops/service-kit';
import { followRepository, type UndeleteBackups } from '@etcd-ops/actions/undelete';
import type { BackupRepository, ReadPoint } from '@etcd-ops/actions/reads';
import { listBackups, READ_FLUSH_MS, resolveMoment } from '@etcd-ops/actions/moment';
import { specOf } from '../accept-request.ts';
import { targetOfRequest } from '../restore-request.ts';
import type { OnProgress, OpenMoments, UsedMoment } from './open-moments.ts';

/** The state that all read requests to a restorer share. */
export interface ReadContext {
  service: Pick<ServiceContext, 'bus' | 'clusters' | 'openStore' | 'secrets'>;
  moments: OpenMoments;
  cache: MomentCacheOptions;
  identitiesAtHand: IdentityLoader;
  /** Aborted when the restorer stops. */
  signal: AbortSignal;
  onProgress: OnProgress;
}

interface RequestedRepository {
  cluster: string;
  destination?: string;
}

export async function openRepository(request: RequestedRepository, context: ReadContext): Promise<BackupRepository> {
  return await followRequested(request, context)(true);
}

/** Works like `openRepository`, but first waits until the captured changes up to the requested point in time are uploaded. */
export async function openFlushed(
  request: RequestedRepository & ReadPoint,
  context: ReadContext,
): Promise<BackupRepository> {
  const { service, signal } = context;
  const { name } = specOf(service, request.cluster);
  const flush = { upTo: momentOf(request), timeoutMs: READ_FLUSH_MS, signal };
  return await listBackups({
    // Do not wait for the upload when reading a secondary store, which receives new deltas only with the next copy task.
    flush: () => (request.destination === undefined ? flushEvents(service.bus, name, flush) : undefined),
    list: () => openRepository(request, context),
  });
}

/** Returns a function that opens the repository and lists its backups. The function's argument is `isFresh`. */
function followRequested(
  { cluster, destination }: RequestedRepository,
  { service, identitiesAtHand, signal }: ReadContext,
): ReturnType<typeof followRepository> {
  const reach = async () => ({
    store: await service.openStore(storeOf(specOf(service, cluster), destination)),
    identities: await identitiesAtHand(cluster),
  });
  return followRepository({ cluster, reach }, signal);
}

/** Opens the requested point in time, which is etcd's key space at one past revision, rebuilt from the backups. */
export async function openRequested(
  repository: BackupRepository,
  request: ReadPoint,
  context: ReadContext,
): Promise<UsedMoment> {
  const { signal } = context;
  const { allowOlder } = request;
  const { restoreTo, plan } = await resolveMoment(repository, momentOf(request), { signal, allowOlder });
  const shared = await openPlanned(repository, plan, context, restoreTo);
  const { facts } = shared.moment;
  const warnings = distinctWarnings(plan.warnings, facts.warnings);
  return { ...shared, moment: shared.moment.at(plan.revision, { ...facts, warnings }) };
}

/** @throws EtcdOpsError USAGE if the request specifies more than one point in time. */
function momentOf(request: ReadPoint): WantedRestore['to'] {
  const { revision, time, snapshot, beforeDelete, beforeDeletePrefix, beforeDeleteNamespace, timeline, allowOlder } =
    request;
  const fields = {
    revision,
    time,
    snapshot,
    beforeDelete,
    beforeDeletePrefix,
    beforeDeleteNamespace,
    timeline,
    allowOlder,
  };
  const target = targetOfRequest(Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)));
  if (request.beforeDeleteObjects === undefined) return target;
  if (target.kind !== 'latest') {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'Specify only one point in time: a revision, a time, a snapshot or a deletion',
        zh: '只能指定一个时间点：revision、时间、快照或一次删除',
      },
    });
  }
  return { ...target, kind: 'before-delete-objects', objects: request.beforeDeleteObjects };
}

/** Rebuilds etcd's key space at the revision of a restore plan, or reuses the key space if another read already has it open. */
export async function openPlanned(
  { store, inventory, identities }: BackupRepository,
  plan: RestorePlan,
  { moments, cache, signal, onProgress }: ReadContext,
  wanted?: RestoreTarget,
): Promise<UsedMoment> {
  const { timeline, revision, full, history } = plan;
  const restoreTo = wanted?.kind === 'snapshot' ? wanted : targetOfPlan(plan);
  const name = [
    store.description,
    inventory.cluster,
    timeline,
    revision,
    full.key,
    full.manifest.storedSha256,
    history?.id,
  ];
  const open = async (report: OnProgress) =>
    await openMoment({
      store,
      inventory,
      identities,
      restoreTo,
      cache,
      signal,
      onProgress: (phase, bytesDone, bytesTotal) => report({ phase, bytesDone, bytesTotal }),
    });
  const source = { cluster: inventory.cluster, store: store.description, bytes: full.manifest.plainBytes };
  return await runAsPodJob(() => moments.use({ name: JSON.stringify(name), ...source }, open, onProgress), { signal });
}

/**
 * Gives an undelete or a rollback access to the backups of the requested cluster.
 * @param opened Closes the opened points in time when the request has ended.
 */
export function requestedBackups(
  request: RequestedRepository,
  context: ReadContext,
  opened: DisposableStack,
): UndeleteBackups {
  const repository = followRequested(request, context);
  return {
    repository,
    open: async (point) => opened.use(await openRequested(await repository(false), point, context)).moment,
  };
}
