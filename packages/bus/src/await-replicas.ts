import { EtcdOpsError } from '@etcd-ops/core';
import type { Bus } from './connection.ts';
import { retryRead } from './retry-read.ts';

/**
 * How long the new replicas of a NATS stream may take to catch up. A healthy NATS cluster needs only seconds, because the stream of
 * captured changes is nearly empty while uploads succeed.
 */
const CATCH_UP_MS = 120_000;

/**
 * Waits until a stream has a leader, and its replicas on the running nodes have caught up. NATS confirms a higher replica count before the
 * new replicas have any data. Until the new replicas have caught up, NATS drops requests, and a consumer on a new replica sees an empty
 * stream.
 * @throws EtcdOpsError BUS_FAILED, BUS_UNREACHABLE.
 */
export async function awaitReplicas(bus: Bus, name: string): Promise<void> {
  const { streams } = await bus.jsm();
  const requireCurrent = async (): Promise<void> => {
    const { config, cluster: { leader = '', replicas = [] } = {} } = await streams.info(name);
    const settled = replicas.filter(({ current, offline }) => current || offline);
    // The 1 is the leader, which `replicas` does not list.
    if (leader === '' || settled.length + 1 < config.num_replicas) throw notCurrent(name);
  };
  await retryRead(bus, `Reading the stream ${name}`, requireCurrent, CATCH_UP_MS);
}

function notCurrent(name: string): EtcdOpsError {
  return new EtcdOpsError('BUS_FAILED', {
    message: {
      en: `The new replicas of the NATS stream ${name} have not caught up`,
      zh: `NATS stream ${name} 的新副本尚未完成同步`,
    },
    remedy: {
      en: 'Wait until `nats stream report` shows the replicas as current, and then run this command again.',
      zh: '请等到 `nats stream report` 显示这些副本已同步，再重新执行本命令。',
    },
  });
}
