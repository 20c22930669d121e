import { judgeNodes } from '@etcd-ops/health';
import { NodeWatch } from '@etcd-ops/bus';
import { eventually } from '@etcd-ops/test-kit';
import type { ChaosWorld } from '../world/chaos-world.ts';

const SETTLE_MS_MAX = 110_000;

/**
 * Waits until every NATS node is current. A node of 2.10.27 may never catch up. It must then be reported, and the
 * advised restart must cure it.
 */
export async function checkNodes({ auditBus: bus, clusters, natsServers }: ChaosWorld): Promise<void> {
  const watch = new NodeWatch();
  const areCurrent = async (): Promise<boolean> => {
    await watch.look({ bus, ops: bus }, clusters);
    return watch.degraded?.length === 0;
  };
  const reported = () => (watch.degraded ?? []).filter((one) => judgeNodes([one], { isAlert: true }).length > 0);
  await eventually(async () => (await areCurrent()) || reported().length > 0, { timeoutMs: SETTLE_MS_MAX });
  for (const { node } of reported()) {
    const server = natsServers[Number(node.slice(1)) - 1]!;
    await server.kill();
    await server.start();
  }
  await eventually(areCurrent, { timeoutMs: SETTLE_MS_MAX });
}
