import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cancelled } from '@etcd-ops/core';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import { endWithThisProcess } from '@etcd-ops/local-servers';
import { processEnvironment } from '@etcd-ops/service-kit';
import { pointedAtEtcd } from './etcd-variables.ts';

/** An operator's own check of a restored cluster. */
export interface Check {
  /** The command is run with `sh -c`. */
  command: string;
  /** Receives the command's standard output and standard error. */
  onOutput?: ((chunk: Buffer) => void) | undefined;
  /** The timeout for the command. By default, there is none. */
  timeoutMs?: number | undefined;
}

/** How long to wait for the remaining output after a check command has exited. */
const OUTPUT_GRACE_MS = 2_000;

/**
 * Runs a check command against the etcd of a boot test, and stops any processes that it leaves. Returns why it failed, or undefined.
 * @throws EtcdOpsError CANCELLED
 */
export async function runCheck(
  { command, onOutput, timeoutMs }: Check,
  { access, revision, signal }: { access: EtcdAccess; revision: number; signal: AbortSignal | undefined },
): Promise<string | undefined> {
  const env = { ...pointedAtEtcd(processEnvironment(), access), RESTORED_REVISION: String(revision) };
  // The command runs in its own process group, so that its children can be killed with it.
  const child = spawn('/bin/sh', ['-c', command], { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  endWithThisProcess(child);
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => onOutput?.(chunk));
  const closed = Promise.withResolvers<void>();
  child.once('close', () => closed.resolve());
  // oxlint-disable-next-line etcd-ops/no-plain-timeout -- This limits the work of a whole check.
  const timeout = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
  try {
    const limit = AbortSignal.any([signal, timeout].filter((one) => one !== undefined));
    const [code, killedBy] = (await once(child, 'exit', { signal: limit })) as [number | null, string | null];
    if (code === 0) return undefined;
    return code === null ? `The check command was killed by ${killedBy}` : `The check command exited with code ${code}`;
  } catch (error) {
    if (signal?.aborted === true) throw cancelled(signal.reason);
    if (timeout?.aborted === true) return `The check command did not finish within ${timeoutMs} ms`;
    throw error;
  } finally {
    killGroup(child.pid);
    // A process that left the group may hold the pipes open.
    const timer = setTimeout(closed.resolve, OUTPUT_GRACE_MS);
    await closed.promise;
    clearTimeout(timer);
    child.stdout.destroy();
    child.stderr.destroy();
  }
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // The process group has already ended.
  }
}
