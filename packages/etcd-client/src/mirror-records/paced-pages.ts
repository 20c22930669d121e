import type { Clock } from '@etcd-ops/core';

/** Share of the time in which an etcd reads for a copy or a command: an operator waits for these. */
export const FOREGROUND_SHARE = 0.5;
/** The share for a mirror's scheduled comparison, which runs in the background. */
export const BACKGROUND_SHARE = 0.1;
/** Timers are not more exact, so shorter pauses are added up. */
const PAUSE_MS_MIN = 1;

export interface Pace {
  /** Maximum share of the time in which a request is in flight. */
  share: number;
  clock: Pick<Clock, 'sleep'>;
  signal: AbortSignal;
}

/** Passes on the pages of a running cluster, with pauses that leave it to its other clients. The caller's own work counts as a pause. */
export async function* paced<Page>(
  pages: AsyncIterable<Page>,
  { share, clock, signal }: Pace,
): AsyncGenerator<Page, void, undefined> {
  let owedMs = 0;
  let askedMs = performance.now();
  for await (const page of pages) {
    const answeredMs = performance.now();
    yield page;
    owedMs = Math.max(0, owedMs + (answeredMs - askedMs) * (1 / share - 1) - (performance.now() - answeredMs));
    if (owedMs >= PAUSE_MS_MIN) {
      await clock.sleep(owedMs, signal);
      owedMs = 0;
    }
    askedMs = performance.now();
  }
}
