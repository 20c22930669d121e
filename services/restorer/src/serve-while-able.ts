import { repeatEvery } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';

const STEP_MS = 1_000;

/**
 * Serves requests, except while this restorer lacks a file that another has. NATS gives each request to a random subscriber, and unlike a
 * task, it cannot be handed back.
 */
export async function serveWhileAble(
  { peers, clock }: { peers?: { standsBack: boolean } | undefined; clock: Clock },
  serve: () => Promise<AsyncDisposable>,
): Promise<AsyncDisposable> {
  let served: AsyncDisposable | undefined = await serve();
  if (peers === undefined) return served;
  const stop = new AbortController();
  const leave = async (): Promise<void> => {
    await using _left = served;
    served = undefined;
  };
  const follow = async (): Promise<void> => {
    if (peers.standsBack) await leave();
    else served ??= await serve();
  };
  // After a failure of NATS, the next step tries again.
  const following = repeatEvery(() => follow().catch(() => undefined), {
    everyMs: STEP_MS,
    signal: stop.signal,
    clock,
  });
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await following;
      await leave();
    },
  };
}
