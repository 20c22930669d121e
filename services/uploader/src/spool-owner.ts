import { createHash } from 'node:crypto';
import { readFile, readlink, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { processExists } from '@etcd-ops/core';

/**
 * Identifies the process that owns a directory in the spool. A process id is unique only within one PID namespace: in two containers that
 * share a volume, both processes may have id 1. The directory name therefore also encodes the PID namespace and the kernel's boot id. A
 * directory from another namespace is considered abandoned if its owner has not touched it for some time.
 */
export interface SpoolOwner {
  /** The id of the PID namespace, as 12 hex digits. It is the same for all processes that can see each other's process ids. */
  namespace: string;
  pid: number;
  startedMs: number;
}

/** How often a process touches its spool directory. */
export const TOUCH_EVERY_MS = 20_000;
/**
 * A process in another PID namespace is considered dead if it has not touched its directory for this long. The limit is generous because
 * the clocks of hosts that share a volume may differ by minutes.
 */
const SILENCE_MS_MAX = 10 * 60_000;

const DIRECTORY_NAME = /^uploader-(?<namespace>[0-9a-f]{12})-(?<pid>\d+)-(?<startedMs>\d+)-[0-9a-f-]+$/;

export async function thisOwner(): Promise<SpoolOwner> {
  const startedMs = Math.round(performance.timeOrigin);
  return { namespace: await readPidNamespaceId(), pid: process.pid, startedMs };
}

export function directoryName({ namespace, pid, startedMs }: SpoolOwner, id: string): string {
  return `uploader-${namespace}-${pid}-${startedMs}-${id}`;
}

/** Returns whether a directory is the spool directory of a process that no longer runs. */
export async function isAbandoned(name: string, path: string, self: SpoolOwner, nowMs: number): Promise<boolean> {
  const owner = DIRECTORY_NAME.exec(name)?.groups;
  if (owner?.['namespace'] === self.namespace) return !isAlive(Number(owner['pid']), Number(owner['startedMs']), self);
  // The directory is not a spool directory at all.
  if (owner === undefined) return false;
  // A directory that disappeared meanwhile was removed by another process.
  const stats = await stat(path).catch(() => undefined);
  return stats !== undefined && nowMs - stats.mtimeMs > SILENCE_MS_MAX;
}

function isAlive(pid: number, startedMs: number, self: SpoolOwner): boolean {
  // A container restarted in the same namespace has the same process id; the start time distinguishes the two processes.
  return pid === self.pid ? startedMs === self.startedMs : processExists(pid);
}

/**
 * Returns an id for this boot and PID namespace. A system without /proc has no containers, so all processes of a host see each other. The
 * id is stored in directory names, so it cannot be replaced by `pidNamespaceId`.
 */
async function readPidNamespaceId(): Promise<string> {
  const parts = await Promise.all([
    readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => hostname()),
    readlink('/proc/self/ns/pid').catch(() => ''),
  ]);
  return createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 12);
}
