import { readFile } from 'node:fs/promises';
import { execChild, processStart as coreProcessStart, UNKNOWN_START } from '@etcd-ops/core';

/**
 * Returns the start time of a process, or undefined if there is no such process. Pids are reused, but a pid and its start time together
 * identify a process.
 */
export async function processStart(pid: number): Promise<string | undefined> {
  const start = coreProcessStart(pid);
  if (start === undefined) return undefined;
  // Without /proc, ask `ps`. A process that exists but cannot be inspected keeps the placeholder.
  if (start === UNKNOWN_START) return (await psField(pid, 'lstart=')) ?? UNKNOWN_START;
  const bootId = (await readOrUndefined('/proc/sys/kernel/random/boot_id'))?.trim() ?? '';
  // The start time counts from the boot, so it is unique only with the boot ID.
  return `${bootId}/${start}`;
}

/** Returns the arguments of a process, joined by blanks; undefined when there is no such process. */
export async function processCommand(pid: number): Promise<string | undefined> {
  const command = await readOrUndefined(`/proc/${pid}/cmdline`);
  if (command === undefined) return psField(pid, 'args=');
  return command === '' ? undefined : command.replaceAll('\0', ' ').trim();
}

/** Returns whether the process exists on a system where /proc gives no details about it. */
export function isOpaque(pid: number): boolean {
  return coreProcessStart(pid) === UNKNOWN_START;
}

async function readOrUndefined(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch {
    return undefined;
  }
}

/** Reads a field of a process with `ps`, on systems without /proc. */
async function psField(pid: number, field: string): Promise<string | undefined> {
  // On Linux, a missing entry in /proc is conclusive.
  if (process.platform === 'linux') return undefined;
  const output = await new Promise<string>((resolve) => {
    execChild('ps', ['-o', field, '-p', String(pid)], (error, stdout) => resolve(error ? '' : stdout.trim()));
  }).catch(() => '');
  return output === '' ? undefined : output;
}
