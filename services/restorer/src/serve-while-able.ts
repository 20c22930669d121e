import { repeatEvery } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';

const STEP_MS = 1_000;

/**
 * Serves requests, but unsubscribes while this instance is missing a file that another instance has. NATS delivers each request to a random
 * subscriber. Unlike a task, a request cannot be passed on to another instance.
 */
export async function serveWhileAble(
  { peers, clock }: { peers?: { standsBack: boolean } | undefined; clock: Clock },
  serve: () => Promise<AsyncDisposable>,
): Promise<AsyncDisposable> {
  let served: AsyncDisposable | undefined = await serve();
  if (peers === undefined) return served;
  const stop = new AbortController();
  const stopServing = async (): Promise<void> => {
    await using _left = served;
    served = undefined;
  };
  const follow = async (): Promise<void> => {
    // `standsBack` is true while this instance is missing a file that another instance has.
    if (peers.standsBack) await stopServing();
    else served ??= await serve();
  };
  // Errors from NATS are ignored, because the next iteration tries again.
  const following = repeatEvery(() => follow().catch(() => undefined), {
    everyMs: STEP_MS,
    signal: stop.signal,
    clock,
  });
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await following;
      await stopServing();
    },
  };
}
