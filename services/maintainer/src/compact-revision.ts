import { EtcdOpsError } from '@etcd-ops/core';
import type { CallOptions, EtcdMember, WatchSink } from '@etcd-ops/etcd-client';

const IGNORE_EVENTS: WatchSink = { created: () => {}, row: () => {}, batch: () => {}, progress: () => {} };

/**
 * Returns the compact revision of a member, or -1 if the member was never compacted. The function starts a watch from revision 1, which
 * etcd cancels with a response that contains the compact revision. On a member that was never compacted, that watch would deliver the whole
 * history instead. The function therefore first tries to read an old revision, and starts the watch only if that revision is compacted.
 * @param known The result of an earlier call, or -1. If that revision can still be read, nothing was compacted since.
 * @throws EtcdOpsError if a call to etcd fails.
 */
export async function readCompactRevision(member: EtcdMember, known: number, options: CallOptions): Promise<number> {
  if ((await member.readAt(Math.max(1, known), options)) === 'ok') return known;
  const watch = member.watch({
    startRevision: 1,
    signal: options.signal,
    createTimeoutMs: options.timeoutMs,
    sink: IGNORE_EVENTS,
  });
  const end = await watch.closed;
  if (end.kind === 'canceled' && end.compactRevision !== undefined) return end.compactRevision;
  if (end.kind === 'error') throw end.error;
  const message = `${member.endpoint} did not return its compact revision`;
  throw new EtcdOpsError(end.kind === 'aborted' ? 'CANCELLED' : 'ETCD_FAILED', { message });
}
