import { hostname } from 'node:os';
import { isLoopback } from '@etcd-ops/health/members';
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
import { isEtcdReplaced, type StoredEnd } from '../evidence/stored-end.ts';
import type { FenceFiles, Fencing, WriterState } from './fence-files.ts';
import { ORIGINAL_BOOT_MS } from '../evidence/possible-original.ts';

interface Review {
  store: ObjectStore;
  cluster: string;
  files: FenceFiles;
  end: StoredEnd | undefined;
  /** A wrong clock can only lift a fence early, and a rival that runs is then proven again. */
  nowMs: number;
}

/** An etcd on loopback was copied with its host, so a proven clone allows for a slow reboot of its original. */
const SLOW_REBOOT_MS = 900_000;

/**
 * - `free`: the host has no fence, and may write.
 * - `fenced`: it writes no backups. The daemon that writes instead is its rival.
 * - `disputing`: its rival has displaced it. It backs up to a folder of its own until a person chooses one of them.
 */
type FenceState = 'free' | 'fenced' | 'disputing';

type Situation = Review & { fencing: Fencing; readRival: () => Promise<WriterEntry | undefined> };

interface Transition {
  from: FenceState;
  when: (situation: Situation) => boolean | Promise<boolean>;
  /** It runs before the state changes, so the next review repeats it after a failure. `false` keeps the state. */
  first?: (situation: Situation) => Promise<boolean | void>;
  to: FenceState;
  reason?: Fencing['reason'];
}

/**
 * A review takes the first row that applies. Without one, the state stays.
 *
 * These transitions happen outside of a review, because a single reading cannot decide them:
 *
 * | from     | when                                                          | to       | made by         |
 * |----------|---------------------------------------------------------------|----------|-----------------|
 * | `free`   | another process renews this daemon's writer record            | `fenced` | `WriterFence`   |
 * | `free`   | a person has chosen the host that disputes this one's history | `fenced` | `WriterFence`   |
 * | `free`   | a standby finds that the writer backs up another history      | `fenced` | `TakeoverCheck` |
 * | `fenced` | a standby finds that the writer backs up this very etcd       | `free`   | `TakeoverCheck` |
 * | any      | the file of the fence is removed                              | `free`   | a person        |
 */
const TRANSITIONS: readonly Transition[] = [
  { from: 'fenced', when: hasOtherEtcd, to: 'free' },
  { from: 'fenced', when: hasEvidenceLapsed, to: 'free' },
  { from: 'fenced', when: hasLostEarlierDispute, first: forgetOwnWrites, to: 'fenced' },
  { from: 'fenced', when: isDisplaced, first: joinDispute, to: 'disputing' },
  { from: 'disputing', when: hasOtherEtcd, to: 'free' },
  { from: 'disputing', when: isDisputeObsolete, first: withdraw, to: 'fenced' },
  { from: 'disputing', when: isRivalChosen, first: forgetOwnWrites, to: 'fenced', reason: 'diverged' },
  { from: 'disputing', when: isChosenAndAlone, first: prepareToResume, to: 'free' },
];

/** Moves a host that has a fence by at most one of the `TRANSITIONS`. */
export async function reviewFence(fencing: Fencing, review: Review): Promise<void> {
  const { files, end } = review;
  const state = fencing.disputes === undefined ? 'fenced' : 'disputing';
  const situation = { ...review, fencing, readRival: lazily(() => readNewestWriter(review)) };
  for (const { from, when, first, to, reason = fencing.reason } of TRANSITIONS) {
    if (from !== state || !(await when(situation))) continue;
    if ((await first?.(situation)) === false || to === state) return;
    if (to === 'free') return await files.release();
    return await files.fence({ ...fencing, reason, disputes: to === 'disputing' ? end!.timeline : undefined });
  }
}

/**
 * Returns whether this host was the writer before its rival. A clone's copied state directory says so, too. But the
 * clone either has another host name than that state, or finds its original writing with the same id and timeline.
 */
