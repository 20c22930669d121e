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
  /** Called when the history is read again from its beginning. The caller must discard everything that it derived from the history. */
  onRestart: () => void;
  onResult: (result: TaskResult, isNewest: boolean) => void;
}

/**
 * Reports every finished task in the task history, and then each new one, in order. Entries with another format version are skipped. It
 * returns when the signal is aborted, and rejects when the history can no longer be read.
 */
export async function followHistory(bus: Bus, hooks: HistoryHooks, signal: AbortSignal): Promise<void> {
  hooks.onRestart();
  for await (const message of followStream(bus, { stream: HISTORY_STREAM, filter: DONE_SUBJECTS, signal })) {
    const result = taskResultSchema.safeParse(tryParseJson(Buffer.from(message.data).toString('utf8')));
    if (result.success) hooks.onResult(result.data, message.pending === 0);
    if (signal.aborted) return;
  }
}
