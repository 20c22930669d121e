import { join } from 'node:path';
import { readConnectionFile } from '@etcd-ops/bus';
import { EtcdOpsError, isForbidden } from '@etcd-ops/core';

/**
 * Returns the address and token of a running daemon's private NATS.
 * @throws EtcdOpsError BUS_UNREACHABLE when no daemon is using the state directory, or the directory belongs to another user.
 */
export async function localDaemon(stateDir: string): Promise<{ url: string; token: string }> {
  const connection = await readConnectionFile(stateDir);
  if (connection !== undefined) return { url: connection.url, token: connection.token };
  if (isForbidden(join(stateDir, 'nats.json'))) {
    throw new EtcdOpsError('BUS_UNREACHABLE', {
      message: {
        en: `The state directory ${stateDir} belongs to another user, so this command cannot connect to the daemon that uses the directory`,
        zh: `状态目录 ${stateDir} 属于另一个用户，因此本命令无法连接其守护进程`,
      },
      facts: { isForbidden: 'true' },
      remedy: {
        en: 'Run this command as the user who runs `etcd-ops snapshot`.',
        zh: '请以运行 `etcd-ops snapshot` 的用户执行。',
      },
    });
  }
  throw new EtcdOpsError('BUS_UNREACHABLE', {
    message: `No daemon runs on the state directory ${stateDir}`,
    cause: new Error("The daemon's private NATS server is not running in that directory."),
    facts: { path: stateDir },
    remedy: {
      en: 'Start `etcd-ops snapshot`, or name its state directory with --state-dir.',
      zh: '请启动 `etcd-ops snapshot`，或用 --state-dir 指定其状态目录。',
    },
  });
}