export function wasDisplaced(state: WriterState | undefined, { host, writer, timeline }: WriterRecord): boolean {
  if (state?.wrote?.host !== hostname()) return false;
  return host !== hostname() || writer !== state.writer || timeline > state.wrote.timeline;
}

async function readNewestWriter({ store, cluster }: Review): Promise<WriterEntry | undefined> {
  const listed = (await listWriters(store, cluster)).toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs);
  return (await readWriters(store, cluster, listed.slice(-1)))[0];
}

function hasOtherEtcd({ end, fencing }: Situation): boolean {
  return isEtcdReplaced(fencing, end);
}

/**
 * No fence lapses while this etcd contradicts the backups, or after a person has chosen against their timeline.
 * Otherwise an unproven fence lapses at once, `diverged` when the rows agree, and `cloned` when the rival is silent.
 */
async function hasEvidenceLapsed({ store, cluster, end, fencing, nowMs, readRival }: Situation): Promise<boolean> {
  if (end?.rows === 'other') return false;
  const rival = await readRival();
  if (end !== undefined && (await readClaimant(store, cluster, end.timeline))?.isChosen === true) return false;
  if (fencing.isProven !== true) return true;
  if (fencing.reason === 'diverged') return end?.rows === 'same';
  const silenceMs = rival?.record.endpoints.some(isLoopback) === true ? SLOW_REBOOT_MS : ORIGINAL_BOOT_MS;
  return nowMs - (rival?.modifiedAtMs ?? 0) >= silenceMs;
}

async function isDisplaced({ end, files, readRival }: Situation): Promise<boolean> {
  const rival = await readRival();
  return end?.rows === 'other' && rival !== undefined && wasDisplaced(await files.readState(), rival.record);
}

/** The loser of a dispute looks displaced too, and must not open the next one. */
async function hasLostEarlierDispute(situation: Situation): Promise<boolean> {
  const { store, cluster, files, end } = situation;
  const wrote = (await files.readState())?.wrote;
  if (wrote === undefined || !(await isDisplaced(situation)) || wrote.timeline >= end!.timeline) return false;
  return (await readClaimant(store, cluster, wrote.timeline))?.isChosen === true;
}

function isDisputeObsolete({ end, fencing }: Situation): boolean {
  return end !== undefined && (end.rows === 'same' || end.timeline !== fencing.disputes);
}

/** A person chooses the rival by removing this host's pin, so the dispute then has no claimant. */
async function isRivalChosen({ store, cluster, fencing }: Situation): Promise<boolean> {
  return (await readClaimant(store, cluster, fencing.disputes!)) === undefined;
}

async function isChosenAndAlone({ store, cluster, fencing, nowMs, readRival }: Situation): Promise<boolean> {
  const rival = await readRival();
  if (rival !== undefined && isLiveWriter(rival, nowMs)) return false;
  return (await readClaimant(store, cluster, fencing.disputes!))?.isChosen === true;
}

/** Returns false if a third host disputes the timeline, or if the repository has nothing left of this one. */
async function joinDispute({ store, cluster, files, end, readRival }: Situation): Promise<boolean> {
  const wrote = (await files.readState())?.wrote;
  if (wrote === undefined) return false;
  const parties = { host: wrote.host, rival: (await readRival())!.record.host, timeline: end!.timeline };
  const claimant = await readClaimant(store, cluster, parties.timeline);
  return claimant === undefined ? await openDispute(store, cluster, parties, wrote) : claimant.host === wrote.host;
}

async function forgetOwnWrites({ files }: Situation): Promise<void> {
  await files.updateState({ wrote: undefined });
}

async function withdraw({ store, cluster, fencing }: Situation): Promise<void> {
  await withdrawDispute(store, cluster, fencing.disputes!);
}

async function prepareToResume({ store, cluster, files, end }: Situation): Promise<void> {
  if (end?.rows === 'unknown') await closeTimeline(store, cluster, end);
  await files.updateState({ isOutdated: true });
}
