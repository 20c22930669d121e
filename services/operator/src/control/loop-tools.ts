import type { Clock, KubernetesApi, Logger } from '@etcd-ops/service-kit';

/** What every loop of the operator needs. */
export interface LoopTools {
  api: KubernetesApi;
  logger: Logger;
  clock: Clock;
  signal: AbortSignal;
}
