import { EtcdOpsError } from '@etcd-ops/core';
import type { NewHistory, OpenWatch, Tools } from './session-tools.ts';
import { learnAnchor } from './settle-anchor.ts';

/** How often a compaction may overtake the start before the session gives up. */
const BEGIN_TRIES_MAX = 10;

/**
 * Begins a history at the cluster's linearizable head. Old data stays, a `start` event marks it in the stream, and a full snapshot is
 * requested at once, because rows above the head need a base.
 */
export async function beginHistory(
  history: NewHistory,
  tools: Tools<
    'member' | 'settings' | 'context' | 'telemetry' | 'writer' | 'signal' | 'memory' | 'openWatch' | 'scheduleFull'
  >,
): Promise<OpenWatch> {
  const { member, settings, context, telemetry, writer, signal, memory } = tools;
  const { cause, timeline, after, compacted } = history;
  memory.forgetRaftIndexes();
  for (let tries = 0; tries < BEGIN_TRIES_MAX; tries++) {
    const { revision, clusterId } = await member.linearizableRead();
    const watch = tools.openWatch(revision, null);
    const learned = await learnAnchor(watch, { ...settings, clock: context.clock, signal });
    if (learned === 'compacted') continue;
    const { digest } = learned;
    await writer.publish({
      kind: 'start',
      timeline,
      clusterId,
      revision,
      digest,
      cause,
      ...(after === undefined ? {} : { after }),
      ...(compacted === undefined ? {} : { compacted }),
      observedMs: context.clock.now(),
      leasesAskedTo: revision,
    });
    telemetry.metrics.starts.add({ cluster: telemetry.cluster, cause });
    const level = cause === 'first' ? 'info' : 'warn';
    telemetry.logger[level]({ cause, timeline, revision, after, compacted }, 'A new history begins');
    tools.scheduleFull(cause);
    return { watch, point: { timeline, clusterId, revision, digest, digestRows: watch.overlap.seen?.rowCount ?? 0 } };
  }
  throw new EtcdOpsError('ETCD_COMPACTED', {
    message: `Each of ${BEGIN_TRIES_MAX} heads of ${telemetry.cluster} was compacted before it could be watched`,
  });
}
