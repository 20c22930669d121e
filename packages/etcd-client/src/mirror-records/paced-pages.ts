import type { Clock } from '@etcd-ops/core';

/** The fraction of the time that etcd may spend on a mirror's reads while an operator is waiting for a copy or a command. */
export const FOREGROUND_SHARE = 0.5;
/** The share of the time that etcd may spend on the reads of a mirror's scheduled comparison, which runs in the background. */
export const BACKGROUND_SHARE = 0.1;
/** The shortest pause. Timers are not more precise than this, so shorter pauses are accumulated. */
const PAUSE_MS_MIN = 1;

export interface Pace {
  /** Maximum share of the time in which a request is in flight. */
  share: number;
  clock: Pick<Clock, 'sleep'>;
  signal: AbortSignal;
}

/**
 * Throttles a paginated read of a live cluster, to protect its other clients. With a `share` of 0.1, a page that took 10 ms is followed by
 * a pause of 90 ms. The time that the caller spends on the page counts towards the pause.
 */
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
