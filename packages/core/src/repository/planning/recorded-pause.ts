/**
 * Decides from the records of pauses whether the state at a time is known. A change is timestamped when it is received, so the changes of
 * a pause all get the time of its catch-up. The first revision after the selected one therefore decides. If it was captured without delay,
 * it was written after the requested time, however long the cluster had been quiet.
 */
import { PAUSE_MS_MIN, type CapturedTime } from '../../formats/delta/pause-records.ts';
import { isOfCluster } from '../full-of-cluster.ts';
import { reachedMsOf } from '../full-times.ts';
import type { FullEntry, TimelineInventory } from '../inventory.ts';

interface Stamp {
  revision: number;
  timeMs: number;
}

export type RecordedState =
  | { kind: 'known' }
  /** The time lies between one-off backups. `end` is the later one. */
  | { kind: 'between'; end: Stamp }
  /** The time lies in a pause with writes. `end` is the end of the catch-up. */
  | { kind: 'pause'; fromMs: number; end: Stamp };

interface Request {
  timeMs: number;
  /** The last restorable revision that had certainly been written by `timeMs`. */
  found: Stamp;
}

/**
 * Returns what the backups record about the state at a time, or undefined if they have no records of pauses for it.
 * @param seen The timestamps of consecutive deltas around that time.
 */
export function recordedState(
  timeline: TimelineInventory,
  seen: readonly CapturedTime[],
  request: Request,
): RecordedState | undefined {
  const { timeMs, found } = request;
  const earlier = seen.filter(({ revision }) => revision <= found.revision);
  const next = hasDelta(timeline, found.revision + 1)
    ? nextInDeltas(seen.slice(earlier.length))
    : nextInFull(timeline, request);
  if (next === undefined) return undefined;
  const { isOneOff, pausedMs, end } = next;
  // A one-off backup may also end the pause of a daemon.
  if (isOneOff && earlier.at(-1)?.capturedBy !== 'daemon') return { kind: 'between', end };
  if (pausedMs === undefined) return { kind: 'known' };
  // A full snapshot shows which revision etcd had at its time, even if it was taken during the pause.
  const fullMs = fullsUpTo(timeline, request).reduce((latest, full) => Math.max(latest, reachedMsOf(full)), 0);
  const fromMs = Math.max(pausedMs || lastCurrentMs(earlier), fullMs) || found.timeMs;
  return timeMs - fromMs > PAUSE_MS_MIN ? { kind: 'pause', fromMs, end } : { kind: 'known' };
}

/** Returns the timestamps of the catch-up with which `later` begins. A pause that began before the previous one ended belongs to it. */
export function catchUpOf(later: readonly CapturedTime[]): CapturedTime[] {
  const end = later.findIndex(
    ({ pausedMs }, index) => pausedMs === undefined || pausedMs >= (later[index - 1]?.observedMs ?? Infinity),
  );
  return later.slice(0, end === -1 ? undefined : end);
}

/** How the revisions after the selected one got into the backups. */
interface Next {
  isOneOff: boolean;
  pausedMs: number | undefined;
  end: Stamp;
}

function nextInDeltas(later: readonly CapturedTime[]): Next | undefined {
  const [first] = later;
  if (first?.capturedBy === undefined) return undefined;
  const { revision, observedMs } = catchUpOf(later).at(-1) ?? first;
  return { isOneOff: first.capturedBy === 'one-off', pausedMs: first.pausedMs, end: { revision, timeMs: observedMs } };
}

/** Revisions that no delta has are described by the manifest of the next full snapshot. */
function nextInFull(timeline: TimelineInventory, request: Request): Next | undefined {
  const { revision } = request.found;
  const full = timeline.fulls.find((one) => one.revision > revision);
  if (full === undefined) return undefined;
  const { pause, oneOff } = full.manifest;
  const end = { revision: full.revision, timeMs: reachedMsOf(full) };
  const isOneOff = oneOff === true && fullsUpTo(timeline, request).at(-1)?.manifest.oneOff === true;
  // Retention may have deleted the backups between the selected revision and the start of the pause.
  if (pause === undefined || pause.after > revision) return isOneOff ? { isOneOff, pausedMs: 0, end } : undefined;
  return { isOneOff, pausedMs: pause.from === undefined ? 0 : Date.parse(pause.from), end };
}

/** Returns the last time at which these timestamps show that the capture was current, or 0. Those of a catch-up do not show that. */
function lastCurrentMs(earlier: readonly CapturedTime[]): number {
  const last = earlier.findLast(({ pausedMs }) => pausedMs !== 0);
  return last?.pausedMs ?? last?.observedMs ?? 0;
}

function fullsUpTo({ fulls }: TimelineInventory, { timeMs, found }: Request): FullEntry[] {
  return fulls.filter(
    (full) =>
      full.revision <= found.revision && reachedMsOf(full) <= timeMs && isOfCluster(full) && !full.manifest.stale,
  );
}

export function hasDelta({ deltas }: TimelineInventory, revision: number): boolean {
  return deltas.some(({ first, last }) => first <= revision && revision <= last);
}
