import { decodeHeaders, EventAssembler, eventsStream, eventsSubject, followStream, type Bus } from '@etcd-ops/bus';
import type { KeyMapping, MirrorTarget } from '@etcd-ops/etcd-client/mirror-records';
import type { ChangeFeed, FeedOptions } from './live-follower.ts';
import { RevisionReader } from './source-revision.ts';
import { noteTtls } from './source-ttls.ts';

export interface FollowEventsOptions extends FeedOptions {
  bus: Bus;
  cluster: string;
  mapping: KeyMapping;
  target: Pick<MirrorTarget, 'isOwnCheckpoint'>;
}

/**
 * Returns a change feed that reads a cluster's event stream. That is the JetStream stream in which the watcher service publishes etcd's
 * changes.
 */
export function eventFeed(
  bus: Bus,
  target: FollowEventsOptions['target'],
  { cluster, mapping }: Pick<FollowEventsOptions, 'cluster' | 'mapping'>,
): ChangeFeed {
  return {
    get connected() {
      return bus.connected;
    },
    follow: async (options) => await followEvents({ bus, cluster, mapping, target, ...options }),
  };
}

/**
 * Reads a cluster's event stream from a position, until the signal is aborted. Returns `behind` early if the stream does not have the next
 * revision, or continues with a diverged history. The mirror then catches up from the repository.
 * @throws EtcdOpsError MIRROR_ONTO_SOURCE if the stream contains the mirror's own writes, which means that the target is the source.
 */
async function followEvents(options: FollowEventsOptions): Promise<'behind' | 'aborted'> {
  const { bus, cluster, from, mapping, target, signal, onRevisions, onTtl } = options;
  const position = { timeline: from.timeline, clusterId: BigInt(`0x${from.clusterId}`), revision: from.revision + 1 };
  const assembler = new EventAssembler(position);
  const stream = { stream: eventsStream(cluster), filter: eventsSubject(cluster), signal };
  /**
   * The most recent TTL seen for each lease. When old events are read again, they may carry an outdated TTL until a later event corrects
   * it.
   */
  const ttls = new Map<bigint, number>();
  for await (const { sequence, headers, data, pending } of followStream(bus, stream)) {
    // Compute the newest revision read so far. The mirror's position must never move back, but the revision that `assembler` expects can.
    // That happens at an old `start` event, which marks the revision at which the watcher service began capturing changes.
    const newestRead = Math.max(from.revision, assembler.expected!.revision - 1);
    const payload = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
    const { event, skipped } = assembler.push({ sequence, headers, payload });
    for (const { reason, lastSequence } of skipped) {
      // The stream has a gap or belongs to another cluster, so the mirror must catch up from the backups.
      if (reason === 'beyond' || reason === 'missing' || reason === 'foreign-cluster') return 'behind';
      if (reason === 'foreign-timeline' && decodeHeaders(headers).timeline > from.timeline) return 'behind';
      // A large event is split over several messages. Trimming the stream keeps only the final message, which may hold just a part of an
      // event. Detect that now, because an idle source sends no further message that would reveal the missing part.
      if (reason === 'incomplete' && lastSequence === sequence) {
        const { timeline, last } = decodeHeaders(headers);
        const isPartMissed = timeline === from.timeline ? last > newestRead : timeline > from.timeline;
        if (isPartMissed) return 'behind';
      }
    }
    if (event?.kind === 'start') {
      // Capture has begun on another timeline or at a later revision, so the stream has a gap.
      if (event.timeline !== from.timeline || event.revision > newestRead) return 'behind';
      // Report the number of pending messages now. This `start` event may be the last message of the stream, and then no later call would
      // report it.
      await onRevisions([], pending);
      continue;
    }
    noteTtls(ttls, event?.leases ?? []);
    const rows = event?.rows;
    const reader = new RevisionReader(mapping, target);
    const revisions = rows === undefined ? [] : reader.add(rows, 0, rows.rowCount, event!.observedMs);
    revisions.push(...reader.end());
    // The TTLs are passed on only together with new revisions or at the end of the stream, when outdated ones have been corrected.
    if (revisions.length > 0 || pending === 0) {
      for (const [lease, ttlSeconds] of ttls) onTtl(lease, ttlSeconds);
      ttls.clear();
    }
    await onRevisions(revisions, pending);
  }
  return 'aborted';
}
