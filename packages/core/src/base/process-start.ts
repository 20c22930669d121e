import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { spawnChildSync } from './hang-up.ts';

/** The codes in /proc/<pid>/stat for a process that has exited: Z (zombie) and X (dead). */
const EXITED_STATES = ['Z', 'X'];

/**
 * The placeholder for a start time on a system without /proc, where a process cannot be distinguished from a later one that reuses its pid.
 */
export const UNKNOWN_START = 'unknown';

/** Returns a process's start time, which distinguishes it from a later one with its pid. It is undefined for no process or a zombie. */
export function processStart(pid: number): string | undefined {
  try {
    return readStart(pid);
  } catch {
    // With /proc, a missing file means that the process is gone. Without /proc, only its existence can be checked.
    return hasProc() || !processExists(pid) ? undefined : UNKNOWN_START;
  }
}

function readStart(pid: number): string | undefined {
  const text = readFileSync(`/proc/${pid}/stat`, 'latin1');
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  // The fields after the command name begin with the state. Index 19 is `starttime` (proc_pid_stat(5)).
  return EXITED_STATES.includes(fields[0]!) ? undefined : fields[19];
}

/** Identifies a process in a marker file or a record. Pids are comparable only within one PID namespace and boot. */
export interface ProcessIdentity {
  pid: number;
  /** The result of `processStart`. */
  start: string;
  /** The result of `pidNamespaceId`. */
  place: string;
}

/**
 * Returns whether a recorded process still runs. The state is unknown for a process on another host or in another container, and for one
 * whose entry in /proc cannot be read. The mount option `hidepid` hides those of other users (proc(5)).
 */
export function processState({
  pid,
  start,
  place,
}: {
  [Field in keyof ProcessIdentity]?: ProcessIdentity[Field] | undefined;
}): 'running' | 'dead' | 'unknown' {
  if (pid === undefined || !start || !place || place !== pidNamespaceId()) return 'unknown';
  try {
    // The start time differs if the pid has been reused.
    return readStart(pid) === start ? 'running' : 'dead';
  } catch {
    if (!processExists(pid)) return 'dead';
    return hasProc() ? 'unknown' : 'running';
  }
}

function hasProc(): boolean {
  return existsSync('/proc/self');
}

export function processExists(pid: number): boolean {
  try {
    // Signal 0 only tests for the process. A pid of 0 or less would address a process group.
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists, but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/**
 * Returns an ID of this machine that survives reboots, or undefined if there is none, as in most containers. The ID is hashed, because
 * machine-id(5) advises against exposing it on a network.
 */
export function machineId(): string | undefined {
  try {
    const id = readFileSync('/etc/machine-id', 'latin1').trim();
    if (!/^[0-9a-f]{32}$/.test(id)) return undefined;
    return createHash('sha256').update(`etcd-ops ${id}`).digest('hex').slice(0, 16);
  } catch {
    return undefined;
  }
}

/** Returns an ID of this boot and PID namespace, within which pids can be compared. Returns '' if it cannot be determined. */
export function pidNamespaceId(): string {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return `${boot} ${readlinkSync('/proc/self/ns/pid')}`;
  } catch {
    return hasProc() ? '' : (namespaceWithoutProc ??= `${hostname()} ${machineId() ?? bootOfMac()}`);
  }
}

/** Caches `pidNamespaceId` on a system without /proc. Such a system has no containers, so all its processes share one PID namespace. */
let namespaceWithoutProc: string | undefined;

/** Returns the boot session id on macOS. It is used because macOS has no machine-id, and often no unique host name. */
function bootOfMac(): string {
  if (process.platform !== 'darwin') return '';
  const { status, stdout } = spawnChildSync('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid'], {
    encoding: 'utf8',
  });
  return status === 0 ? stdout.trim() : '';
}
