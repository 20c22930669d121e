import {
  EtcdOpsError,
  keyMatcher,
  scanKeyValue,
  spanOf,
  type ByteSlice,
  type HistoryEntry,
  type KeySelection,
} from '@etcd-ops/core';
import { EtcdCluster, type WatchSink } from '@etcd-ops/etcd-client';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import { say } from '../output/say.ts';

interface LiveHistoryOptions {
  selection: KeySelection;
  /** Only revisions above this one are read. */
  after: number;
  signal: AbortSignal;
}

/**
 * Reads the changes that the live cluster made after a revision, for `history --live`. It watches from that revision up to the current one.
 * Revisions that etcd has already compacted are skipped with a notice.
 */
export async function readLiveHistory(
  options: Partial<EtcdOptions>,
  { selection, after, signal }: LiveHistoryOptions,
): Promise<HistoryEntry[]> {
  await using access = await accessFromFlags(options, { timeouts: { connectMs: options.etcdConnectionTimeout } });
  await using cluster = await EtcdCluster.connect(access.value, { signal });
  const { member, head } = await cluster.chooseForWatch({ signal });
  const entries: HistoryEntry[] = [];
  // Each pass opens one watch. Another pass is needed only if etcd cancels the watch because its start has been compacted.
  for (let startRevision = after + 1; startRevision <= head.revision;) {
    const stop = new AbortController();
    const sink = new HistorySink(selection, { last: head.revision, onEnd: () => stop.abort() });
    const watchEnd = await member.watch({ startRevision, sink, signal: AbortSignal.any([signal, stop.signal]) }).closed;
    entries.push(...sink.entries);
    signal.throwIfAborted();
    // The user has not cancelled, so the sink stopped the watch after the last revision.
    if (watchEnd.kind === 'aborted') return entries;
    if (watchEnd.kind === 'error') throw watchEnd.error;
    const { compactRevision } = watchEnd;
    if (compactRevision === undefined || compactRevision < startRevision) {
      throw new EtcdOpsError('ETCD_FAILED', { message: `The running cluster ended the watch: ${watchEnd.reason}` });
    }
    say({
      en: `the running cluster has compacted its revisions ${startRevision} to ${compactRevision - 1}, so their changes cannot be listed`,
      zh: `运行中的集群已压缩 revision ${startRevision} 至 ${compactRevision - 1}`,
    });
    startRevision = compactRevision;
  }
  return entries;
}

/** Collects the watch events of the selected keys, and calls `onEnd` once all events of the revision `last` have arrived. */
class HistorySink implements WatchSink {
  readonly entries: HistoryEntry[] = [];
  readonly #matches: ReturnType<typeof keyMatcher>;
  readonly #lastRevision: number;
  readonly #onEnd: () => void;
  #seenRevision = 0;

  constructor(selection: KeySelection, { last, onEnd }: { last: number; onEnd: () => void }) {
    this.#matches = keyMatcher(spanOf(selection), selection.isSelected);
    this.#lastRevision = last;
    this.#onEnd = onEnd;
  }

  created(): void {}

  progress(): void {}

  row(revision: number, tombstone: boolean, { bytes, start, end }: ByteSlice): void {
    this.#seenRevision = revision;
    // The bytes are copied, because the slice is valid only during this call.
    const stored = Buffer.from(bytes.subarray(start, end));
    const keyValue = scanKeyValue(stored);
    const key = Buffer.from(keyValue.key.buffer, keyValue.key.byteOffset, keyValue.key.length);
    if (revision > this.#lastRevision || !this.#matches(key, 0, key.length)) return;
    const put = tombstone ? undefined : keyValue;
    // Watch events carry no timestamps, so the time of the change is unknown.
    this.entries.push({ revision, key, put, storedBytes: stored.length, isTimeClose: false });
  }

  /** Is called after each response of the watch. `complete` is false if the rest of a revision follows in the next response. */
  batch(complete: boolean): void {
    if (complete && this.#seenRevision >= this.#lastRevision) this.#onEnd();
  }
}
