import { access } from 'node:fs/promises';
import { join } from 'node:path';
import type { PrivateServer } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { Clock, Service } from '@etcd-ops/service-kit';

const POLL_PERIOD_MS = 5_000;

/**
 * Ends the services when the private NATS server or its data directory is gone. A server whose files were removed forgets the clusters a
 * few minutes later: the daemon would keep running and back up nothing.
 */
export function createPrivateServerGuard(options: {
  server: Pick<PrivateServer, 'exited'>;
  stateDir: string;
  clock: Clock;
  onLost: () => void;
}): Service {
  const { server, stateDir, clock, onLost } = options;
  return {
    name: 'private-server',
    health: () => ({ live: true, ready: true, detail: 'watches over the private NATS server' }),
    async run(signal) {
      let hasEnded = false;
      void server.exited.then(() => (hasEnded = true));
      for (;;) {
        await clock.sleep(POLL_PERIOD_MS, signal).catch(() => undefined);
        if (signal.aborted) return;
        if (hasEnded) {
          onLost();
          throw new EtcdOpsError('BUS_FAILED', {
            message: { en: 'The private nats-server of this daemon ended', zh: '此守护进程的私有 nats-server 已退出' },
            remedy: {
              en: `See ${join(stateDir, 'nats', 'nats.log')}.`,
              zh: `请查看 ${join(stateDir, 'nats', 'nats.log')}。`,
            },
          });
        }
        if (await isMissing(join(stateDir, 'nats.json'))) {
          onLost();
          throw new EtcdOpsError('DISK_FAILED', {
            message: {
              en: `The state directory ${stateDir} was removed while the daemon ran`,
              zh: `状态目录 ${stateDir} 在守护进程运行期间被删除`,
            },
            facts: { path: stateDir },
            remedy: {
              en: 'Stop the daemon before its state directory is removed.',
              zh: '删除状态目录之前，请先停止守护进程。',
            },
          });
        }
      }
    },
  };
}

async function isMissing(path: string): Promise<boolean> {
  try {
    await access(path);
    return false;
  } catch (error) {
    return error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ENOTDIR');
  }
}
