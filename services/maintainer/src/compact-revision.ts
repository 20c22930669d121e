import { EtcdOpsError } from '@etcd-ops/core';
import type { CallOptions, EtcdMember, WatchSink } from '@etcd-ops/etcd-client';

const NOTHING: WatchSink = { created: () => {}, row: () => {}, batch: () => {}, progress: () => {} };

/**
 * Finds the compact revision C of a member without a scan of its rows; -1 when it was never compacted. `known`: an earlier C; if the state
 * there can still be read, nothing was compacted since. The state at C can be read, the one below cannot, and a watch from below C is
 * refused at once with C. Without a compaction such a watch must not be tried: it would deliver the whole history.
 * @throws EtcdOpsError of etcd.
 */
export async function readCompactRevision(member: EtcdMember, known: number, options: CallOptions): Promise<number> {
  if ((await member.readAt(Math.max(1, known), options)) === 'ok') return known;
  const watch = member.watch({
    startRevision: 1,
    signal: options.signal,
    createTimeoutMs: options.timeoutMs,
    sink: NOTHING,
  });
  const end = await watch.closed;
  if (end.kind === 'canceled' && end.compactRevision !== undefined) return end.compactRevision;
  if (end.kind === 'error') throw end.error;
  const message = `${member.endpoint} did not return its compact revision`;
  throw new EtcdOpsError(end.kind === 'aborted' ? 'CANCELLED' : 'ETCD_FAILED', { message });
}
