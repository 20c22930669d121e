import { API_ERROR, isApiError, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { consoleActionSchema, type ConsoleAction } from './messages/console-action.ts';
import { AUDIT_STREAM } from './names.ts';

type StoredAction = ConsoleAction & { sequence: number };

/** Reads a page of the console's audit log, newest first. Pass the returned `next` as `before` to read the following page. */
export async function readActions(
  bus: Bus,
  { before = Infinity, limit }: { before?: number | undefined; limit: number },
): Promise<{ actions: StoredAction[]; next?: number }> {
  try {
    const { streams } = await bus.jsm();
    const { state } = await streams.info(AUDIT_STREAM);
    const last = Math.min(state.last_seq, before - 1);
    const first = Math.max(state.first_seq, last - limit + 1, 1);
    const read = async (sequence: number): Promise<StoredAction[]> => {
      try {
        const { data } = consoleActionSchema.safeParse(
          (await streams.getMessage(AUDIT_STREAM, { seq: sequence })).json(),
        );
        return data === undefined ? [] : [{ ...data, sequence }];
      } catch (error) {
        // The message has just expired, or is not an audit entry.
        if (isApiError(error, API_ERROR.messageNotFound) || error instanceof SyntaxError) return [];
        throw error;
      }
    };
    const entries = await Promise.all(
      Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => read(last - index)),
    );
    return { actions: entries.flat(), ...(first > Math.max(1, state.first_seq) ? { next: first } : {}) };
  } catch (error) {
    throw toBusError(error, `Reading ${AUDIT_STREAM}`);
  }
}
