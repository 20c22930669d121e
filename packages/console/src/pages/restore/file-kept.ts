/**
 * How long the download link of a snapshot file is shown. The server deletes the file an hour after it was last requested, and the link is
 * removed one minute before that.
 */
const KEPT_MS = 59 * 60_000;

/** Returns whether a file that was ready at `readyMs` can still be downloaded. */
export function isFileKept(readyMs: number, nowMs: number): boolean {
  return nowMs - readyMs < KEPT_MS;
}
