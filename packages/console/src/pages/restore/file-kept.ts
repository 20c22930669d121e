/**
 * How long the download link is shown. The server keeps a snapshot file for an hour after its last response about it, and this is a minute
 * less.
 */
const KEPT_MS = 59 * 60_000;

/** Returns whether a file that was ready at `readyMs` can still be downloaded. */
export function isFileKept(readyMs: number, nowMs: number): boolean {
  return nowMs - readyMs < KEPT_MS;
}
