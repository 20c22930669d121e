import { runService } from '@etcd-ops/daemon';
import type { PROCESSES } from '@etcd-ops/values';

/** Runs what `etcd-ops service` names, and loads nothing else. Never returns. */
export async function runProcess(name: (typeof PROCESSES)[number]): Promise<never> {
  if (name !== 'gateway') return await runService(name);
  const { runGateway } = await import('./gateway-service.ts');
  return await runGateway();
}
