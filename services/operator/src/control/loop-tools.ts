import type { KubernetesApi } from '@etcd-ops/kubernetes/api';
import type { Clock, Logger } from '@etcd-ops/service-kit';

/** What every loop of the operator needs. */
export interface LoopTools {
  api: KubernetesApi;
  logger: Logger;
  clock: Clock;
  signal: AbortSignal;
}
