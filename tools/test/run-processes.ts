// Finds all processes of a test run. Tests start programs with other environment variables, as other users and in separate sessions, and a
// parent may have exited. A resource limit is inherited in all these cases. So each run marks its processes with a unique value of
// RLIMIT_RSS, which has had no effect since Linux 2.4.30 (getrlimit(2)). Without /proc, only the run's process group can be found.
import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';

export const HAS_PROC = existsSync('/proc/self/limits');

/** Returns a new mark: an RLIMIT_RSS value in KiB, of at least one pebibyte. */
export function newMark(): number {
  return randomInt(2 ** 40, 2 ** 42);
}

/** Starts a command as the leader of a new process group. The command and all its descendants have the mark. */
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

/** Returns the state letter of a process from proc_pid_status(5), such as T for stopped and Z for a zombie. */
export function stateOf(pid: number): string | undefined {
  return /^State:\s+(\w)/m.exec(readProc(pid, 'status'))?.[1];
}

/** Returns the content of /proc/<pid>/<name>, or an empty string if the process has exited. */
export function readProc(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

/** Sends a signal to a process if it still exists. A negative `pid` means a process group. */
export function signalIfAlive(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has already exited.
  }
}
