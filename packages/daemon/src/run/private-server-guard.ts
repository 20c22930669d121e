import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { followDiskErrors, type PrivateServer } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { Clock, Service } from '@etcd-ops/service-kit';
import { hasSpaceForNats } from './private-store.ts';

const POLL_PERIOD_MS = 5_000;
/**
 * The server is considered to reject writes when `failedMax` of the last `kept` test writes have failed. One failure is not enough, because
 * it can happen on a busy host. The failures need not be consecutive, because a stuck nats-server 2.9 still responds occasionally.
 */
const PROBES = { kept: 8, failedMax: 3 };

/**
 * Stops the services when the private NATS server or its data directory is gone, or when the server rejects writes although its disk has
 * free space. If the files of the server are deleted, the server loses the cluster configurations a few minutes later. Without this guard,
 * the daemon would then keep running without backing up anything.
 */
export function createPrivateServerGuard(options: {
  server: Pick<PrivateServer, 'exited'>;
  stateDir: string;
  clock: Clock;
  takesWrites: () => Promise<boolean>;
  onLost: () => void;
}): Service {
  const { server, stateDir, clock, onLost } = options;
  const writes = new WriteCheck(stateDir, options.takesWrites);
  return {
    name: 'private-server',
    health: () => ({
      live: true,
      ready: !writes.isFailing,
      detail: writes.isFailing ? 'the private NATS server rejects writes' : 'monitoring the private NATS server',
    }),
    async run(signal) {
      let hasEnded = false;
      void server.exited.then(() => (hasEnded = true));
      for (;;) {
        await clock.sleep(POLL_PERIOD_MS, signal).catch(() => undefined);
        if (signal.aborted) return;
        if (hasEnded) {
          onLost();
          throw new EtcdOpsError('BUS_FAILED', {
            message: { en: 'The private nats-server of this daemon exited', zh: '此守护进程的私有 nats-server 已退出' },
            remedy: {
              en: `See ${join(stateDir, 'nats', 'nats.log')}.`,
              zh: `请查看 ${join(stateDir, 'nats', 'nats.log')}。`,
            },
          });
        }
        // The connection file of the server stands for the whole state directory.
        if (await isMissing(join(stateDir, 'nats.json'))) {
          onLost();
          throw new EtcdOpsError('DISK_FAILED', {
            message: {
              en: `The state directory ${stateDir} was removed while the daemon ran`,
              zh: `状态目录 ${stateDir} 在守护进程运行期间被删除`,
            },
            facts: { path: stateDir },
            remedy: {
              en: 'Stop the daemon before you remove its state directory.',
              zh: '删除状态目录之前，请先停止守护进程。',
            },
          });
        }
        if ((await writes.isStuck()) && !signal.aborted) {
          onLost();
          throw new EtcdOpsError('BUS_FAILED', {
            message: {
              en: 'The private nats-server of this daemon rejects writes',
              zh: '此守护进程的私有 nats-server 无法写入',
            },
            remedy: {
              en: `Check whether the disk of ${stateDir} was full.`,
              zh: `请检查 ${stateDir} 所在的磁盘是否曾经写满。`,
            },
          });
        }
      }
    },
  };
}

/** Detects a server that rejects writes although its disk has space again. Only some versions of nats-server recover by themselves. */
class WriteCheck {
  isFailing = false;
  readonly #stateDir: string;
  readonly #takesWrites: () => Promise<boolean>;
  readonly #hasDiskErrors: () => Promise<boolean>;
  #writeResults: boolean[] = [];
  #hasSpace = true;

  constructor(stateDir: string, takesWrites: () => Promise<boolean>) {
    this.#stateDir = stateDir;
    this.#takesWrites = takesWrites;
    this.#hasDiskErrors = followDiskErrors(join(stateDir, 'nats', 'nats.log'));
  }

  /** Makes one test write, updates `isFailing`, and returns whether the server needs a restart. */
  async isStuck(): Promise<boolean> {
    const isAccepted = await this.#takesWrites();
    this.#writeResults = [...this.#writeResults, isAccepted].slice(-PROBES.kept);
    const failed = this.#writeResults.filter((wasAccepted) => !wasAccepted).length;
    this.isFailing = (await this.#hasDiskErrors()) || (!isAccepted && failed >= PROBES.failedMax);
    const hadSpaceBefore = this.#hasSpace;
    // While the disk is full, a restart would not help. The disk must have had space at this check and at the one before it.
    this.#hasSpace = await hasSpaceForNats(this.#stateDir);
    return this.isFailing && hadSpaceBefore && this.#hasSpace;
  }
}

async function isMissing(path: string): Promise<boolean> {
  try {
    await access(path);
    return false;
  } catch (error) {
    return error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ENOTDIR');
  }
}
