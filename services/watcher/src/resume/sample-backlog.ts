import { addAbortListener } from 'node:events';
import { responseTimeout, type Revision } from '@etcd-ops/core';
import { WATCH_PART_BYTES, type EtcdMember, type WatchSink } from '@etcd-ops/etcd-client';
import type { MemoryBudget } from '../capture/memory-budget.ts';
import { COPIES_BYTES_MAX } from '../capture/watch-memory.ts';

/** The number of revisions in one sample. */
const SAMPLE_REVISIONS = 16;
/**
 * How many revisions before etcd's current revision each sample of missed revisions begins. A larger distance is expensive. To serve a
 * watch, etcd reads all changes up to its current revision, and blocks writes meanwhile (`syncWatchers` in mvcc/watchable_store.go). The
 * next larger distance is therefore used only if the revisions sampled so far were small.
 */
const DISTANCES = [SAMPLE_REVISIONS, 128, 1_000];
const TIMEOUT_MS = 5_000;

interface SampleOptions {
  budget: MemoryBudget;
  signal: AbortSignal;
}

/**
 * Samples the missed revisions at several positions, newest first, and yields the mean revision size of each sample. The revisions that
 * were already captured would give a poor estimate, because a lag is often caused by an unusual burst of writes. The iteration ends when a
 * sample fails.
 */
export async function* sampleBacklog(
  member: Pick<EtcdMember, 'watch'>,
  { after, headRevision, ...options }: SampleOptions & { after: Revision; headRevision: Revision },
): AsyncGenerator<number> {
  for (const distance of DISTANCES) {
    if (headRevision - distance <= after) return;
    const sizes = await readSizes(member, headRevision - distance, options);
    if (sizes === undefined) return;
    // Exclude the largest revision, because one large object among small objects is not representative.
    yield (sizes.reduce((sum, size) => sum + size) - Math.max(...sizes)) / (sizes.length - 1);
  }
}

/** Returns the size in bytes of each revision in one sample. */
async function readSizes(
  member: Pick<EtcdMember, 'watch'>,
  startRevision: Revision,
  { budget, signal }: SampleOptions,
): Promise<number[] | undefined> {
  using reservation = budget.reserve();
  using _stop = addAbortListener(signal, () => reservation[Symbol.dispose]());
  await reservation.request(COPIES_BYTES_MAX);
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
  const { windowBytes } = budget;
  await member.watch({ startRevision, sink, partBytes: WATCH_PART_BYTES, windowBytes, signal: limited }).closed;
  return complete.signal.aborted ? sizes : undefined;
}
