/**
 * Discards a backlog from a daemon's private NATS. No other code in the daemon removes the event stream that holds a backlog.
 *
 * The stream may contain the only copy of writes that etcd has acknowledged. So the changes in the stream are deleted only if the backups
 * are shown to contain every one of them. In every other case, the changes are moved to a separate directory ("set aside"). If only the
 * digest of the last revision matches, `deleteStoredBacklogs` repeats the comparison later.
 */
import { isStreamMissing, positionKey, positions, removeEventStream, type Bus } from '@etcd-ops/bus';
import type { Logger } from '@etcd-ops/service-kit';
import { FenceFiles } from '@etcd-ops/writer';
import { setAsideEvents } from '../run/set-aside.ts';
import { compareBacklog, type BacklogComparison } from './compare-backlog.ts';
import { readUploaded } from './read-backlog.ts';

export interface DiscardOptions extends BacklogComparison {
  stateDir: string;
  logger: Logger;
}

/**
 * Removes a cluster's captured changes from NATS, together with the record of how far they were uploaded. Capturing then resumes from the
 * end of the backups.
 * @throws EtcdOpsError FENCE_UNREADABLE, BUS_..., CANCELLED; errors of the file system. After an error, the changes are kept.
 */
export async function discardBacklog(bus: Bus, options: DiscardOptions): Promise<void> {
  const { stateDir, logger, signal } = options;
  const cluster = options.cluster.name;
  const stream = { bus, cluster, signal };
  // A host that cannot tell whether it is fenced discards nothing, so this read is made only for its error.
  await new FenceFiles(stateDir, options.cluster).readFencing();
  const { match, ...failure } = await compareBacklog(stream, options).catch((error: unknown) => {
    if (signal?.aborted === true) throw error;
    return { match: isStreamMissing(error) ? ('same-rows' as const) : ('unknown' as const), error };
  });
  if (match !== 'same-rows') {
    const path = await setAsideEvents(stateDir, cluster, match, await readUploaded(stream));
    if (match === 'same-digest') {
      logger.info('backlog-matches', { cluster, path });
    } else {
      const facts = { cluster, path, comparison: match, ...failure };
      logger.warn('backlog-contradicts', facts);
    }
  }
  await removeEventStream(bus, cluster);
  await positions(bus).delete(positionKey(cluster));
}

/**
 * Discards the backlog, if the daemon's state directory was found to be older than the backups. This happens when a host is reverted to an
 * old disk image. If the store was unreachable afterwards, the host may have captured different changes for revisions that are already
 * backed up.
 */
export async function discardOutdatedBacklog(bus: Bus, options: DiscardOptions): Promise<void> {
  const files = new FenceFiles(options.stateDir, options.cluster);
  if ((await files.readState())?.isOutdated !== true) return;
  await discardBacklog(bus, options);
  await files.updateState({ isOutdated: false });
}
