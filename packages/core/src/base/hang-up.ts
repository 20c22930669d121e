// When a terminal closes, the shell sends SIGHUP to the whole process group of a command. Every child process must survive this if the
// command does. Node resets the signal handling of each child, so a child does not inherit the effect of nohup.
//
// - A child is normally started with `spawnChild`, `spawnChildSync` or `execChild`. It stays in the process group, so it can prompt in the
//   terminal and receives Ctrl-C.
// - Node, sudo and ssh on a shared connection handle SIGHUP even under nohup. They are started with `detached: ignoresHangUp()`, and are
//   passed to `endWithThisProcess`, because no signal of the terminal reaches them.
import type * as childProcess from 'node:child_process';
import { delimiter, join } from 'node:path';
import { isExecutable } from './is-executable.ts';

/** The search path of a child without PATH, as in execvp(3). */
const DEFAULT_PATH = '/usr/bin:/bin';

/** Returns whether this process keeps running after SIGHUP. The command line handles the signal, and stops only if it has a terminal. */
export function ignoresHangUp(): boolean {
  return process.listenerCount('SIGHUP') > 0 && !process.stdout.isTTY && !process.stderr.isTTY;
}

/**
 * Returns the program and arguments to spawn, so that the child ignores SIGHUP if this process does. The shell replaces itself with the
 * program, so the pid and the exit status are the program's. `env` is the child's environment. Call it directly only for a function of
 * `local-servers`, which cannot import this file.
 */
export function likeNohup(
  program: string,
  args: readonly string[],
  // oxlint-disable-next-line node/no-process-env -- A child inherits this environment by default.
  env: Readonly<NodeJS.ProcessEnv> = process.env,
): [program: string, args: string[]] {
  const folders = program.includes('/') ? [''] : (env['PATH'] ?? DEFAULT_PATH).split(delimiter);
  // A program that cannot be run is spawned directly, so that the caller gets ENOENT or EACCES instead of the shell's exit code.
  if (!ignoresHangUp() || !folders.some((folder) => isExecutable(join(folder, program)))) return [program, [...args]];
  return ['/bin/sh', ['-c', 'trap "" HUP; exec "$@"', 'sh', program, ...args]];
}

/** Wraps a function of node:child_process in `likeNohup`. The result supports neither the option `shell` nor `promisify`. */
function withNohup<Name extends 'spawn' | 'spawnSync' | 'execFile'>(name: Name): (typeof childProcess)[Name] {
  const start = (program: string, ...rest: unknown[]): unknown => {
    const args = Array.isArray(rest[0]) ? (rest.shift() as string[]) : [];
    const { env } = (rest[0] ?? {}) as childProcess.SpawnOptions;
    // The module is loaded only here, because loading takes a millisecond and most commands start no program.
    const original = process.getBuiltinModule('node:child_process')[name];
    return Reflect.apply(original, undefined, [...likeNohup(program, args, env), ...rest]);
  };
  return start as (typeof childProcess)[Name];
}

export const spawnChild = withNohup('spawn');
export const spawnChildSync = withNohup('spawnSync');
export const execChild = withNohup('execFile');
