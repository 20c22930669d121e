import type { Clock, KubernetesApi, Logger } from '@etcd-ops/service-kit';

/** What every loop of the operator needs. */
export interface LoopTools {
  api: KubernetesApi;
  logger: Logger;
  clock: Clock;
  signal: AbortSignal;
}

/** Ends early, and without an error, when the signal is aborted. */
export async function pause(ms: number, { clock, signal }: Pick<LoopTools, 'clock' | 'signal'>): Promise<void> {
  await clock.sleep(ms, signal).catch(() => undefined);
}
