/**
 * The one way in which a daemon gives up the event stream of its private NATS. The stream may hold the only copy of acknowledged
 * writes. So its rows are deleted only if the backups have the same rows, and are set aside in every other case.
 */
import { fleetId, isStreamMissing, positionKey, positions, removeEventStream, type Bus } from '@etcd-ops/bus';
import { listWriters, openStore } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { FenceFiles } from '@etcd-ops/writer';
import { setAsideEvents } from '../run/set-aside.ts';
import { isBacklogStored, type BacklogComparison } from './compare-backlog.ts';
import { hasWaiting, isReplaced, judgeBacklog } from './judge-backlog.ts';

export interface DiscardOptions extends BacklogComparison {
  stateDir: string;
  logger: Logger;
}

/**
 * Removes the events and the position of a cluster, so that its capture resumes from the repository.
 * @throws EtcdOpsError BUS_..., CANCELLED; errors of the file system. The events then stay.
 */
export async function discardBacklog(bus: Bus, options: DiscardOptions): Promise<void> {
  const { stateDir, logger, signal } = options;
  const cluster = options.cluster.name;
  const found = await isBacklogStored(bus, options).then(
    (isStored) => (isStored ? undefined : {}),
    (error: unknown) => {
      if (signal?.aborted === true) throw error;
      return isStreamMissing(error) ? undefined : { error };
    },
  );
  if (found !== undefined) {
    const path = await setAsideEvents(stateDir, cluster);
    logger.warn({ cluster, path, ...found }, 'Set aside captured changes that were not found in the backups');
  }
  await removeEventStream(bus, cluster);
  await positions(bus).delete(positionKey(cluster));
}

/**
 * Discards the backlog of a state directory that was found outdated. While the store was unreachable, a reverted host may have captured
 * other rows for revisions that the repository already has.
 */
export async function discardOutdatedBacklog(bus: Bus, options: DiscardOptions): Promise<void> {
  const files = new FenceFiles(options.stateDir, options.cluster);
  if ((await files.readState())?.isOutdated !== true) return;
  await discardBacklog(bus, options);
  await files.updateState({ isOutdated: false });
}

/**
 * Discards a backlog at whose revisions another writer has stored changes. A daemon without --standby calls this at its start, and must
 * capture without the store. So the backlog stays if the store has not answered by the `deadline`.
 */
export async function discardReplacedBacklog(bus: Bus, options: DiscardOptions, deadline: AbortSignal): Promise<void> {
  const cluster = options.cluster.name;
  if (!(await hasWaiting(bus, cluster))) return;
  const own = await fleetId(bus);
  const judge = async (): Promise<boolean> => {
    await using store = await openStore(options.cluster.store);
    const writers = await listWriters(store, cluster, { signal: deadline });
    const ownMs = writers.find(({ writer }) => writer === own)?.modifiedAtMs ?? 0;
    const hasSuccessor = writers.some(({ writer, modifiedAtMs }) => writer !== own && modifiedAtMs >= ownMs);
    return hasSuccessor && isReplaced(await judgeBacklog({ bus, store, cluster, signal: deadline }));
  };
  if (await judge().catch(() => false)) await discardBacklog(bus, options);
}
