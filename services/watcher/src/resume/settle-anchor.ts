import { EtcdOpsError, sleepForResponse, stretched, type Revision } from '@etcd-ops/core';
import type { WatchEnd } from '@etcd-ops/etcd-client';
import { cancelled, type Clock } from '@etcd-ops/service-kit';
import type { CaptureWatch } from '../capture/capture-watch.ts';
import { AT_FIRST_ANSWER, type AtFirstAnswer, type FirstAnswer } from './continuation.ts';
import type { OverlapOutcome } from '../capture/overlap-check.ts';

export interface AnchorLimits {
  /** How long to wait for the watch's first events before checking whether its start revision was compacted. */
  anchorWaitMs: number;
  /** The maximum time to wait for the watch's first events. */
  anchorWaitMsMax: number;
}

export interface AnchorOptions extends AnchorLimits {
  clock: Clock;
  onWaiting?: (what: string) => void;
  signal: AbortSignal;
}

export interface SettleOptions extends AnchorOptions {
  /** Newest revision of the cluster, read before the watch was opened. */
  headRevision: Revision;
}

export type SettledAnchor = Exclude<AtFirstAnswer, { decision: 'wait' }> & {
  answer: FirstAnswer;
  /** The compact revision, if the watch reported it. */
  compactRevision?: Revision;
};

/**
 * Decides whether etcd still has the history that was captured. The watch starts at the anchor, so its first events must match the
 * `recorded` digest. The decision is `continue` if they match, `fork` if they differ, and `gap` if etcd has compacted that revision.
 * @throws EtcdOpsError ETCD_TIMEOUT if a required response does not arrive, or the error that ended the watch.
 */
export async function settleAnchor(
  watch: CaptureWatch,
  recorded: string | null,
  { headRevision, ...options }: SettleOptions,
): Promise<SettledAnchor> {
  // Without a recorded digest, there is nothing to compare, so continue. A gap is still detected, because etcd cancels the watch if the
  // last captured revision was compacted.
  if (recorded === null) return { decision: 'continue', proven: false, answer: 'uncompared' };
  for (let waits = 1; ; waits++) {
    const isLastWait = waits * options.anchorWaitMs >= options.anchorWaitMsMax;
    const { answer, compactRevision } = await awaitFirstAnswer(watch, options);
    // If etcd has revisions after the last captured one, the watch is certain to deliver something. A delay then only means that etcd is
    // slow, so wait for the maximum time before checking for a compaction.
    const keepsWaiting = answer === 'nothing' && headRevision > watch.overlap.anchor && !isLastWait;
    if (keepsWaiting) continue;
    // Matching rows or a reported compaction are decisive. Any other answer may be due to a compaction, which must be checked.
    const compaction = answer === 'same' || answer === 'compacted' ? 'below' : await checkCompaction(watch);
    // `AT_FIRST_ANSWER` is the decision table for these two observations.
    const decided = AT_FIRST_ANSWER[answer][compaction];
    if (decided.decision !== 'wait') {
      return { ...decided, answer, ...(compactRevision === undefined ? {} : { compactRevision }) };
    }
    if (isLastWait) throw timeoutError(watch.overlap.anchor, stretched(options.anchorWaitMsMax));
  }
}

/**
 * Returns the digest of the revision at which a new history begins. Returns null if etcd was compacted at exactly that revision, which may
 * have removed some of its changes. Returns `compacted` if the revision no longer exists. The caller must then choose a later revision.
 */
export async function learnAnchor(
  watch: CaptureWatch,
  options: AnchorOptions,
): Promise<{ digest: string | null } | 'compacted'> {
  // A new cluster is at revision 1, which has no changes. The first write creates revision 2.
  if (watch.overlap.anchor <= 1) return { digest: null };
  for (let waits = 1; ; waits++) {
    const isLastWait = waits * options.anchorWaitMs >= options.anchorWaitMsMax;
    const { answer } = await awaitFirstAnswer(watch, options);
    if (answer === 'compacted') return 'compacted';
    if ((await checkCompaction(watch)) === 'reached') return { digest: null };
    if (answer !== 'nothing') return { digest: watch.overlap.seen?.digest ?? null };
    if (isLastWait) throw timeoutError(watch.overlap.anchor, stretched(options.anchorWaitMsMax));
  }
}

/** Waits for the comparison of the anchor's rows. The answer is `nothing` after a timeout, and `compacted` if etcd ends the watch. */
async function awaitFirstAnswer(
  watch: CaptureWatch,
  { clock, anchorWaitMs, onWaiting, signal }: AnchorOptions,
): Promise<{ answer: FirstAnswer; compactRevision?: Revision }> {
  const waiting = new AbortController();
  const ended = AbortSignal.any([signal, waiting.signal]);
  const sleep = async (): Promise<void> => {
    await sleepForResponse(clock, anchorWaitMs, ended);
    // etcd has already responded, so time spent waiting for memory does not count towards the timeout.
    while (watch.awaitsMemory) {
      onWaiting?.(
        'waiting for memory, because this process is using its memory to read the missed changes of other clusters',
      );
      await sleepForResponse(clock, anchorWaitMs, ended);
    }
  };
  const timer = sleep().then(
    () => 'nothing' as const,
    () => 'nothing' as const,
  );
  try {
    const earliest: OverlapOutcome | 'nothing' | WatchEnd = await Promise.race([
      watch.overlap.settled,
      watch.closed,
      timer,
    ]);
    if (signal.aborted) throw cancelled(signal.reason);
    if (typeof earliest === 'string') return { answer: earliest };
    // The watch's first events may have arrived in the same turn of the event loop in which the watch ended.
    if (watch.overlap.outcome !== undefined) return { answer: watch.overlap.outcome };
    return { answer: 'compacted', compactRevision: compactRevisionOf(earliest) };
  } finally {
    waiting.abort();
  }
}

/** Returns the compact revision with which etcd cancelled the watch. If the watch ended for another reason, it throws that error. */
function compactRevisionOf(end: WatchEnd): Revision {
  if (end.kind === 'canceled' && end.compactRevision !== undefined && end.compactRevision > 0) {
    return end.compactRevision;
  }
  if (end.kind === 'error') throw end.error;
  const reason = end.kind === 'canceled' ? end.reason : 'it was aborted';
  throw new EtcdOpsError(end.kind === 'aborted' ? 'CANCELLED' : 'ETCD_FAILED', {
    message: `The watch on etcd ended before it delivered any changes: ${reason}`,
  });
}

/** Checks whether the compact revision is below the anchor. It never decreases, so `below` also held when the watch responded. */
async function checkCompaction(watch: CaptureWatch): Promise<'below' | 'reached'> {
  return (await watch.member.readAt(watch.overlap.anchor - 1)) === 'ok' ? 'below' : 'reached';
}

function timeoutError(anchor: Revision, waitedMs: number): EtcdOpsError {
  return new EtcdOpsError('ETCD_TIMEOUT', {
    message: `The watch on etcd from revision ${anchor} delivered no changes within ${waitedMs} ms`,
  });
}
