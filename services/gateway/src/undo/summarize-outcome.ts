import type { UndeleteProgress, UndeleteResult } from '@etcd-ops/actions/undelete';
import type { UndeleteDone, UndeleteLine } from '@etcd-ops/http-api';

/** The HTTP API has lines only for the progress of writing. */
export function progressLines(send: (line: UndeleteLine) => void): (progress: UndeleteProgress) => void {
  return (progress) => {
    if (progress.phase === 'write') send({ state: 'writing', written: progress.keysDone, keys: progress.keysTotal });
  };
}

/**
 * Returns the last line of the answer to a write.
 * @param missing The keys that were asked for and are not as they were.
 */
export function summarizeOutcome(result: Omit<UndeleteResult, 'returns'>, missing: readonly string[]): UndeleteDone {
  const { written = 0, changedMeanwhile = [], changedAgain = [], verified, vanished = [], refused, leftOut } = result;
  const busy = leftOut.filter(({ reason }) => reason === 'busy');
  return {
    state: 'done',
    written,
    changedMeanwhile: [...changedMeanwhile, ...[...busy, ...changedAgain].map(({ key }) => key)],
    ...(refused && { refused }),
    // Restorers of 0.2 do not read the keys back.
    ...(verified === undefined ? {} : { verified, vanished, missing: missing.length }),
  };
}
