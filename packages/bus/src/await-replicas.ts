import { EtcdOpsError } from '@etcd-ops/core';
import type { Bus } from './connection.ts';
import { retryRead } from './retry-read.ts';

/** An event stream is nearly empty while its store works, so a healthy cluster needs seconds. */
const CATCH_UP_MS = 120_000;

/**
 * Waits until a stream has a leader, and its replicas on the running nodes have caught up. NATS acknowledges a higher replica count before
 * then. In between it drops requests, and a consumer on a new replica finds the stream empty.
 * @throws EtcdOpsError BUS_FAILED, BUS_UNREACHABLE.
 */
export async function awaitReplicas(bus: Bus, name: string): Promise<void> {
  const { streams } = await bus.jsm();
  const requireCurrent = async (): Promise<void> => {
    const { config, cluster: { leader = '', replicas = [] } = {} } = await streams.info(name);
    const settled = replicas.filter(({ current, offline }) => current || offline);
    if (leader === '' || settled.length + 1 < config.num_replicas) throw notCurrent(name);
  };
  await retryRead(bus, `Reading the stream ${name}`, requireCurrent, CATCH_UP_MS);
}

function notCurrent(name: string): EtcdOpsError {
  return new EtcdOpsError('BUS_FAILED', {
    message: { en: `The new copies of the stream ${name} have not caught up`, zh: `stream ${name} 的新副本尚未追上` },
    remedy: {
      en: 'Wait until `nats stream report` shows them as current, and repeat this command.',
      zh: '请等到 `nats stream report` 显示它们已同步，再重新执行本命令。',
    },
  });
}
