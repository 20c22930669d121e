import { hostname } from 'node:os';
import {
  isLiveWriter,
  lazily,
  listWriters,
  readDisplacedHost,
  readWriters,
  type ObjectStore,
  type WriterEntry,
  type WriterRecord,
} from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { isEtcdReplaced, type StoredEnd } from '../evidence/stored-end.ts';
import { findFenceRule, type FenceEvidence } from '../fence-rules.ts';
import { applyFenceRule } from './apply-fence-rule.ts';
import { fenceStateOf, type FenceFiles, type Fencing, type WriterState } from './fence-files.ts';

interface Review {
  store: ObjectStore;
  cluster: string;
  files: FenceFiles;
  /** How the last backed-up revision compares with the local etcd. Undefined if the cluster's newest timeline has no backups. */
  end: StoredEnd | undefined;
  /**
   * The current time. At worst, a wrong clock lets this host write to the repository too early. The host is then fenced again if the other
   * daemon is running.
   */
  nowMs: number;
}

/** `readOther` returns the other daemon's writer record in the store. If there are several, it returns the most recently renewed one. */
type FenceContext = Review & { fencing: Fencing; readOther: () => Promise<WriterEntry | undefined> };

/** Checks whether the fence file must be changed or removed. It collects the evidence, and applies at most one rule of `fence-rules.ts`. */
export async function reviewFence(fencing: Fencing, review: Review): Promise<void> {
  const state = fenceStateOf(fencing);
  const context = { ...review, fencing, readOther: lazily(() => readNewestWriter(review)) };
  const observe = state === 'disputing' ? observeDispute : observeFence;
  // Read from the store only the evidence that the rules need. Otherwise the failure of an unnecessary request could keep this host
  // blocked.
  const rule =
    findFenceRule('file', state, { isEtcdReplaced: isEtcdReplaced(fencing, review.end) }) ??
    findFenceRule('file', state, await observe(context));
  if (rule !== undefined) await applyFenceRule(rule, { ...context, state, content: fencing });
}

/**
 * Returns whether this host was the active host until the daemon with the given writer record took over. The answer comes from the state
 * directory, but a clone has a copy of that directory, and would get the same answer. The result is therefore false if this host looks like
 * a clone: its name differs from the name in the state directory, or the other daemon uses the same id and timeline.
 */
export function wasDisplaced(state: WriterState | undefined, { host, writer, timeline }: WriterRecord): boolean {
  if (state?.wrote?.host !== hostname()) return false;
  return host !== hostname() || writer !== state.writer || timeline > state.wrote.timeline;
}

async function readNewestWriter({ store, cluster }: Review): Promise<WriterEntry | undefined> {
  const listed = (await listWriters(store, cluster)).toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs);
  return (await readWriters(store, cluster, listed.slice(-1)))[0];
}

/** Collects the evidence for a host that is fenced and has no dispute. */
async function observeFence(context: FenceContext): Promise<FenceEvidence> {
  const { store, cluster, files, end, nowMs, fencing } = context;
  const other = await context.readOther();
  // `isChosen` means that the user has chosen the history of the host that this timeline had displaced.
  const isRejected = async (timeline: number): Promise<boolean> =>
    (await readDisplacedHost(store, cluster, timeline))?.isChosen === true;
  // If the local etcd differs from the backups, the only question is whether a dispute opens. Otherwise the fence may expire.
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
      otherSilentMs: nowMs - (other?.modifiedAtMs ?? 0),
      isOtherOnLoopback: other?.record.endpoints.some(dialsOwnHost) === true,
    },
  };
}

/** Collects the evidence for a host in a dispute. */
async function observeDispute({
  store,
  cluster,
  end,
  nowMs,
  fencing,
  readOther,
}: FenceContext): Promise<FenceEvidence> {
  if (end !== undefined && (end.rows === 'same' || end.timeline !== fencing.disputes)) return { dispute: 'obsolete' };
  // In a dispute, this host marks its backups with a pin. The user chooses the other host's history by removing that pin, and `displaced`
  // is then undefined.
  const displaced = await readDisplacedHost(store, cluster, fencing.disputes!);
  if (displaced === undefined) return { dispute: 'lost' };
  if (!displaced.isChosen) return { dispute: 'open' };
  const other = await readOther();
  return { dispute: 'won', isLeaseVacant: other === undefined || !isLiveWriter(other, nowMs) };
}
