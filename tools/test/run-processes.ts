// Finds all processes of a run. Tests start programs with other variables, as other users and in sessions of their own, and a parent may
// be dead. A resource limit survives all that, so each run marks its processes with a value of RLIMIT_RSS, which has had no effect since
// Linux 2.4.30 (getrlimit(2)). Without /proc, only the process group of the run is known.
import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';

export const HAS_PROC = existsSync('/proc/self/limits');

/** Returns a limit in KiB, of at least a pebibyte. */
export function newMark(): number {
  return randomInt(2 ** 40, 2 ** 42);
}

/** Starts a command as the leader of a new process group. It and all that it starts have the mark. */
export function spawnMarked(mark: number, command: readonly string[], options: SpawnOptions): ChildProcess {
  const script = `${HAS_PROC ? `ulimit -S -m ${mark}; ` : ''}exec "$@"`;
  return spawn('/bin/sh', ['-c', script, 'sh', ...command], { ...options, detached: true });
}

/** Returns the processes with this mark that have not ended. */
export function markedProcesses(mark: number): number[] {
  const limit = new RegExp(`^Max resident set +${mark * 1024} `, 'm');
  return (HAS_PROC ? readdirSync('/proc') : [])
    .map(Number)
    .filter((pid) => pid > 0 && limit.test(readProc(pid, 'limits')) && stateOf(pid) !== 'Z');
}

/** Returns the letter of proc_pid_status(5), such as T for a stopped process and Z for one that has ended. */
export function stateOf(pid: number): string | undefined {
  return /^State:\s+(\w)/m.exec(readProc(pid, 'status'))?.[1];
}

/** Returns a file of a process, which is empty once the process is gone. */
export function readProc(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

/** A negative number names a process group. */
export function signalIfAlive(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has ended in between.
  }
}
