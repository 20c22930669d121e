import type { UndeleteProgress, UndeleteResult } from '@etcd-ops/actions/undelete';
import type { UndeleteDone, UndeleteLine } from '@etcd-ops/http-api';

/** Returns a callback that streams the progress of an undelete or a rollback to the browser. Only the write phase is reported. */
export function progressLines(send: (line: UndeleteLine) => void): (progress: UndeleteProgress) => void {
  return (progress) => {
    if (progress.phase === 'write') send({ state: 'writing', written: progress.keysDone, keys: progress.keysTotal });
  };
}

/**
 * Summarises the result of an undelete or a rollback for the last line of the streamed response.
 * @param missing The requested keys that were not restored.
 */
export function summarizeOutcome(result: Omit<UndeleteResult, 'returns'>, missing: readonly string[]): UndeleteDone {
  const { written = 0, changedMeanwhile = [], changedAgain = [], verified, vanished = [], refused, leftOut } = result;
  const busy = leftOut.filter(({ reason }) => reason === 'busy');
  return {
    state: 'done',
    written,
    changedMeanwhile: [...changedMeanwhile, ...[...busy, ...changedAgain].map(({ key }) => key)],
    ...(refused && { refused }),
    ...(verified === undefined ? {} : { verified, vanished, missing: missing.length }),
  };
}
