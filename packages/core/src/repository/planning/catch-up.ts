/**
 * Recognises a pause of the capture from timestamps alone, in backups without records of pauses: imports, and those up to version 0.11. A
 * change is timestamped when it is received, so the catch-up after a pause gives many old revisions a late timestamp.
 *
 * A burst of writes after a quiet period looks like a catch-up. A single write in a pause looks like a write in a quiet cluster.
 * A requested time at which the daemon was already catching up may not be recognised as part of a pause either.
 * On a busy cluster, the revisions that are reported as a catch-up may include some that were written after it.
 *
 * A time in a pause selects the state from before the pause, because that state cannot contain an accident from the pause.
 */

/** A state is not reported as outdated if its timestamp is at most this long before the requested time. */
const PAUSE_MS = 30_000;
/**
 * How long a catch-up is assumed to last at least, counted from its first timestamp. Revisions that arrive during this time may have been
 * written before the watch started.
 */
export const CATCH_UP_MS = 30_000;
/**
 * Timestamps that are closer than this count as one. The first revision after a stalled connection is published on its own, and so is each
 * revision that fills a frame.
 */
const TOGETHER_MS = 1_000;

interface Stamp {
  revision: number;
  timeMs: number;
}

export interface CatchUpSearch {
  /** The last timestamp of the catch-up. It is absent if the requested time does not seem to lie in a pause. */
  end?: Stamp;
  /** The last revision whose timestamp was examined. More precise timestamps up to this revision can change the result. */
  examinedTo: number;
}

/**
 * Checks whether `timeMs` lies in a pause of the capture, and finds the end of the catch-up that follows the pause.
 * @param stamps All timestamps of the timeline, in order.
 * @param request `previous` is the last timestamp at or before `timeMs`. `full` is the first full snapshot that was taken after `timeMs`.
 * All later revisions were written after that snapshot, so the search ends there.
 */
export function findCatchUp(
  stamps: readonly Stamp[],
  { timeMs, previous, full }: { timeMs: number; previous: Stamp; full: Stamp | undefined },
): CatchUpSearch {
  const later = stamps.filter((stamp) => stamp.timeMs > timeMs && stamp.revision <= (full?.revision ?? Infinity));
  const [first, second] = later;
  // There is no pause if nothing follows, or if the previous timestamp is recent.
  if (first === undefined || timeMs - previous.timeMs <= PAUSE_MS) return { examinedTo: previous.revision };
  // A catch-up begins with several revisions at one time. A single revision is just a write in a quiet cluster.
  const isTimestampShared =
    first.revision - previous.revision > 1 || (second?.timeMs ?? Infinity) - first.timeMs < TOGETHER_MS;
  if (!isTimestampShared) return { examinedTo: (second ?? first).revision };
  const pauseMs = first.timeMs - previous.timeMs;
  // `end` is the last timestamp that belongs to the catch-up, and `last` is the last one that was examined.
  let [end, last] = [first, first];
  for (const stamp of later.slice(1)) {
    const [elapsedMs, stepMs] = [stamp.timeMs - first.timeMs, stamp.timeMs - last.timeMs];
    const isBatch = stamp.revision - last.revision > 1;
    // A slow catch-up goes on for as long as batches keep arriving. Heavy load looks the same, so the length of the pause is the limit.
    const isSlowCatchUp = isBatch && stepMs <= CATCH_UP_MS && elapsedMs <= pauseMs;
    // The revisions that the watch never delivered are read from the full snapshot, and get its time.
    const continues = last === end && (isSlowCatchUp || stamp.timeMs === full?.timeMs);
    if (elapsedMs > CATCH_UP_MS && !continues) return { end, examinedTo: stamp.revision };
    // Only revisions that arrived together extend the catch-up.
    if (isBatch || stepMs < TOGETHER_MS) end = stamp;
    last = stamp;
  }
  return { end, examinedTo: last.revision };
}
