import { responseTimeout, type Revision } from '@etcd-ops/core';
import { WATCH_PART_BYTES, type EtcdMember, type WatchSink } from '@etcd-ops/etcd-client';

/** The number of revisions in one sample. */
const SAMPLE_REVISIONS = 16;
/**
 * How far before the head the samples begin. For a watch, etcd reads all rows up to the head while writes wait
 * (`syncWatchers` in mvcc/watchable_store.go), so the distance grows only while the revisions are small.
 */
const DISTANCES = [SAMPLE_REVISIONS, 128, 1_000];
const TIMEOUT_MS = 5_000;

/**
 * Yields the mean size of revisions at some places of a backlog, the newest first. The burst that has left a capture
 * behind is often unlike all that it has seen before. A sample that fails ends the series.
 */
export async function* sampleBacklog(
  member: Pick<EtcdMember, 'watch'>,
  { after, headRevision, signal }: { after: Revision; headRevision: Revision; signal: AbortSignal },
): AsyncGenerator<number> {
  for (const distance of DISTANCES) {
    if (headRevision - distance <= after) return;
    const sizes = await readSizes(member, headRevision - distance, signal);
    if (sizes === undefined) return;
    // One large object among small ones says little about the rest.
    yield (sizes.reduce((sum, size) => sum + size) - Math.max(...sizes)) / (sizes.length - 1);
  }
}

/** Returns the row bytes of each revision of one sample. */
async function readSizes(
  member: Pick<EtcdMember, 'watch'>,
  startRevision: Revision,
  signal: AbortSignal,
): Promise<number[] | undefined> {
  const sizes = Array.from({ length: SAMPLE_REVISIONS }, () => 0);
  const complete = new AbortController();
  const sink: WatchSink = {
    row(main, _, value) {
      if (main < startRevision + SAMPLE_REVISIONS) sizes[main - startRevision]! += value.length;
      else complete.abort();
    },
    created: () => undefined,
    batch: () => undefined,
    progress: () => undefined,
  };
  const limited = AbortSignal.any([signal, complete.signal, responseTimeout(TIMEOUT_MS)]);
  await member.watch({ startRevision, sink, partBytes: WATCH_PART_BYTES, signal: limited }).closed;
  return complete.signal.aborted ? sizes : undefined;
}
