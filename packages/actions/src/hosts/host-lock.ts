import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { EtcdOpsError } from '@etcd-ops/core';
import { endScript, firstOutput, startScript, type HostShell } from './host-shell.ts';

export interface HostLock extends Disposable {
  holder: string;
}

const HEARTBEAT_MS = 10_000;
const RUN_LOCK = '"$root/run/etcd-ops-recover.lock"';
const AWAIT_STEP = 'exec 8>>"$root/run/etcd-ops-step.lock"; flock -w 300 8';

/**
 * This script takes the host's recovery lock, and holds it while heartbeats arrive. The lock is released when the connection closes, or 90
 * s after the last heartbeat. If an earlier command was killed and one of its steps is still running on the host, the script waits for that
 * step.
 */
const ACQUIRE_LOCK = `for program in flock timeout bash cksum; do command -v $program >/dev/null || { echo "$program is missing" >&2; exit 1; }; done
umask 077; mkdir -p "$root/run"; exec 9>>${RUN_LOCK}
flock -w 2 9 || { echo "held $(cat ${RUN_LOCK})"; exit; }
printf %s "$holder" >${RUN_LOCK}
(${AWAIT_STEP})
echo locked
exec bash --norc -c 'while read -r -t 90; do :; done'`;

/**
 * This script runs before each step that changes a host. It fails if the command no longer holds the host's lock. The lock is lost if the
 * host reboots, or if another command takes it.
 */
export const WHILE_LOCKED = `${AWAIT_STEP}
[ "$(cat ${RUN_LOCK} 2>/dev/null)" = "$holder" ] || { echo 'the host has restarted, or another recovery has taken its lock' >&2; exit 1; }
`;

/**
 * Locks a host against other recoveries until the result is disposed of.
 * @throws EtcdOpsError RECOVERY_RUNNING, HOST_UNREACHABLE, HOST_FAILED.
 */
export async function lockHost(shell: HostShell): Promise<HostLock> {
  const holder = `${hostname()}, pid ${process.pid} #${randomBytes(8).toString('hex')}`;
  const session = startScript(shell, ACQUIRE_LOCK, { holder });
  const answer = await firstOutput(session);
  if (answer !== 'locked\n') {
    endScript(session);
    const other = /^held (.*) #/.exec(answer)?.[1] ?? '?';
    throw new EtcdOpsError('RECOVERY_RUNNING', {
      message: {
        en: `Another recovery is running on ${shell.label} (${other})`,
        zh: `另一次恢复正在操作 ${shell.label}（${other}）`,
      },
    });
  }
  const heartbeat = setInterval(() => session.child.stdin.write('\n'), HEARTBEAT_MS);
  return {
    holder,
    [Symbol.dispose]() {
      clearInterval(heartbeat);
      endScript(session);
    },
  };
}
