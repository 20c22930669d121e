import { answerWithin } from '@etcd-ops/core';

export interface AskInTurnOptions {
  /** How long to wait for one candidate, such as an etcd member, before the next candidate is asked as well. The first answer is used. */
  patienceMs: number;
  signal?: AbortSignal | undefined;
  /** Called for each failure. An error thrown here ends the whole request. */
  onFailure: (error: unknown) => void;
}

/**
 * Asks one candidate after another until one answers. The next candidate is asked when the previous one has failed or has not responded
 * within `patienceMs`. After an answer, open requests are cancelled and no further candidate is asked. Returns undefined if all candidates
 * have failed.
 */
export async function askInTurn<Asked, Answer>(
  candidates: readonly Asked[],
  ask: (one: Asked, signal: AbortSignal) => Promise<Answer>,
  { patienceMs, signal, onFailure }: AskInTurnOptions,
): Promise<{ answer: Answer } | undefined> {
  // `AbortSignal.any` is avoided, because it leaves weak references that only a full garbage collection frees. They would accumulate,
  // because a fleet calls this function a hundred times a second.
  const asking = new AbortController();
  const cancel = (): void => asking.abort(signal?.reason);
  if (signal?.aborted === true) cancel();
  signal?.addEventListener('abort', cancel, { once: true });
  // The requests that are still open, by their turn. Their promises never reject.
  const pending = new Map<
    number,
    Promise<{ turn: number; given: { answer: Answer } } | { turn: number; error: unknown }>
  >();
  const begin = (turn: number): void => {
    const outcome = ask(candidates[turn]!, asking.signal).then(
      (answer) => ({ turn, given: { answer } }),
      (error: unknown) => ({ turn, error }),
    );
    pending.set(turn, outcome);
  };
  try {
    for (let turn = 0; turn < candidates.length || pending.size > 0;) {
      if (turn < candidates.length) begin(turn++);
      const next = Promise.race(pending.values());
      // While candidates remain, wait only for `patienceMs`. `settled` is undefined if that time has passed.
      const settled = await (turn < candidates.length ? answerWithin(next, patienceMs) : next);
      if (settled === undefined) continue;
      pending.delete(settled.turn);
      if ('given' in settled) return settled.given;
      onFailure(settled.error);
    }
    return undefined;
  } finally {
    signal?.removeEventListener('abort', cancel);
    if (pending.size > 0) asking.abort();
  }
}
