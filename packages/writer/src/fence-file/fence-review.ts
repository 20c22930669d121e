import { hostname } from 'node:os';
import {
  closeTimeline,
  isLiveWriter,
  lazily,
  listWriters,
  openDispute,
  readClaimant,
  readWriters,
  withdrawDispute,
  type ObjectStore,
  type WriterEntry,
  type WriterRecord,
} from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { isEtcdReplaced, type StoredEnd } from '../evidence/stored-end.ts';
import { findFenceRule, type FenceEvidence, type FenceStep } from '../fence-rules.ts';
import { fenceStateOf, type FenceFiles, type Fencing, type WriterState } from './fence-files.ts';

interface Review {
  store: ObjectStore;
  cluster: string;
  files: FenceFiles;
  /** Undefined if the repository has no backups on its newest timeline. */
  end: StoredEnd | undefined;
  /** A wrong clock can only lift a fence too early, and the fence is then set again if the other writer is still running. */
  nowMs: number;
}

/** `readOther` returns the writer that renewed its lease last. */
type Reviewed = Review & { fencing: Fencing; readOther: () => Promise<WriterEntry | undefined> };

/** Reviews a fence file: collects the evidence, and applies at most one rule of `fence-rules.ts`. */
export async function reviewFence(fencing: Fencing, review: Review): Promise<void> {
  const { files, end } = review;
  const state = fenceStateOf(fencing);
  const reviewed = { ...review, fencing, readOther: lazily(() => readNewestWriter(review)) };
  const observe = state === 'disputing' ? observeDispute : observeFence;
  // The store is read only for the evidence that is needed, so that a failing request does not keep a fence that should end.
  const rule =
    findFenceRule('file', state, { isEtcdReplaced: isEtcdReplaced(fencing, end) }) ??
    findFenceRule('file', state, await observe(reviewed));
  if (rule === undefined) return;
  const { first, to, reason = fencing.reason } = rule;
  // The step runs before the file changes, so that the next review repeats it after a failure.
  const isReady = first === undefined || (await runStep(first, reviewed));
  if (!isReady || to === state) return;
  if (to === 'free') await files.release();
  else await files.fence({ ...fencing, reason, disputes: to === 'disputing' ? end!.timeline : undefined });
}

/**
 * Returns whether this host was the writer before the given one. The copied state directory of a clone says so too. But a clone either
 * has a different host name than that directory records, or finds its original writing under the same id and timeline.
 */
export function wasDisplaced(state: WriterState | undefined, { host, writer, timeline }: WriterRecord): boolean {
  if (state?.wrote?.host !== hostname()) return false;
  return host !== hostname() || writer !== state.writer || timeline > state.wrote.timeline;
}

async function readNewestWriter({ store, cluster }: Review): Promise<WriterEntry | undefined> {
  const listed = (await listWriters(store, cluster)).toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs);
  return (await readWriters(store, cluster, listed.slice(-1)))[0];
}

async function observeFence(reviewed: Reviewed): Promise<FenceEvidence> {
  const { store, cluster, files, end, nowMs, fencing } = reviewed;
  const other = await reviewed.readOther();
  const isRejected = async (timeline: number): Promise<boolean> =>
    (await readClaimant(store, cluster, timeline))?.isChosen === true;
  if (end?.rows === 'other') {
    const state = await files.readState();
    const isDisplaced = other !== undefined && wasDisplaced(state, other.record);
    const ownTimeline = state?.wrote?.timeline ?? Infinity;
    const hasLostEarlierDispute = isDisplaced && ownTimeline < end.timeline && (await isRejected(ownTimeline));
    return { rows: end.rows, isDisplaced, hasLostEarlierDispute };
  }
  return {
    rows: end?.rows,
    isTimelineRejected: end !== undefined && (await isRejected(end.timeline)),
    saved: {
      reason: fencing.reason,
      isProven: fencing.isProven === true,
      otherSilentMs: nowMs - (other?.modifiedAtMs ?? 0),
      isOtherOnLoopback: other?.record.endpoints.some(dialsOwnHost) === true,
    },
  };
}

async function observeDispute({ store, cluster, end, nowMs, fencing, readOther }: Reviewed): Promise<FenceEvidence> {
  if (end !== undefined && (end.rows === 'same' || end.timeline !== fencing.disputes)) return { dispute: 'obsolete' };
  // The user chooses the other host by removing this host's pin, and the dispute then has no claimant.
  const claimant = await readClaimant(store, cluster, fencing.disputes!);
  if (claimant === undefined) return { dispute: 'lost' };
  if (!claimant.isChosen) return { dispute: 'open' };
  const other = await readOther();
  return { dispute: 'won', isLeaseVacant: other === undefined || !isLiveWriter(other, nowMs) };
}

/** Returns false if the step is not possible, so that the state must stay. */
async function runStep(step: FenceStep, reviewed: Reviewed): Promise<boolean> {
  const { store, cluster, files, end, fencing } = reviewed;
  switch (step) {
    case 'open-dispute':
      return await joinDispute(reviewed);
    case 'withdraw-dispute':
      await withdrawDispute(store, cluster, fencing.disputes!);
      break;
    case 'forget-own-writes':
      await files.forgetOwnWrites();
      break;
    case 'prepare-to-resume':
      if (end?.rows === 'unknown') await closeTimeline(store, cluster, end);
      await files.updateState({ isOutdated: true });
  }
  return true;
}

/** Returns false if a third host already disputes the timeline, or if the repository has none of this host's backups left. */
async function joinDispute({ store, cluster, files, end, readOther }: Reviewed): Promise<boolean> {
  const wrote = (await files.readState())?.wrote;
  if (wrote === undefined) return false;
  const parties = { host: wrote.host, rival: (await readOther())!.record.host, timeline: end!.timeline };
  const claimant = await readClaimant(store, cluster, parties.timeline);
  return claimant === undefined ? await openDispute(store, cluster, parties, wrote) : claimant.host === wrote.host;
}
