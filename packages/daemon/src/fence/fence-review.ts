import { hostname } from 'node:os';
import { isLoopback } from '@etcd-ops/actions/health';
import {
  closeTimeline,
  isLiveWriter,
  listWriters,
  openDispute,
  readClaimant,
  readWriters,
  withdrawDispute,
  type ObjectStore,
  type WriterEntry,
  type WriterRecord,
} from '@etcd-ops/core';
import type { FenceFiles, Fencing, WriterState } from './fence-files.ts';
import { ORIGIN_BOOT_MS } from './possible-origin.ts';
import type { StoredEnd } from './stored-end.ts';

interface Review {
  store: ObjectStore;
  cluster: string;
  files: FenceFiles;
  end: StoredEnd | undefined;
  /** A wrong clock can only lift a fence early, and a rival that runs is then proven again. */
  nowMs: number;
}

/** An etcd on loopback was copied with its host, so a proven clone allows for a slow reboot of its origin. */
const SLOW_REBOOT_MS = 900_000;

/** Lifts a fence whose evidence no longer holds. A host that was displaced disputes the repository instead. */
export async function reviewFence(fencing: Fencing, review: Review): Promise<void> {
  const { store, cluster, files, end, nowMs } = review;
  const { disputes, ...undisputed } = fencing;
  // This host's etcd was restored or replaced.
  if (end !== undefined && end.clusterId !== (fencing.clusterId ?? end.clusterId)) return await files.release();
  if (end !== undefined && disputes !== undefined && (end.rows === 'same' || end.timeline !== disputes)) {
    await withdrawDispute(store, cluster, disputes);
    return await files.fence(undisputed);
  }
  const listed = (await listWriters(store, cluster)).toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs);
  const [rival] = await readWriters(store, cluster, listed.slice(-1));
  if (end?.rows === 'other' || disputes !== undefined) return await dispute(fencing, rival, review);
  if (end !== undefined && (await readClaimant(store, cluster, end.timeline))?.isChosen === true) return;
  const silenceMs = rival?.record.endpoints.some(isLoopback) === true ? SLOW_REBOOT_MS : ORIGIN_BOOT_MS;
  const hasLapsed =
    fencing.reason === 'cloned' ? nowMs - (rival?.modifiedAtMs ?? 0) >= silenceMs : end?.rows === 'same';
  if (hasLapsed || fencing.isProven !== true) await files.release();
}

/**
 * Returns whether this host was the writer before its rival. A clone has the same memory of that, but under another name, or else it finds
 * its origin going on with the same id and timeline.
 */
export function wasDisplaced(state: WriterState | undefined, { host, writer, timeline }: WriterRecord): boolean {
  if (state?.wrote?.host !== hostname()) return false;
  return host !== hostname() || writer !== state.writer || timeline > state.wrote.timeline;
}

/** Opens the dispute about a timeline that this host's etcd does not continue, and follows its outcome. */
async function dispute(fencing: Fencing, rival: WriterEntry | undefined, review: Review): Promise<void> {
  const { store, cluster, files, end, nowMs } = review;
  const timeline = fencing.disputes ?? end!.timeline;
  const [state, claimant] = [await files.readState(), await readClaimant(store, cluster, timeline)];
  if (fencing.disputes === undefined) {
    if (state?.wrote === undefined || rival === undefined || !wasDisplaced(state, rival.record)) return;
    const { wrote } = state;
    const hasLost =
      wrote.timeline < timeline && (await readClaimant(store, cluster, wrote.timeline))?.isChosen === true;
    if (hasLost) return await files.updateState({ wrote: undefined });
    const parties = { host: wrote.host, rival: rival.record.host, timeline };
    const isParty =
      claimant === undefined ? await openDispute(store, cluster, parties, wrote) : claimant.host === wrote.host;
    if (isParty) await files.fence({ ...fencing, disputes: timeline });
  } else if (claimant === undefined) {
    await files.updateState({ wrote: undefined });
    await files.fence({ ...fencing, reason: 'diverged', disputes: undefined });
  } else if (claimant.isChosen && (rival === undefined || !isLiveWriter(rival, nowMs))) {
    if (end?.rows === 'unknown') await closeTimeline(store, cluster, end);
    await files.updateState({ isOutdated: true });
    await files.release();
  }
}
