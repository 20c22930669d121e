import { EtcdOpsError } from '@etcd-ops/core';
import { pauseAfter } from '../capture/full-request.ts';
import type { NewHistory, OpenWatch, Tools } from './session-tools.ts';
import { learnAnchor } from './settle-anchor.ts';

/** Maximum number of attempts. An attempt fails if etcd compacts the chosen revision before the watch has delivered it. */
const BEGIN_TRIES_MAX = 10;

/**
 * Starts capturing at etcd's current revision, when no earlier capture can be continued. The cause is `first` (there is no backup yet),
 * `gap` or `fork`. The function publishes a `start` event with a digest of that revision's changes. It also requests a full snapshot as the
 * base for the following deltas. Earlier backups are kept.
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
  const pause = cause === 'gap' && after !== undefined ? pauseAfter(after, memory.pauses, context.clock) : undefined;
  for (let tries = 0; tries < BEGIN_TRIES_MAX; tries++) {
    const atMs = context.clock.now();
    const { revision, clusterId } = await member.linearizableRead();
    memory.pauses.connected({ revision, atMs });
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
    telemetry.logger[level]('history-begun', { cause, timeline, revision, after, compacted });
    tools.scheduleFull(cause, pause);
    return { watch, point: { timeline, clusterId, revision, digest, digestRows: watch.overlap.seen?.rowCount ?? 0 } };
  }
  throw new EtcdOpsError('ETCD_COMPACTED', {
    message: `etcd-ops could not start to capture the changes of ${telemetry.cluster}. In each of ${BEGIN_TRIES_MAX} attempts, etcd compacted its current revision before the watch delivered it`,
  });
}
