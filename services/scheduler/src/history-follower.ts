import {
  DONE_SUBJECTS,
  followStream,
  HISTORY_STREAM,
  taskResultSchema,
  type Bus,
  type TaskResult,
} from '@etcd-ops/bus';
import { tryParseJson } from '@etcd-ops/core';

export interface HistoryHooks {
  /** The history is read from its beginning again: discard what was derived from it. */
  onRestart: () => void;
  onResult: (result: TaskResult, isNewest: boolean) => void;
}

/**
 * Reports every finished task on record, then each new one, in order. Entries of other versions are skipped. Ends when the signal is
 * aborted; rejects when the history can no longer be followed.
 */
export async function followHistory(bus: Bus, hooks: HistoryHooks, signal: AbortSignal): Promise<void> {
  hooks.onRestart();
  for await (const message of followStream(bus, { stream: HISTORY_STREAM, filter: DONE_SUBJECTS, signal })) {
    const result = taskResultSchema.safeParse(tryParseJson(Buffer.from(message.data).toString('utf8')));
    if (result.success) hooks.onResult(result.data, message.pending === 0);
    if (signal.aborted) return;
  }
}
